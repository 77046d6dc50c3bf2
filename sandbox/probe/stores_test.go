package probe

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/scenario"
)

const first, second = "496160995", "496160996"

// numbers fills in A and B.
var numbers = strings.NewReplacer("{A}", first, "{B}", second)

func seed(t *testing.T, at string, statements ...string) {
	t.Helper()
	for _, statement := range statements {
		if err := Write(t.Context(), at+": "+numbers.Replace(statement)); err != nil {
			t.Fatal(err)
		}
	}
}

// shows checks how often each query shows the two messages.
func shows(t *testing.T, at string, queries map[string][2]int) {
	t.Helper()
	m := NewMatcher(&scenario.Scenario{})
	m.Add(first)
	m.Add(second)
	for query, want := range queries {
		rows, err := read(t, at+": "+query)
		if got := m.Count(rows); err != nil || [2]int{got[first], got[second]} != want {
			t.Errorf("%s: rows %q, %v; want the counts %v", query, rows, err, want)
		}
	}
}

func check(t *testing.T, text string) error {
	t.Helper()
	p, err := scenario.ParseProbe(text)
	if err != nil {
		t.Fatal(err)
	}
	return Check(t.Context(), p)
}

// refuses checks that the early look fails for each query, with a part of an error's text.
func refuses(t *testing.T, at string, queries map[string]string) {
	t.Helper()
	for query, want := range queries {
		if err := check(t, at+": "+query); err == nil || !strings.Contains(errors.Unwrap(err).Error(), want) {
			t.Errorf("%s: %v; want %q", query, err, want)
		}
	}
}

func findsNothingYet(t *testing.T, text string) {
	t.Helper()
	if _, err := read(t, text); !errors.Is(err, ErrNothingYet) || check(t, text) != nil {
		t.Errorf("%s: %v, and early %v", text, err, check(t, text))
	}
}

func TestProbeMariaDB(t *testing.T) {
	at := databasetest.MariaDB(t)
	t.Setenv("MYSQL_PWD", "wrong")
	refuses(t, at, map[string]string{"SELECT 1": "MYSQL_PWD"})
	t.Setenv("MYSQL_PWD", databasetest.Password)
	findsNothingYet(t, at+": SELECT id FROM paid")
	seed(t, at, "CREATE TABLE paid (id varchar(40), n bigint, amount decimal(9,2)); "+
		"INSERT INTO paid VALUES ('order-{A}', {A}, 200), ('why?-{B}', {B}, 100)")
	refuses(t, at, map[string]string{
		"DROP TABLE paid": "read-only", "DELETE FROM paid": "read-only", "SELECT 1; DROP TABLE paid": "syntax",
		"SELECT 1 INTO OUTFILE 'x'": "read-only", "SELECT nonsense FROM paid": "Unknown column",
	})
	shows(t, strings.Replace(at, "mysql", "mysql+pymysql", 1)+"?charset=utf8mb4&serverVersion=10", map[string][2]int{
		"SELECT id FROM paid": {1, 1}, "select n from paid where id like 'why?%'": {0, 1},
		"SELECT id, amount / 100 AS times FROM paid": {2, 1},
	})
}

func TestProbeRedis(t *testing.T) {
	at := databasetest.Redis(t) + "/2"
	refuses(t, at, map[string]string{"KEYS *": "REDISCLI_AUTH"})
	t.Setenv("REDISCLI_AUTH", databasetest.Password)
	findsNothingYet(t, at+": LRANGE done 0 -1")
	findsNothingYet(t, at+": KEYS paid:*")
	refuses(t, at, map[string]string{"LRANGE done": "wrong number of arguments"})
	seed(t, at, "RPUSH done {A} {A} '{\"id\": \"#{B}\"}'\nSET paid:{A} 200\nSET paid:{B} 100",
		"HSET totals order-{A} 3 order-{B} 1", "HSET order:{A} id {A} amount 200", "ZADD scores 2 {A}",
		"XADD log * id {A} again {A}", "RPUSH entries:{B} 100 100")
	refuses(t, at, map[string]string{"LPOP done": "read-only", "EVAL x 0": "read-only", "SMEMBERS done": "WRONGTYPE"})
	shows(t, at, map[string][2]int{
		"LRANGE done 0 -1": {2, 1}, "keys paid:*": {1, 1}, "GET paid:* / 100 AS times": {2, 1},
		"HGETALL totals": {1, 1}, "HGETALL totals AS times": {3, 1}, "HGETALL order:*": {1, 0},
		"HGET order:* amount / 100 AS times": {2, 0}, "HGET order:* absent": {0, 0}, "XRANGE log - +": {1, 0},
		"ZRANGE scores 0 -1 WITHSCORES AS times": {2, 0}, "LRANGE entries:* 0 -1": {0, 2},
		"HKEYS totals": {1, 1}, "HVALS order:*": {2, 0}, "KEYS paid:* / 100 AS times": {2, 1},
	})
}

