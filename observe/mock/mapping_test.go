package mock

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/mqlab/mqlab/internal/textfile"
)

const stubs = `{"mappings": [
{"request": {"method": "GET", "urlPathTemplate": "/users/{id}"}, "response": {"jsonBody": {"vip": true}}},
{"request": {"method": "GET", "url": "/users/7?full=1"}, "response": {"status": 403, "body": "no", "headers": {"x-why": ["a", "b"]}}},
{"request": {"urlPattern": "/users/.*"}, "priority": 9, "response": {"base64Body": "AP8="}},
{"request": {"method": "POST", "urlPath": "/pay"}, "response": {"bodyFileName": "paid.json"}}, // or "unpaid"
/* Any path below, such as
   /things/a/b. */ {"request": {"urlPathTemplate": "/things/**"}, "response": {"body": "http://x/*y*/"}}]}`

func inFolder(t *testing.T, text string) {
	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", fstest.MapFS{"mappings/a.json": {Data: []byte(text)}, "__files/paid.json": {Data: []byte("1")}}); err != nil {
		t.Fatal(err)
	}
}

func TestMappings(t *testing.T) {
	inFolder(t, "\ufeff"+stubs)
	for _, file := range []string{".", "mappings", "mappings/a.json"} {
		var missed []Miss
		s := &Server{Service: Service{File: file}, Missed: func(m Miss) { missed = append(missed, m) }}
		var err error
		if _, s.Mappings, err = s.Answers(); err != nil {
			t.Fatal(err)
		}
		check := func(method, url, want string) {
			a := s.answer(httptest.NewRequestWithContext(t.Context(), method, url, nil))
			defer a.Body.Close() //nolint:errcheck // in memory
			body, _ := io.ReadAll(a.Body)
			if got := fmt.Sprintf("%d %s %s", a.StatusCode, a.Header["X-Why"], body); !strings.HasPrefix(got, want) {
				t.Errorf("%s: %s %s got %q, want %q", file, method, url, got, want)
			}
		}
		check("GET", "/users/7?x", `200 [] {"vip":true}`)
		check("GET", "/users/7?full=1", "403 [a b] no")
		check("PUT", "/users/7", "200 [] \x00\xff")
		check("GET", "/things/a/b", "200 [] http://x/*y*/")
		check("POST", "/pay", "200 [] 1")
		check("POST", "/pay/order-123", "404")
		if len(missed) != 1 || s.Mappings.add(textfile.Of("", []byte(missed[0].Mapping())), "") != nil {
			t.Fatalf("missed: %v", missed)
		}
		check("POST", "/pay/order-456", "200 [] {}")
	}
}

func TestWrongMappings(t *testing.T) {
	for _, c := range [][3]string{
		{`"priority"`, `"scenarioName"`, `a.json:4:58: mqlab does not support "scenarioName"`},
		{`"url"`, `"bodyPatterns"`, `does not support "bodyPatterns"`},
		{"403", "403,", "a.json:3:85: invalid JSON"},
		{"403", "[403,\n]", "a.json:4:1: invalid JSON: invalid character ']'"},
		{`"url"`, "\n<<<<<<< HEAD\n", "invalid JSON: invalid character '<'"},
		{"GET", "GET.", "expected a method"},
		{"403", "4030", "between 200 and 599"},
		{".*", "(?!x)", "a.json:4:28: error parsing regexp"},
		{"paid.json", "../mappings/a.json", "read the body"},
	} {
		inFolder(t, strings.Replace(stubs, c[0], c[1], 1))
		if _, _, err := (Service{File: "mappings/a.json"}).Answers(); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%s: got %v, want %s", c[1], err, c[2])
		}
	}
}

func TestAHugeFileIsRefused(t *testing.T) {
	inFolder(t, stubs)
	if err := os.Truncate("__files/paid.json", 3<<30); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"__files/paid.json", "mappings"} {
		if _, _, err := (Service{File: file}).Answers(); !strings.Contains(fmt.Sprint(err), "which is the limit") {
			t.Errorf("%s: got %v", file, err)
		}
	}
}

func TestABodyIsNoMapping(t *testing.T) {
	for _, body := range []string{"", "ok", "7", `{"request": {"id": 1}, "response": {}}`, `{"mappings": [1]}`} {
		if hasMappings(textfile.Of("", []byte(body))) {
			t.Errorf("%s is taken for mappings", body)
		}
	}
}

func TestDamagedMappingsHaveAPlace(t *testing.T) {
	r, pieces := rand.New(rand.NewPCG(1, 2)), strings.Fields(`" , : { } [ ] null 1 \ "":`)
	for range 2000 {
		at := r.IntN(len(stubs))
		text := stubs[:at] + pieces[r.IntN(len(pieces))] + stubs[min(len(stubs), at+r.IntN(8)):]
		if err := new(Mappings).add(textfile.Of("f", []byte(text)), "none"); err != nil && !strings.HasPrefix(err.Error(), "f:") {
			t.Fatalf("%s: %v", text, err)
		}
	}
}
