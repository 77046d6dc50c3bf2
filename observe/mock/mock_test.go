package mock

import (
	"net/netip"
	"regexp"
	"slices"
	"testing"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]Service{
		"api.example.com":               {Host: "api.example.com"},
		" https://API.example.com/":     {Host: "api.example.com"},
		"localhost:8099=answers/a.json": {Host: "localhost", Port: 8099, File: "answers/a.json"},
		"[::1]:80":                      {Host: "::1", Port: 80},
	} {
		if got, err := Parse(text); got != want || err != nil {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "localhost", "127.0.0.1", "a.test:0", "a.test:70000", "a.test/v1", "a.test=", "a b"} {
		if got, err := Parse(text); err == nil {
			t.Errorf("%q is accepted as %+v", text, got)
		}
	}
}

func TestAt(t *testing.T) {
	local, invented := netip.MustParseAddrPort("127.0.0.1:8099"), netip.MustParseAddrPort("127.84.0.1:8099")
	for _, c := range []struct {
		Service
		to   netip.AddrPort
		name string
		want bool
	}{
		{Service{Host: "a.test"}, invented, "a.test", true},
		{Service{Host: "a.test"}, invented, "a.test.au", false},
		{Service{Host: "a.test"}, invented, "a.testing", false},
		{Service{Host: "a.test", Port: 443}, invented, "a.test", false},
		{Service{Host: "a.test"}, local, "", false},
		{Service{Host: "localhost", Port: 8099}, local, "", true},
		{Service{Host: "localhost", Port: 8099}, invented, "database", false},
	} {
		if got := c.At(c.to, c.name); got != c.want {
			t.Errorf("%s at %s (%s): %t", c.Service, c.to, c.name, got)
		}
	}
}

func TestAddressed(t *testing.T) {
	for first, want := range map[string]bool{
		"CONNECT a.test:443 HTTP/1.1\r\n":                     true,
		"POST http://a.test/ HTTP/1.1\r\nhost: A.test\r\n":    true,
		"\x16\x03\x01 hello \x00\x00\x06a.test":               true,
		"\x16\x03\x01 hello \x00\x00\x0adb.pa.test":           false,
		"POST /a.test HTTP/1.1\r\nHost: a.testing\r\n":        false,
		"Q\x00\x00\x00\x20INSERT INTO urls VALUES ('a.test')": false,
	} {
		if got := (Service{Host: "a.test"}).Addressed([]byte(first)); got != want {
			t.Errorf("%q: %t", first, got)
		}
	}
}

func TestBookHonoursIdempotencyKeys(t *testing.T) {
	var b Book
	for _, e := range [][4]string{
		{"a.test", "POST /charges", "k", "1"}, {"a.test", "POST /charges", "k", "1"},
		{"b.test", "POST /texts", "", "2"}, {"b.test", "POST /texts", "", "2"},
		{"c.test", "POST /authorize", "k", "1"}, {"c.test", "POST /capture", "k", "1"},
		{"d.test", "PUT /orders/1", "", "1"}, {"d.test", "PUT /orders/1", "", "1"},
	} {
		b.add(entry{host: e[0], line: e[1], key: e[2], body: e[3]})
	}
	for filter, want := range map[string]int{"": 6, "a.test": 1, "POST /texts": 2, "/charges": 1, "c.test": 2, "PUT": 1, "PATCH": 0} {
		if rows := b.Rows(filter); len(rows) != want || slices.Contains(rows, "") {
			t.Errorf("%q: the rows are %q, want %d", filter, rows, want)
		}
	}
}

func TestRepeatedPutIsOneEffectForEachMessage(t *testing.T) {
	orders := func(row []byte) []string { return regexp.MustCompile(`order-\d`).FindAllString(string(row), -1) }
	want := []string{
		"PUT /order-1  at=1", "PUT /latest  order-2 at=2", "PUT /latest  order-3 at=3",
		"PUT /a  order-4", "PUT /b  order-4", "POST /texts  order-5", "POST /texts  order-5",
	}
	rows := append(slices.Clone(want), "PUT /order-1  at=4", "PUT /latest  order-2 at=5")
	if got := Effects(rows, orders); !slices.Equal(got, want) {
		t.Errorf("the effects are %q", got)
	}
}
