package propose

import (
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/store/login"
	"github.com/mqlab/mqlab/labs/probe"
)

var numbers = []string{"496160995", "496160996"}

// seed runs the first statement once, and the others for each message.
func seed(t *testing.T, at, once string, each ...string) {
	t.Helper()
	all := []string{once}
	for _, n := range numbers {
		for _, statement := range each {
			all = append(all, strings.ReplaceAll(statement, "{n}", n))
		}
	}
	for _, statement := range all {
		if err := probe.Write(t.Context(), at+": "+statement); err != nil {
			t.Fatal(err)
		}
	}
}

func sent(address string, data ...string) (leads []Lead) {
	u, _ := url.Parse(address)
	for _, d := range data {
		leads = append(leads, Lead{Verb: moment.Send, Target: u.Host, Data: []byte(d)})
	}
	return leads
}

// proposes compares each proposal's flags and description with a part of that text.
func proposes(t *testing.T, e Evidence, want ...string) []Proposal {
	t.Helper()
	e.Numbers = numbers
	proposals := Probes(t.Context(), e)
	var got []string
	for _, p := range proposals {
		got = append(got, strings.Join(p.Flags, " ")+" | "+p.About)
	}
	all := strings.Join(got, "\n")
	if len(got) != len(want) || strings.Contains(all, "s3cret") {
		t.Fatalf("got\n%s\nwant %q", all, want)
	}
	for i := range want {
		if !strings.Contains(got[i], want[i]) {
			t.Errorf("proposal %d lacks %q:\n%s", i+1, want[i], all)
		}
	}
	return proposals
}

func TestFilesAndPublishes(t *testing.T) {
	t.Chdir(t.TempDir())
	seed(t, "a.db", `CREATE TABLE seen (id); CREATE TABLE "order" (body, "a ""b"); CREATE TABLE lines (id); CREATE TABLE x (y)`,
		`INSERT INTO seen VALUES ({n}); INSERT INTO "order" VALUES ('{"id": {n}}', {n}); INSERT INTO lines VALUES ({n}), ({n})`)
	leads := []Lead{{Verb: "write", Target: "a.db-journal"}, {Verb: "write", Target: "state/next.tmp"}}
	both := []byte(strings.Join(numbers, "\n"))
	err := errors.Join(os.Mkdir("out", 0o700), os.Mkdir("state", 0o700), os.WriteFile("app.log", both, 0o600),
		os.WriteFile("state/all.json", both, 0o600))
	for _, n := range numbers {
		err = errors.Join(err, os.WriteFile("out/order-"+n+".pdf", nil, 0o600))
		leads = append(leads, Lead{Verb: "create", Target: "out/order-" + n + ".pdf"}, Lead{Verb: "write", Target: "app.log"},
			Lead{Verb: moment.Publish, Target: "receipts", Data: []byte(n)})
	}
	if err != nil {
		t.Fatal(err)
	}
	proposes(t, Evidence{Leads: leads}, "dir: out/order-*.pdf", `a.db: SELECT "a ""b" FROM "order"`, "file: state/all.json",
		"--probe sent | the program's publishes to receipts: each of the 2 messages once",
		"file: app.log", "FROM seen", "each of the 2 messages 2 times")
}

func TestPostgres(t *testing.T) {
	at := databasetest.Open(t, labs.Postgres).Address
	seed(t, at, `CREATE SCHEMA s; CREATE TABLE s."Paid" (id uuid); CREATE TABLE orders (id bigint, paid bool)`,
		`INSERT INTO s."Paid" VALUES ('00000000-0000-4000-8000-aaa{n}'); INSERT INTO orders VALUES ({n})`)
	startup := "\x00\x03\x00\x00user\x00mqlab\x00database\x00postgres\x00\x00"
	leads := sent(at, string(binary.BigEndian.AppendUint32(nil, uint32(len(startup)+4)))+startup, "UPDATE orders SET paid")
	proposes(t, Evidence{Leads: leads, Env: []string{"OTHER=postgres://admin@127.0.0.1:1/other"}},
		`/postgres: SELECT id FROM s."Paid"`, "the program updates rows there")
}

func TestMariaDBNeedsAPassword(t *testing.T) {
	at := databasetest.MariaDB(t)
	t.Setenv("MYSQL_PWD", databasetest.Password)
	seed(t, at, "CREATE TABLE paid (`key` varchar(20), `interval` int)", "INSERT INTO paid VALUES ('a-{n}', {n})")
	t.Setenv("MYSQL_PWD", "")
	hello := "\x08\x02\x00\x00\x00\x00\x00\x01\x21" + strings.Repeat("\x00", 23) + "app\x00\x02xxshop\x00"
	leads := sent(at, string([]byte{byte(len(hello)), 0, 0, 1})+hello)
	proposes(t, Evidence{Leads: leads}, "--login USER:PASSWORD, or set MYSQL_PWD")
	inURL := strings.Replace(at, "app@", url.UserPassword("app", databasetest.Password).String()+"@", 1)
	for _, variable := range []string{"DB_PASSWORD=" + databasetest.Password, "DATABASE_URL=" + inURL} {
		p := proposes(t, Evidence{Leads: leads, Env: []string{variable}}, at+": SELECT `interval` FROM `paid`")
		if p[0].Login != "MYSQL_PWD="+databasetest.Password {
			t.Errorf("the login is %q", p[0].Login)
		}
	}
}

