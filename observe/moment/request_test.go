package moment

import (
	"encoding/binary"
	"testing"
)

func postgres(kind byte, body string) string {
	return string(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(body)+4))) + body
}

func mysql(query string) string {
	return string(binary.LittleEndian.AppendUint32(nil, uint32(len(query)+1))) + "\x03" + query
}

func mongo(command string) string {
	return mongoMessage("\x02" + command + "\x00\x02\x00\x00\x00a\x00")
}

func requests() map[string]bool {
	simple := func(query string) string { return postgres('Q', query+"\x00") }
	bind := postgres('B', "\x00s1\x00\x00\x00\x00\x00\x00\x00") + postgres('E', "\x00") + postgres('S', "")
	parse := func(query string) string { return postgres('P', "s1\x00"+query+"\x00\x00\x00") }
	return map[string]bool{
		simple("BEGIN"): true,
		simple("select 1 from seen where id = 'a';"):         true,
		simple("SELECT 1"):                                   true,
		parse("SELECT id\nFROM seen") + bind:                 true,
		mysql("SELECT id FROM seen"):                         true,
		mysql("\x00\x01SELECT id FROM seen"):                 true,
		"*2\r\n$3\r\nget\r\n$1\r\na\r\n":                     true,
		mongo("find"):                                        true,
		simple("SELECT book(1) FROM shop"):                   false,
		simple("COMMIT"):                                     false,
		simple("SELECT book('a')"):                           false,
		simple("SELECT * FROM book('a')"):                    false,
		simple("SELECT * INTO copy FROM seen"):               false,
		simple("BEGIN; INSERT INTO seen VALUES (1)"):         false,
		simple("BEGIN") + simple("DELETE FROM seen"):         false,
		parse("SELECT 1") + parse("DELETE FROM seen") + bind: false,
		bind:                                false,
		mysql("UPDATE seen SET done = 1"):   false,
		"*2\r\n$6\r\nGETDEL\r\n$1\r\na\r\n": false,
		"*1\r\n$4\r\nPING\r\n*2\r\n$3\r\nDEL\r\n$1\r\na\r\n": false,
		mongo("findAndModify"):                               false,
		"GET /send-sms HTTP/1.1\r\n\r\n":                     false,
		"":                                                   false,
	}
}

// described is Describe for the first write of a connection. A commit there may end any earlier changes.
func described(m Moment, data []byte) Moment {
	m, _ = new(Namer).Describe(m, data)
	m.Reads = m.Reads && !m.Commits()
	return m
}

func TestOnlyKnownQueriesRead(t *testing.T) {
	for data, want := range requests() {
		if got := described(Moment{Verb: Send}, []byte(data)).Reads; got != want {
			t.Errorf("%q reads: %t, want %t", data, got, want)
		}
	}
}

func TestRequestOf(t *testing.T) {
	for data, want := range map[string]Request{
		"POST /pay?a=1 HTTP/1.1\r\nidempotency-key: k1\r\nContent-Length: 5\r\n\r\nab": {Line: "POST /pay", Key: "k1", Left: 3},
		"PUT /a HTTP/1.1\r\nContent-Length: 18\r\n\r\nIdempotency-Key: k":              {Line: "PUT /a"},
		"POST /a HTTP/1.1\r\nIdempotency-Key: charge 7 \r\n\r\n":                       {Line: "POST /a", Key: "charge 7"},
		"POST /a HTTP/1.1\r\n\r\n" + `{"idempotency_key": "k 7"}`:                      {Line: "POST /a", Key: "k 7"},
		"POST /a HTTP/1.1\r\n\r\n" + `{"idempotencyKey": null}`:                        {Line: "POST /a"},
		"POST / HTTP/1.1\r\n\r\n" + `{"ClientRequestToken": "7"}`:                      {Line: "POST /", Key: "7"},
		"POST / HTTP/1.1\r\n\r\n" + `{"idempotency_key": 7}`:                           {Line: "POST /", Key: "7"},
		"POST /?idempotency_key=7 HTTP/1.1\r\n\r\n":                                    {Line: "POST /", Key: "7"},
		"POST / HTTP/1.1\r\nClient-Token: login\r\n\r\nclientToken=login":              {Line: "POST /"},
		"POSTED": {},
	} {
		if got, _ := Keys(nil).RequestOf([]byte(data)); got != want {
			t.Errorf("%q gives %+v, want %+v", data, got, want)
		}
	}
}

// A program may send any bytes.
func FuzzRequests(f *testing.F) {
	for data := range requests() {
		f.Add([]byte(data))
		f.Add([]byte(data[:len(data)/2]))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if r, _ := Keys(nil).RequestOf(data); r.Left < 0 || described(Moment{Verb: "write"}, data).Reads {
			t.Errorf("%q is a read of a file, or has the request %+v", data, r)
		}
		described(Moment{Verb: Send}, data)
	})
}

func TestCountStartsAnewWithEachMessage(t *testing.T) {
	commit := Moment{Verb: "write", Target: "shop.db", Text: "COMMIT"}
	page := func(numbers ...string) Moment { return Moment{Verb: "write", Numbers: numbers, Provisional: true} }
	// The partitions bring the messages out of order.
	line := Line{page("3"), commit, page("1", "3"), commit, page("1", "2", "3"), commit, page("2"), commit}
	finds := Place{Pattern: "COMMIT", Nth: 2, Anew: true}.Finder()
	for i, m := range line {
		if got := finds(m); got != (i == len(line)-1) {
			t.Errorf("moment %d is the place: %t", i, got)
		}
	}
}

func TestKeysNamed(t *testing.T) {
	for data, want := range map[string]string{
		"POST / HTTP/1.1\r\nIdempotency-Key: random\r\nRef: 7\r\n\r\n": "7",
		"POST /?href=1&ref=7 HTTP/1.1\r\n\r\n":                         "7",
		"POST / HTTP/1.1\r\n\r\nref=7&a=1":                             "7",
		"POST / HTTP/1.1\r\n\r\n" + `{"shop-ref": "1", "ref": 7}`:      "7",
		"POST / HTTP/1.1\r\nIdempotency-Key: 7\r\n\r\n":                "7",
		"POST / HTTP/1.1\r\nReferer: a\r\n\r\n" + `{"kind": "ref"}`:    "",
	} {
		if got, _ := KeysNamed([]string{"a(\xff", "ref"}).RequestOf([]byte(data)); got.Key != want {
			t.Errorf("%q has the key %q, want %q", data, got.Key, want)
		}
	}
}
