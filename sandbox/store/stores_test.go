package store

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// bench changes a store as a program would, and reads it.
type bench struct {
	*testing.T
	stores          *Stores
	address, target string
	request         operation.Operation
}

func newBench(t *testing.T, kind scenario.ProbeKind) *bench {
	t.Helper()
	b := &bench{T: t}
	switch kind {
	case scenario.ProbePostgres:
		b.address, b.request.Protocol = databasetest.Open(t, scenario.Postgres).Address, operation.PostgreSQL
	case scenario.ProbeMySQL:
		b.address, b.request.Protocol = databasetest.MariaDB(t), operation.MySQL
		t.Setenv("MYSQL_PWD", databasetest.Password)
	case scenario.ProbeRedis:
		b.address, b.request.Protocol = databasetest.Redis(t)+"/2", operation.Redis
		t.Setenv("REDISCLI_AUTH", databasetest.Password)
	case scenario.ProbeMongo:
		b.address, b.request.Protocol = databasetest.Mongo(t), operation.MongoDB
	default:
		t.Chdir(t.TempDir())
		b.address = "shop.db"
	}
	b.target = cmp.Or(probe.Addresses(scenario.Probe{Kind: kind, Target: b.address})...)
	b.stores = New(Config{Env: append(os.Environ(), "URL="+b.address), Mentions: func(s string) bool { return strings.Contains(s, "4711") }})
	t.Cleanup(b.stores.Close)
	return b
}

func (b *bench) must(err error) {
	if b.Helper(); err != nil {
		b.Fatal(err)
	}
}

// unseen runs a statement without a note.
func (b *bench) unseen(statement string) {
	b.Helper()
	b.must(probe.Write(b.Context(), b.address+": "+statement))
}

func (b *bench) run(statements ...string) {
	b.Helper()
	for _, statement := range statements {
		m, o := moment.Moment{Verb: moment.Send, Target: b.target}, b.request
		switch o.Text = statement; o.Protocol {
		case operation.Unknown:
			m = moment.Moment{Verb: "write", Target: b.address, Text: "COMMIT"}
		case operation.Redis:
			o.Text, o.Args = strings.Fields(statement)[0], strings.Fields(statement)[1:]
		case operation.MongoDB:
			o.Text, o.Args = "update", strings.SplitN(statement, ".", 2)
		}
		b.stores.Note(m, nil, []operation.Operation{o}, true)
		b.unseen(statement)
	}
}

// shows compares a read with a line for each row, empty table and unread place.
func (b *bench) shows(thorough bool, want ...string) []Table {
	b.Helper()
	var got []string
	tables, unread := b.stores.Read(b.Context(), thorough)
	for _, t := range tables {
		if len(t.Rows) == 0 {
			got = append(got, t.Name)
		}
		for _, r := range t.Rows {
			got = append(got, fmt.Sprintf("%s(%s)%s%s", t.Name, r.Key, fmt.Sprint(r.Values)[len("map"):], map[bool]string{true: " expires"}[r.Expires]))
		}
	}
	for _, u := range unread {
		got = append(got, "unread "+u.Name)
	}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		b.Fatalf("got\n%.2000s\nwant\n%s\n%v", strings.Join(got, "\n"), strings.Join(want, "\n"), unread)
	}
	return tables
}

var sqlKinds = []scenario.ProbeKind{scenario.ProbeSQLite, scenario.ProbePostgres, scenario.ProbeMySQL}

func TestSQL(t *testing.T) {
	for _, kind := range sqlKinds {
		t.Run(string(kind), func(t *testing.T) {
			b, odd := newBench(t, kind), `"an ""item"`
			if kind == scenario.ProbeMySQL {
				odd = "`an \"item`"
			}
			b.unseen(`CREATE TABLE orders (id int PRIMARY KEY, body text, made timestamp NULL); CREATE VIEW v AS SELECT 1;
				CREATE TABLE ` + odd + ` (a int, b int, c int, PRIMARY KEY (a, b), FOREIGN KEY (a) REFERENCES orders (id))`)
			b.shows(true)
			b.run(`INSERT INTO orders VALUES (1, '{"a": {"b": 1e3}, "c": [1, 2]}', '2020-01-02 03:04:05')`)
			const order = "orders(1)[body.a.b:1000 body.c:[1,2] id:1 made:2020-01-02T03:04:05Z]"
			if item := b.shows(false, order, `an "item`)[0]; fmt.Sprint(item.Columns, item.References) != "[a b c] [{[a] orders [id]}]" || item.Kind != kind {
				t.Errorf("the table is %+v", item)
			}
			if b.unseen("INSERT INTO " + odd + " VALUES (1, 2, NULL)"); kind != scenario.ProbeSQLite {
				b.shows(false, order, `an "item`)
			}
			b.shows(true, order, `an "item(1 2)[a:1 b:2 c:null]`)
			b.unseen("DELETE FROM " + odd + "; CREATE TABLE later (a int)")
			b.shows(false, order, `an "item`, "later")
		})
	}
}