func TestProbeMongo(t *testing.T) {
	at := databasetest.Mongo(t)
	findsNothingYet(t, at+": paid.find()")
	seed(t, at, `paid.insertMany([{_id: "order-{A}", amount: 200, times: 7}, {_id: 2, n: {A}.0, note: 'it\'s: "{B}"'},])`,
		`db.accounts.updateOne({_id: 1}, {$push: {entries: {$each: ["{A}", "{A}"]}}}, {upsert: true})`)
	refuses(t, at, map[string]string{
		"paid.deleteMany({})": "read-only", `paid.aggregate([{$out: "x"}])`: "read-only", "paid": "expected a call",
		"paid.find({$no: 1})": "$no", "paid.find({a: b})": "JSON", "paid.find().limit(1)": "single call",
	})
	refuses(t, strings.Replace(at, "//", "//nobody@", 1), map[string]string{"paid.find()": "MONGODB_PASSWORD"})
	shows(t, at, map[string][2]int{
		"db.paid.find()": {2, 1}, "paid.find({amount: {$gt: 1}})": {1, 0}, "paid.find({}, {n: 1})": {1, 0},
		"accounts.find({}, {entries: 1})": {2, 0}, `getCollection("paid").find({amount: 0})`: {0, 0},
		`paid.aggregate([{$match: {amount: 200}}, {$project: {times: {$divide: ["$amount", 100]}}}])`: {2, 0},
		`paid.find({amount: 200}, {Times: {$divide: ["$amount", 100]}})`:                              {2, 0},
	})
}

func TestProbePrisma(t *testing.T) {
	at := databasetest.Open(t, scenario.Postgres).Address
	seed(t, at, `CREATE SCHEMA "Shop"; CREATE TABLE "Shop".paid AS SELECT {A} id; CREATE TABLE paid AS SELECT {B} id`)
	shows(t, at+"&schema=public&connection_limit=5&pgbouncer=true", map[string][2]int{"SELECT id FROM paid": {0, 1}})
	shows(t, at+"&schema=Shop", map[string][2]int{"SELECT id FROM paid": {1, 0}})
	refuses(t, at, map[string]string{"SELEC 1": "syntax"})
}

func TestProbeFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	findsNothingYet(t, "file: done.txt")
	findsNothingYet(t, "dir: out")
	for path, text := range map[string]string{
		"done [1].txt": "\ufeff{A}\r\n{A}\r\n{B}", "totals.csv": "id,total\r\n{A},200\r\n{B},100\r\n",
		"out/{A}.json": "2", "out/deep/{B}.json": "1\n", "out/.{A}.tmp": "{A}", "out/{A}.part": "",
	} {
		path = numbers.Replace(path)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700),
			os.WriteFile(path, []byte(numbers.Replace(text)), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	shows(t, "file", map[string][2]int{"done [1].txt": {2, 1}, "*.txt": {2, 1}, "totals.csv / 100 AS times": {2, 1}})
	shows(t, "dir", map[string][2]int{"out": {2, 1}, "out/*.json": {1, 0}, "out AS times": {2, 1}})
	refuses(t, "file", map[string]string{"out": "dir: out", "totals.csv / 3 AS times": "not a valid value"})
	seed(t, "file", "CREATE TABLE paid AS SELECT {A} id") // a SQLite database named file
	shows(t, "file", map[string][2]int{"SELECT id FROM paid": {1, 0}})
	refuses(t, "file", map[string]string{"SELECT id FRO paid": "syntax error"})
}

func TestEarlyLookNeedsNoCommandAndNoLock(t *testing.T) {
	file := t.TempDir() + "/db"
	seed(t, file, "CREATE TABLE paid (id)")
	if err := os.WriteFile(file, []byte("half written"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(check(t, "exec: cat missing"), check(t, file+": SELECT id FROM paid")); err != nil {
		t.Error(err)
	}
}

func FuzzQueries(f *testing.F) {
	for _, query := range []string{`db.a.b.find({a: 'x\'', "b": [1,]}, {c: 1})`, "HGET 'a b' #c / 2 AS times", "a.b('"} {
		f.Add(query)
	}
	f.Fuzz(func(t *testing.T, query string) {
		if call, err := parseCall(query); err == nil && (call.collection == "" || call.method == "") {
			t.Errorf("an incomplete call: %+v", call)
		}
		if q, err := parseRedis(query); err == nil && q.command == "" {
			t.Errorf("an incomplete command: %+v", q)
		}
	})
}

func TestTimesIsAnyColumnInAnyCase(t *testing.T) {
	at := t.TempDir() + "/shop.db"
	seed(t, at, "CREATE TABLE accounts (id, balance); INSERT INTO accounts VALUES ({A}, 200), ({B}, 0)")
	shows(t, at, map[string][2]int{
		"SELECT id, balance, balance / 100 AS times FROM accounts": {2, 0},
		"SELECT id, balance / 100 AS TIMES FROM accounts":          {2, 0},
		"SELECT balance / 100 AS times, id FROM accounts":          {2, 0},
	})
	for query, want := range map[string]string{
		"SELECT balance AS times FROM accounts":           "a column with the message's number",
		"SELECT id, 1 AS times, 2 AS Times FROM accounts": "several columns",
	} {
		if _, err := read(t, at+": "+query); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q", query, err, want)
		}
	}
}