func command(words ...string) string {
	text := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		text += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	return text
}

func TestRedisHashWithAFieldForEachHandling(t *testing.T) {
	at := databasetest.Redis(t) + "/3"
	t.Setenv("REDISCLI_AUTH", databasetest.Password)
	for fields, want := range map[string]string{"1798341234567 paid": "HVALS", "state paid": "HGETALL", "a1 x a2 y": "HGETALL"} {
		seed(t, at, "FLUSHDB", "HSET order-{n} "+fields)
		leads := sent(at, command("SELECT", "3"), command("HSET", "order-"+numbers[0]))
		proposes(t, Evidence{Leads: leads}, want+" order-*")
	}
}

func TestRedis(t *testing.T) {
	at := databasetest.Redis(t) + "/3"
	t.Setenv("REDISCLI_AUTH", databasetest.Password)
	seed(t, at, "SET other 1", "SET seen:order-{n} 1", "RPUSH 'all done' {n}", "HINCRBY totals {n} 100",
		"HINCRBY scripted {n} 5")
	t.Setenv("REDISCLI_AUTH", "")
	leads := sent(at, command("AUTH", databasetest.Password)+command("SELECT", "3"),
		command("RPUSH", "all done", numbers[0]), command("HINCRBY", "totals", numbers[0], "100"))
	proposes(t, Evidence{Leads: leads}, at+": HGETALL totals / 100 AS times", `LRANGE "all done" 0 -1`,
		"unless it ends with '/ 5 AS times'", "GET seen:order-*")
}

func TestRedisKeysThatTheProgramMakesUp(t *testing.T) {
	at, sets := databasetest.Redis(t)+"/3", ""
	t.Setenv("REDISCLI_AUTH", databasetest.Password)
	for i, n := range numbers {
		key := fmt.Sprint("event:1798270813.", i)
		if err := probe.Write(t.Context(), at+": SET "+key+" "+n); err != nil {
			t.Fatal(err)
		}
		sets += command("SET", key, n)
	}
	proposes(t, Evidence{Leads: sent(at, command("AUTH", databasetest.Password)+command("SELECT", "3"), sets)}, "GET event:*")
}

func TestMongo(t *testing.T) {
	at := databasetest.Mongo(t)
	seed(t, at, "accounts.insertOne({_id: 1})", "seen.insertOne({_id: {n}})", "accounts.updateOne({}, {$push: {entries: {n}}})")
	write := func(name, collection string) string {
		return strings.Repeat("\x00", 12) + "\xdd\x07" + strings.Repeat("\x00", 11) + "\x02" + name + "\x00size" + collection +
			"\x00\x02$db\x00\x05\x00\x00\x00shop\x00"
	}
	proposes(t, Evidence{Leads: sent(at, write("insert", "seen"), write("update", "accounts"))},
		at+": accounts.find({}, {entries: 1})", "seen.find()")
}

func TestCalls(t *testing.T) {
	near, far := net.Pipe()
	ended := make(chan error)
	go func() {
		ended <- tls.Client(near, &tls.Config{ServerName: "api.example.com"}).HandshakeContext(t.Context())
	}()
	hello := make([]byte, 4096)
	size, err := far.Read(hello)
	if err = errors.Join(err, far.Close()); err != nil || <-ended == nil {
		t.Fatal(err)
	}
	leads := append(sent("//192.0.2.1:443", string(hello[:size])), sent("//127.0.0.1:9042", "\x04"+numbers[0])...)
	for _, n := range numbers {
		leads = append(leads, sent("//127.0.0.1:8099", "GET /orders/"+n+" HTTP/1.1\r\nHost: localhost:8099\r\n\r\n",
			"POST /charges HTTP/1.1\r\nHost: localhost:8099\r\n\r\n", `{"id": `+n+"}")...)
	}
	proposes(t, Evidence{Leads: leads}, "--mock localhost:8099 --probe mock | the requests POST /charges",
		"--mock api.example.com --probe mock", "cannot search 127.0.0.1:9042")
}

func FuzzLogins(f *testing.F) {
	f.Add([]byte(command("HELLO", "3", "AUTH", "a", "b")))
	f.Add([]byte("\x00\x00\x00\x0d\x00\x03\x00\x00user\x00"))
	f.Add([]byte("\x22\x00\x00\x01\x08" + strings.Repeat("\x00", 32) + "\xff"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if l := login.Of(data); !strings.Contains(string(data), l.User) {
			t.Errorf("an invented user: %+v", l)
		}
	})
}