func TestRedis(t *testing.T) {
	b := newBench(t, scenario.ProbeRedis)
	b.unseen("SET other 1")
	b.run(`SET paid:1 '{"a":2}' EX 100`, "HSET order:V1StGXR8Z5jdHi6BmyT a 1", "HSET totals acme 7", "RPUSH l x x", "SADD s x",
		"ZADD z 2 x", "XADD log 1-1 a b", "DEL lock:1", "PUBLISH news x")
	want := []string{
		"paid:#(paid:1)[key:paid:1 value.a:2] expires", "order:#(order:V1StGXR8Z5jdHi6BmyT)[a:1 key:order:V1StGXR8Z5jdHi6BmyT]",
		"totals(totals acme)[field:acme key:totals value:7]", "l()[key:l value:x]", "l()[key:l value:x]", "s(s x)[key:s value:x]",
		"z(z x)[key:z score:2 value:x]", "log(log 1-1)[a:b key:log]", "lock:#",
	}
	b.shows(false, want...)
	b.unseen("CLIENT KILL TYPE normal")
	b.run(`EVAL "redis.call('incr','other')" 0`)
	b.shows(false, append(want, "other(other)[key:other value:2]")...)
}

func (b *bench) write(path, content string, numbers ...string) {
	b.stores.Note(moment.Moment{Verb: "write", Target: path, Numbers: numbers}, nil, nil, true)
	b.must(os.WriteFile(path, []byte(content), 0o600))
}

func TestFiles(t *testing.T) {
	b := newBench(t, scenario.ProbeFile)
	b.write("o-4711.json", `{"a":1}`)
	b.write("s.json", `{"total":700,"ids":[1],"order-1":2}`)
	b.write("events", "{\"a\":1}\n")
	b.write("sum", "acme: 700\n")
	b.write("cache", "\x00")
	b.write("1.ldb", "\x004711", "4711")
	want := []string{
		"s.json(s.json)[total:700]", "s.json()[ids.value:1]", "s.json(s.json order-1)[field:order-1 value:2]", "events()[line.a:1]", "unread #.ldb",
	}
	b.shows(false, append(want, "o-#.json(o-4711.json)[content.a:1 path:o-4711.json]", "sum()[line:acme: 700 value:700]")...)
	b.must(errors.Join(os.Remove("o-4711.json"), os.WriteFile("sum", []byte("acme: 800\n"), 0o600)))
	b.shows(false, append(want, "o-#.json", "sum()[line:acme: 800 value:800]")...)
}

func TestFolderWithTheNameOfAMessage(t *testing.T) {
	b := newBench(t, scenario.ProbeFile)
	for _, folder := range []string{"o-4711", "cache"} {
		b.stores.Note(moment.Moment{Verb: "create", Target: folder}, nil, nil, true)
		b.must(os.Mkdir(folder, 0o700))
	}
	b.shows(false, "o-#(o-4711)[path:o-4711]")
	b.must(os.Remove("o-4711"))
	b.shows(false, "o-#")
}

func TestMongo(t *testing.T) {
	b := newBench(t, scenario.ProbeMongo)
	b.run(`paid.insertOne({_id: 1, a: {b: 2.5}, c: [1], at: {$date: "2020-01-02T03:04:05Z"}})`)
	b.shows(false, "paid(1)[_id:1 a.b:2.5 at:2020-01-02T03:04:05Z c:[1]]")
	if _, err := probe.Walk(t.Context(), b.stores.Databases()[0], func(_, _ string) bool { return true }); err != nil {
		t.Error(err)
	}
}

