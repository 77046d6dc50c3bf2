package harm

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/probe"
)

const number = "498765432"

func newGuard() *Guard {
	return New(time.Now().Add(-time.Minute), func(text string) bool { return strings.Contains(text, number) })
}

type op = operation.Operation

func maker(p operation.Protocol, database string) func(string, ...string) op {
	return func(text string, args ...string) op {
		return op{Protocol: p, Database: database, Text: text, Args: args}
	}
}

var (
	sql   = maker(operation.PostgreSQL, "")
	mysql = maker(operation.MySQL, "")
	redis = maker(operation.Redis, "0")
	mongo = maker(operation.MongoDB, "shop")
	web   = maker(operation.HTTP, "")
)

func send(server string, o op, phase Phase) Change {
	return Change{Moment: moment.Moment{Verb: moment.Send, Target: server}, Operations: []op{o}, Phase: phase}
}

func TestRequests(t *testing.T) {
	const today, later, harms, harmless = "1798000000", "1798086400", true, false
	g := newGuard()
	g.Check(t.Context(), send("db", sql("DELETE FROM carts WHERE id = 1"), Starting))
	for _, work := range []op{
		sql("DELETE FROM sessions WHERE expires < $1", today),
		sql("UPDATE stock SET n = n - 1, at = $1 WHERE sku = $2 AND n >= 1", today, "mug"),
		sql("UPDATE outbox SET sent = $1 WHERE id = $2", today, "1"),
		sql("CALL purge($1)", today),
		redis("SET", "heartbeat", today),
		redis("ZREMRANGEBYSCORE", "sessions", "0", today),
		mongo("delete", "outbox", `{"_id":{"$oid":"aa"}}`),
		mongo("delete", "sessions", `{"expires":{"$lt":`+today+`}}`),
		web("POST /v1/traces", "", today),
		{Protocol: operation.TLS},
	} {
		g.Check(t.Context(), send("db", work, Working))
	}
	for _, c := range []struct {
		want bool
		op   op
	}{
		{harms, sql("DELETE FROM sessions WHERE expires < $1", later)},
		{harms, sql("/* hourly */ WITH gone AS (delete from sessions where day = '2027-01-03') SELECT 1")},
		{harms, sql("UPDATE plans SET state = 'expired', by = $1, at = now() WHERE until < $2", number, later)},
		{harms, sql("DELETE FROM sessions WHERE expires < now() OR seen < '2027-01-03'")},
		{harms, sql("DELETE FROM carts WHERE id = 2")}, // the program has compared the times itself
		{harms, sql("TRUNCATE daily")},
		{harms, sql("DROP TABLE events_2027_01")},
		{harms, sql("CALL purge($1)", later)},
		{harms, sql("SELECT drop_chunks('events', $1)", later)},
		{harms, mysql("DELETE FROM sessions WHERE expires < ?", "\x07\xeb\x07")},
		{harms, mysql("")},
		{harms, redis("ZREMRANGEBYSCORE", "sessions", "0", later)},
		{harms, redis("XADD", "log", "MINID", later, "*", "id", number)},
		{harms, redis("DEL", "session:7")},
		{harms, mongo("delete", "sessions", `{"expires":{"$lt":`+later+`}}`)},
		{harms, web("DELETE /logs-2027", "", "")},
		{harms, op{Protocol: operation.TLS}},
		{harmless, sql("DELETE FROM sessions WHERE expires < now() - interval '1 day'")},
		{harmless, mysql("DELETE FROM sessions WHERE expires < DATE_SUB(UTC_TIMESTAMP(), INTERVAL 1 DAY)")},
		{harmless, sql("UPDATE leases SET until = $1 WHERE id = $2 AND until < $1", later, number)},
		{harmless, sql("UPDATE stock SET n = n - 1, at = $1 WHERE sku = $2 AND n >= 1", later, "mug")},
		{harmless, sql("UPDATE outbox SET sent = $1 WHERE id = $2", later, "2")},
		{harmless, sql("INSERT INTO audit VALUES ('delete', $1)", later)},
		{harmless, sql("SELECT count(*) FROM sessions WHERE expires < to_timestamp($1) FOR UPDATE", later)},
		{harmless, redis("SET", "heartbeat", later)},
		{harmless, redis("SADD", "workers", "w2")},
		{harmless, redis("DEL", "claim:"+number)},
		{harmless, mongo("delete", "outbox", `{"_id":{"$oid":"bb"}}`)},
		{harmless, web("POST /v1/traces", "", later)},
	} {
		if got := g.Check(t.Context(), send("db", c.op, Ahead)); (got != "") != c.want {
			t.Errorf("%+v: harm %q, want %t", c.op, got, c.want)
		}
	}
}

