package operation

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
)

func TestNothingIsUnchangedOutOfStep(t *testing.T) {
	query, answer := pg(&pgproto3.Query{String: "DELETE FROM a"}), []byte("C\x00\x00\x00\x0dDELETE 0\x00Z\x00\x00\x00\x05I")
	for name, disturb := range map[string]func(*Connection){
		"":                       func(*Connection) {},
		"a missed answer":        func(c *Connection) { c.Write(query) },
		"an extra answer":        func(c *Connection) { c.Read(answer) },
		"a read that may be cut": func(c *Connection) { c.Read(must((&pgproto3.CopyData{Data: make([]byte, longestChunk)}).Encode(nil))) },
		"a full queue": func(c *Connection) {
			c.Write(bytes.Repeat(query, mostWaiting+1))
			c.Read(bytes.Repeat(answer, mostWaiting))
		},
	} {
		var c Connection
		c.Write(query)
		c.Read(answer)
		disturb(&c)
		if c.Write(query); c.Read(answer).Unchanged != (name == "") {
			t.Errorf("Unchanged is wrong after %q", name)
		}
	}
}

func TestHiddenRequestsContinueUntilAnAnswer(t *testing.T) {
	// r is a read, w a write, and c a write that continues.
	for greeting, steps := range map[string]string{"": "rwwwrwccrwc", "\x16\x03\x01\x00\x01x": "rwrwwrwccrw"} {
		var c Connection
		c.Write([]byte(greeting))
		for i, step := range steps {
			if data := []byte("\x17\x03\x03\x00\x10 anything at all"); step == 'r' {
				c.Read(data)
			} else if ops := c.Write(data); ops[0].Continues != (step == 'c') {
				t.Errorf("%q, step %d: %+v", greeting, i, ops)
			}
		}
	}
}

func TestGzipBombsAreCut(t *testing.T) {
	var bomb bytes.Buffer
	w := gzip.NewWriter(&bomb)
	must(must(w.Write(make([]byte, 8*largestMessage))), w.Close())
	rest := fmt.Sprintf("\r\nContent-Length: %d\r\n\r\n%s", bomb.Len(), &bomb)
	var c Connection
	request, answer := c.Write([]byte("POST / HTTP/1.1" + rest))[0].Args[1], c.Read([]byte("HTTP/1.1 200 OK"+rest)).Plain
	if len(request) != largestMessage || len(answer) != largestMessage+1 {
		t.Errorf("the request has %d bytes, and the answer %d", len(request), len(answer))
	}
}

func TestCompressorsOfMongoDB(t *testing.T) {
	for _, plain := range [][]byte{[]byte("order-4711"), make([]byte, 2*largestMessage)} {
		for id, packed := range map[byte][]byte{1: snappy.Encode(nil, plain), 3: must(zstd.NewWriter(nil)).EncodeAll(plain, nil)} {
			got := mongoBody(slices.Concat(make([]byte, 12), le(2012), le(2013), le(len(plain)), []byte{id}, packed))
			if len(got) > largestMessage || len(plain) < largestMessage && !bytes.Equal(got, plain) {
				t.Errorf("compressor %d gives %d of %d bytes", id, len(got), len(plain))
			}
		}
	}
}

func TestGarbledBSONDoesNotPanic(*testing.T) {
	message := opMsg(`{"delete": "a", "lastErrorObject": {"n": 0}, "updates": [{"q": {"a": "b"}}], "$db": "b"}`, `{"q": {"n": 1}}`)
	for i := range message {
		for _, b := range []byte{0, 1, 2, 3, 4, 5, 0x7f, 0xff} {
			garbled := slices.Replace(slices.Clone(message), i, i+1, b)
			var c Connection
			c.Write(opMsg(`{"findAndModify": "a"}`))
			c.Read(garbled)
			c.Write(garbled)
		}
	}
}

func TestErrorsOfServers(t *testing.T) {
	refusal := must((&pgproto3.ErrorResponse{Message: "no such table"}).Encode(nil))
	const get, set = "*2\r\n$3\r\nGET\r\n$1\r\na\r\n", "*2\r\n$4\r\nINCR\r\n$1\r\na\r\n"
	for name, c := range map[string]struct {
		request, answer, want string
	}{
		"PostgreSQL":              {string(pg(&pgproto3.Query{String: "DELETE FROM a"})), string(refusal) + "Z\x00\x00\x00\x05I", "no such table"},
		"Redis":                   {set, "-WRONGTYPE no number\r\n", "WRONGTYPE no number"},
		"no error":                {get, "$1\r\n-\r\n", ""},
		"a query beside a change": {get + set, "-WRONGTYPE no text\r\n:1\r\n", ""},
		"a script":                {"*3\r\n$4\r\nEVAL\r\n$1\r\na\r\n$1\r\n0\r\n", "-ERR halfway\r\n", ""},
		"one of several requests": {set + set, ":1\r\n-WRONGTYPE no number\r\n", ""},
	} {
		var conn Connection
		conn.Write([]byte(c.request))
		if got := conn.Read([]byte(c.answer)).Error; got != c.want {
			t.Errorf("%s: the error is %q", name, got)
		}
	}
}

func TestOnlyChangedRowsWaitForACommit(t *testing.T) {
	type exchange struct{ query, tag string }
	insert := exchange{"INSERT INTO orders VALUES (1)", "INSERT 0 1"}
	for name, c := range map[string]struct {
		steps  []exchange
		staged bool
	}{
		"an insert":           {[]exchange{insert}, true},
		"a later query":       {[]exchange{insert, {"SELECT * FROM orders", "SELECT 1"}}, true},
		"no row":              {[]exchange{{"DELETE FROM orders", "DELETE 0"}}, false},
		"a function":          {[]exchange{{"SELECT price(1)", "SELECT 1"}}, false},
		"a commit":            {[]exchange{insert, {"COMMIT; BEGIN", "BEGIN"}}, false},
		"a chained commit":    {[]exchange{insert, {"COMMIT AND CHAIN", "COMMIT"}}, false},
		"a rollback":          {[]exchange{insert, {"ROLLBACK; BEGIN", "BEGIN"}}, false},
		"an undone savepoint": {[]exchange{insert, {"ROLLBACK TO SAVEPOINT a", "ROLLBACK"}}, false},
	} {
		var conn Connection
		for _, e := range append([]exchange{{"BEGIN", "BEGIN"}}, c.steps...) {
			conn.Write(pg(&pgproto3.Query{String: e.query}))
			done := must((&pgproto3.CommandComplete{CommandTag: []byte(e.tag)}).Encode(nil))
			a := conn.Read(must((&pgproto3.ReadyForQuery{TxStatus: 'T'}).Encode(done)))
			if named := TableOf(a.Staged) == "orders"; named != (e == insert) {
				t.Errorf("%s: %q has staged %q", name, e.query, a.Staged)
			}
		}
		if conn.HasStaged() != c.staged {
			t.Errorf("%s: HasStaged is %t", name, !c.staged)
		}
	}
}

func TestTableOf(t *testing.T) {
	// In lower case, the last name has more bytes.
	for name, want := range map[string]string{"UPDATE shop.orders SET state": "shop.orders", "INSERT INTO Ⱥrea": "ⱥrea"} {
		if got := TableOf(name); got != want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