func TestPostgresLocksAndBrokenConnections(t *testing.T) {
	b := newBench(t, scenario.ProbePostgres)
	b.run(`CREATE TABLE a (n int); CREATE SCHEMA s; CREATE TABLE s.p (n int) PARTITION BY LIST (n);
		CREATE TABLE part PARTITION OF s.p DEFAULT; INSERT INTO s.p VALUES (1)`)
	db, err := connect.Postgres(t.Context(), scenario.Probe{Target: b.address}, false)
	b.must(err)
	tx, err := db.Begin()
	b.must(err)
	_, err = tx.Exec("LOCK a; INSERT INTO s.p VALUES (2)")
	b.must(err)
	b.shows(false, "unread a", "s.p()[n:1]")
	b.must(errors.Join(tx.Commit(), db.Close()))
	b.unseen("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
	b.shows(false, "a", "s.p()[n:1]", "s.p()[n:2]")
}

func TestLogins(t *testing.T) {
	b := newBench(t, scenario.ProbeRedis)
	b.unseen("SET a 1\nSELECT 3\nSET a 2")
	t.Setenv("REDISCLI_AUTH", "")
	send := func(c Config, writes ...string) {
		b.stores = New(c)
		t.Cleanup(b.stores.Close)
		var connection operation.Connection
		for _, w := range writes {
			b.stores.Note(moment.Moment{Verb: moment.Send, Target: b.target}, []byte(w), connection.Write([]byte(w)), true)
		}
	}
	command := func(name, arg string) string {
		return fmt.Sprintf("*2\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n", len(name), name, len(arg), arg)
	}
	incr, tls := command("INCR", "a"), "\x16\x03\x03\x17\x03\x03"
	send(Config{}, command("AUTH", databasetest.Password), command("SELECT", "2"), incr, command("SELECT", "3"), incr)
	b.shows(false, "a(a)[key:a value:1]", "3.a(a)[key:a value:2]")
	send(Config{}, command("AUTH", "wrong"), incr)
	b.shows(false, "unread Redis at "+b.target)
	send(Config{Probes: []scenario.Probe{{Kind: scenario.ProbeRedis, Target: b.address, Password: databasetest.Password}}}, tls)
	b.shows(false, "a(a)[key:a value:1]")
	send(Config{}, "POST / HTTP/1.1\r\nHost: a\r\n\r\n")
	b.shows(false)
	send(Config{}, tls)
	if _, unread := b.stores.Read(t.Context(), true); len(unread) != 1 || !errors.Is(unread[0].Err, errors.ErrUnsupported) {
		t.Errorf("an unknown server gives %v", unread)
	}
}

func TestSQLiteInATransaction(t *testing.T) {
	for _, mode := range []string{"journal_mode=DELETE", "journal_mode=PERSIST", "journal_mode=WAL", "synchronous=OFF"} {
		t.Run(mode, func(t *testing.T) {
			b := newBench(t, scenario.ProbeSQLite)
			b.run("CREATE TABLE a AS SELECT 1 n; CREATE TABLE b (v)")
			db, err := connect.SQLite(t.Context(), scenario.Probe{Target: b.address}, false)
			b.must(err)
			// The blob forces the uncommitted pages into the files.
			const begin = "BEGIN; UPDATE a SET n = n + 1; INSERT INTO b VALUES (randomblob(900000))"
			for i, step := range []string{"PRAGMA cache_size=2; PRAGMA " + mode, begin, "ROLLBACK", begin, "DELETE FROM b; COMMIT", begin, "ROLLBACK; VACUUM"} {
				_, err = db.Exec(step)
				b.must(err)
				b.shows(false, fmt.Sprintf("a(1)[n:%d]", 1+i/4), "b")
			}
			b.must(db.Close())
		})
	}
}

func TestSeveralMySQLDatabases(t *testing.T) {
	b := newBench(t, scenario.ProbeMySQL)
	for _, name := range []string{"shop", "shop_used", "shop_named", "shop_hidden"} {
		b.unseen("CREATE DATABASE IF NOT EXISTS " + name + "; CREATE TABLE " + name + ".a (n int)")
	}
	for _, schema := range []string{"shop", "shop_used"} {
		b.request.Schema = schema
		b.run("DELETE FROM a")
	}
	b.shows(true, "a", "shop_used.a")
	b.run("INSERT INTO `shop_named`.a VALUES (1)")
	b.shows(false, "a", "shop_used.a", "shop_named.a()[n:1]")
	b.unseen("CREATE TRIGGER copies AFTER INSERT ON a FOR EACH ROW INSERT INTO shop_hidden.a VALUES (3)")
	b.run("INSERT INTO shop.a VALUES (2)")
	b.shows(true, "a()[n:2]", "shop_used.a", "shop_named.a()[n:1]", "shop_hidden.a()[n:3]")
}

func TestAFollowedTableIsReadAlthoughNoRequestNamesIt(t *testing.T) {
	b := newBench(t, scenario.ProbePostgres)
	b.unseen("CREATE TABLE mails (id int PRIMARY KEY); CREATE TABLE users (id int PRIMARY KEY)")
	b.stores.Follow(b.target, "users")
	b.run("INSERT INTO mails VALUES (1)")
	b.shows(false, "mails(1)[id:1]", "users")
	b.unseen("INSERT INTO users VALUES (2)")
	b.shows(false, "mails(1)[id:1]", "users(2)[id:2]")
}