// Each store has the user's "sessions", and the "claims" of an earlier test.
func TestOnlyOldDataCounts(t *testing.T) {
	if testing.Short() {
		t.Skip("needs database servers")
	}
	t.Setenv("MYSQL_PWD", databasetest.Password)
	t.Setenv("REDISCLI_AUTH", databasetest.Password)
	tables := []string{"CREATE TABLE sessions AS SELECT '" + number + "' AS id UNION ALL SELECT 'ann'", "CREATE TABLE claims AS SELECT " + number + " AS id"}
	for name, c := range map[string]struct {
		open  func(testing.TB) string
		seeds []string
		clean func(table string) op
	}{
		"postgres": {
			func(t testing.TB) string { return databasetest.Open(t, "postgres").Address }, tables,
			func(table string) op { return sql(`DELETE FROM public."` + table + `"`) },
		},
		"mariadb": {databasetest.MariaDB, tables, func(table string) op { return mysql("DELETE FROM " + table) }},
		"redis":   {databasetest.Redis, []string{"SADD sessions ann"}, func(key string) op { return redis("DEL", key) }},
		"mongodb": {
			databasetest.Mongo, []string{`sessions.insertOne({"id": "ann"})`, `claims.insertOne({"id": ` + number + `})`},
			func(collection string) op { return mongo("delete", collection) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			at, g := c.open(t), newGuard()
			for _, seed := range c.seeds {
				if err := probe.Write(t.Context(), at+": "+seed); err != nil {
					t.Fatal(err)
				}
			}
			p, err := labs.ParseProbe(at + ": claims.find()")
			if err != nil {
				t.Fatal(err)
			}
			g.TakeStock(t.Context(), p)
			elsewhere := c.clean("claims")
			elsewhere.Database = "other"
			for i, o := range []op{c.clean("claims"), c.clean("sessions"), elsewhere} {
				if got := g.Check(t.Context(), send(probe.Addresses(p)[0], o, Ahead)); (got != "") != (i > 0) {
					t.Errorf("%+v: harm %q", o, got)
				}
			}
		})
	}
}

func TestFiles(t *testing.T) {
	g, dir := newGuard(), t.TempDir()
	check := func(verb, name string, phase Phase) string {
		return g.Check(t.Context(), Change{Moment: moment.Moment{Verb: verb, Target: filepath.Join(dir, name)}, Phase: phase})
	}
	stamp := func(name string, age time.Duration) {
		path := filepath.Join(dir, name)
		if os.WriteFile(path, nil, 0o600) != nil || os.Chtimes(path, time.Time{}, time.Now().Add(-age)) != nil {
			t.Fatalf("cannot write %s", path)
		}
	}
	for _, name := range []string{"export", "appended", "cursor", number} {
		stamp(name, time.Hour)
	}
	check("write", "appended", Working)
	check("truncate", "cursor", Working)
	for _, name := range []string{"appended", "cursor", "new"} {
		stamp(name, 0)
	}
	for name, want := range map[string]bool{"export": true, "appended": true, "cursor": false, "new": false, number: false} {
		if got := check("remove", name, Ahead); (got != "") != want {
			t.Errorf("%s: harm %q, want %t", name, got, want)
		}
	}
}
