package operation

import (
	"encoding/binary"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgproto3"
	"go.mongodb.org/mongo-driver/v2/bson"
)

// conversation is a client's side of a connection.
type conversation struct {
	greeting, rest []byte
	want           []Operation
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func pg(messages ...pgproto3.FrontendMessage) (data []byte) {
	for _, m := range messages {
		data = must(m.Encode(data))
	}
	return data
}

func le(n int) []byte { return binary.LittleEndian.AppendUint32(nil, uint32(n)) }

func packet(sequence int, body string) []byte { return append(le(len(body)|sequence<<24), body...) }

func opMsg(command string, deletes ...string) []byte {
	document := func(text string) []byte {
		var d bson.D
		return must(bson.Marshal(must(&d, bson.UnmarshalExtJSON([]byte(text), false, &d))))
	}
	body := slices.Concat(le(1), le(0), le(2013), le(0), []byte{0}, document(command))
	for _, text := range deletes {
		section := append([]byte("deletes\x00"), document(text)...)
		body = slices.Concat(body, []byte{1}, le(4+len(section)), section)
	}
	return append(le(4+len(body)), body...)
}

func conversations() map[string]conversation {
	be := func(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }
	return map[string]conversation{
		"postgres": {pg(&pgproto3.SSLRequest{}), pg(
			&pgproto3.StartupMessage{ProtocolVersion: 3 << 16, Parameters: map[string]string{"user": "app", "database": "shop"}},
			&pgproto3.PasswordMessage{Password: "secret"},
			&pgproto3.Query{String: `BEGIN; SELECT ';\'; -- ping;`},
			&pgproto3.Parse{Name: "s", Query: "CALL f($1, $2, $3)"}, &pgproto3.Sync{},
			&pgproto3.Bind{PreparedStatement: "s", ParameterFormatCodes: []int16{1, 1, 0},
				Parameters: [][]byte{be(42), be(math.Float64bits(2.5)), []byte("text")}},
			&pgproto3.Execute{}, &pgproto3.Sync{},
		), []Operation{
			{Protocol: PostgreSQL, Database: "shop", Text: "BEGIN"}, {Protocol: PostgreSQL, Database: "shop", Text: `SELECT ';\'`},
			{Protocol: PostgreSQL, Database: "shop", Text: "CALL f($1, $2, $3)", Args: []string{"42", "2.5", "text"}},
		}},
		"mysql": {packet(1, string(make([]byte, 32))+"app\x00"), slices.Concat(
			packet(0, "\x03\x00\x01SELECT '\\';'"), packet(0, "\x16DO ?"), packet(0, "\x0e"), packet(0, "\x17\x07\x00\x00\x00value"),
		), []Operation{{Protocol: MySQL, Text: `SELECT '\';'`}, {Protocol: MySQL, Text: "DO ?", Args: []string{"value"}}}},
		"redis": {[]byte("*2\r\n$6\r\nselect\r\n$1\r\n3\r\n"), []byte("*2\r\n$4\r\nAUTH\r\n$1\r\nx\r\n*2\r\n$3\r\ndel\r\n$3\r\n\r\n*\r\n"),
			[]Operation{{Protocol: Redis, Database: "3", Text: "DEL", Args: []string{"\r\n*"}}}},
		"mongodb": {opMsg(`{"hello": 1, "$db": "admin"}`), slices.Concat(
			opMsg(`{"delete": "a", "$db": "shop"}`, `{"q": {"n": {"$lt": 5}}}`),
			opMsg(`{"update": "b", "updates": [{"q": {"id": 1}, "u": {"n": 2}}], "$db": "shop"}`),
		), []Operation{
			{Protocol: MongoDB, Database: "admin", Text: "hello", Args: []string{""}}, {Protocol: MongoDB, Database: "shop", Text: "delete", Args: []string{"a", `{"n":{"$lt":5}}`}},
			{Protocol: MongoDB, Database: "shop", Text: "update", Args: []string{"b", `{"id":1}`}},
		}},
		"http": {[]byte("POST /pay?a=1 HTTP/1.1\r\n"), []byte("Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\nDELETE /b HTTP/1.1\r\nContent-Length: 1\r\n\r\nx"),
			[]Operation{{Protocol: HTTP, Text: "POST /pay", Args: []string{"a=1", "{}"}}, {Protocol: HTTP, Text: "DELETE /b", Args: []string{"", "x"}}}},
	}
}

// requests returns the decoded parts of the operations that have a text.
func requests(ops []Operation) (all []Operation) {
	for _, o := range ops {
		if o.Text != "" {
			all = append(all, Operation{Protocol: o.Protocol, Database: o.Database, Text: o.Text, Args: o.Args})
		}
	}
	return all
}

func TestWritesMaySplitAnywhere(t *testing.T) {
	for name, c := range conversations() {
		for size := 1; size <= len(c.rest); size++ {
			var conn Connection
			got := conn.Write(c.greeting)
			for chunk := range slices.Chunk(c.rest, size) {
				got = append(got, conn.Write(chunk)...)
			}
			if diff := cmp.Diff(c.want, requests(got)); diff != "" {
				t.Fatalf("%s in writes of %d bytes:\n%s", name, size, diff)
			}
		}
	}
}

func TestDecodingResumesAfterGarbage(t *testing.T) {
	for name, c := range conversations() {
		random := rand.New(rand.NewPCG(1, 2))
		for range 2000 {
			var conn Connection
			garbled := slices.Clone(c.rest)
			for range 3 {
				garbled[random.IntN(len(garbled))] = byte(random.Uint32())
			}
			conn.Write(c.greeting)
			conn.Write(garbled)
			conn.giveUp()
			if got := conn.Write(slices.Concat(c.greeting, c.rest)); len(got) < len(c.want) || got[len(got)-1].Protocol != c.want[0].Protocol {
				t.Fatalf("%s after %q: %+v", name, garbled, got)
			}
		}
	}
}

func TestEncryptionAfterAPlainGreeting(t *testing.T) {
	var conn Connection
	got := slices.Concat(conn.Write(pg(&pgproto3.SSLRequest{})), conn.Write([]byte("\x16\x03\x01\x00\x01x")), conn.Write([]byte("\x17\x03\x03\x00\x01x")))
	if len(got) != 3 || got[1].Writes() || !got[2].Opaque() {
		t.Errorf("the operations are %+v", got)
	}
}

func TestEffectsOfStatements(t *testing.T) {
	var conn Connection
	for _, c := range []struct {
		sql    string
		want   Effect
		inside bool
	}{
		{"SELECT 1", Upkeep, false},
		{"SET search_path = shop", Upkeep, false},
		{"BEGIN", Read, false},
		{"SELECT USER()", Read, false},
		{"SELECT count(*) FROM outbox WHERE id IN (SELECT max(id) FROM a) AND due < now() FOR UPDATE", Read, false},
		{"COMMIT", Read, false},
		{"SELECT pay(7) FROM shop", Change, false},
		{"SELECT id FROM orders WHERE billing.claim (id)", Change, false},
		{"begin isolation level serializable", Read, false},
		{"WITH a AS (UPDATE t SET n = 1 RETURNING n) SELECT n FROM a", Change, true},
		{"ROLLBACK TO SAVEPOINT a", Upkeep, false},
		{"INSERT INTO a VALUES ('; COMMIT')", Change, true},
		{"END", Commit, false},
		{"BEGIN", Read, false},
		{"PREPARE TRANSACTION 'a'", Change, false},
		{"NOTIFY done", Change, false},
	} {
		if ops := conn.Write(pg(&pgproto3.Query{String: c.sql})); len(ops) != 1 || ops[0].Effect != c.want || ops[0].InTransaction != c.inside {
			t.Errorf("%s: %+v", c.sql, ops)
		}
	}
}

func TestOnlyTheEndOfAMailIsAnOperation(t *testing.T) {
	const mail = "MAIL FROM:<a>\r\nRCPT TO:<b>\r\nDATA\r\nSubject: order-7\r\n\r\nDATA\r\n..\r\n"
	for size := 1; size < len(mail); size++ {
		var conn Connection
		early := conn.Write([]byte("ehlo shop\r\n"))
		for chunk := range slices.Chunk([]byte(mail), size) {
			early = append(early, conn.Write(chunk)...)
		}
		if ops := conn.Write([]byte(".\r\nQUIT\r\n")); early != nil || len(ops) != 1 || ops[0].Args[0] != mail {
			t.Fatalf("writes of %d bytes: %+v, and then %+v", size, early, ops)
		}
	}
}

func TestResetOfAPooledConnectionChangesNothing(t *testing.T) {
	ops := new(Connection).Write(pg(&pgproto3.Query{String: "SELECT pg_advisory_unlock_all();\nCLOSE ALL;\nUNLISTEN *;\nRESET ALL;"}))
	if len(ops) != 4 || slices.ContainsFunc(ops, Operation.Writes) {
		t.Errorf("the operations are %+v", ops)
	}
}
