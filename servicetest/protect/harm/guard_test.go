package harm

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
)

const number = "498765432"

// reached is a sandbox outside which every server lies.
type reached struct{}

func (reached) Holds(string) (inside, copied bool) { return false, false }

// newGuard returns a guard that can read the database of a probe, if there is one.
func newGuard(t *testing.T, databases ...scenario.Probe) *Guard {
	t.Helper()
	return New(Config{
		Began: time.Now().Add(time.Second), Sandbox: reached{}, Message: `{"id": "order-{n}", "sku": "mug"}`,
		Ours: func(text string) bool { return strings.Contains(text, number) },
		Locate: func(_ context.Context, server string, o op) (scenario.Probe, bool) {
			return cmp.Or(databases...), databases != nil && server == "db" && o.Database != "other"
		},
	})
}

// early returns the name of a change that must wait for the real time.
func early(t *testing.T, g *Guard, c Change) string {
	t.Helper()
	name, err := g.Check(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return name
}

// shop returns a database with older rows. The guard takes it for the one behind the server "db".
func shop(t *testing.T) scenario.Probe {
	t.Helper()
	path := filepath.Join(t.TempDir(), "shop.db")
	err := probe.Write(t.Context(), path+`: CREATE TABLE sessions (id); INSERT INTO sessions VALUES ('ann-a'), ('bob-b'), (77);
		CREATE TABLE outbox (id, body); INSERT INTO outbox VALUES (1, '{"paid": "real-a"}'), (2, '{"paid": 4711}');
		CREATE TABLE stock (sku, name); INSERT INTO stock VALUES ('mug', 'Blue mug'); CREATE TABLE bills (id)`)
	if err != nil {
		t.Fatal(err)
	}
	return scenario.Probe{Kind: scenario.ProbeSQLite, Target: path}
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

func send(o op, phase Phase) Change {
	return Change{Moment: moment.Moment{Verb: moment.Send, Target: "db"}, Operations: []op{o}, Phase: phase}
}

// The guard cannot read these servers, and the program is handling a message.
func TestRequests(t *testing.T) {
	const today, later, harms, harmless = "1798000000", "1798086400", true, false
	g := newGuard(t)
	early(t, g, send(sql("DELETE FROM carts WHERE id = 1"), Starting))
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
		early(t, g, send(work, Working))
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
		{harms, sql("INSERT INTO audit VALUES ('delete', $1)", later)},
		{harmless, redis("ZRANGEBYSCORE", "sessions", "0", later)},
		{harmless, redis("SET", "heartbeat", later)},
		{harms, redis("SADD", "workers", "w2")},
		{harmless, redis("DEL", "claim:"+number)},
		{harmless, mongo("delete", "outbox", `{"_id":{"$oid":"bb"}}`)},
		{harmless, web("POST /v1/traces", "", later)},
	} {
		change := send(c.op, Ahead)
		change.InHand = true
		if got := early(t, g, change); (got != "") != c.want {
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
			at := c.open(t)
			for _, seed := range c.seeds {
				if err := probe.Write(t.Context(), at+": "+seed); err != nil {
					t.Fatal(err)
				}
			}
			p, err := scenario.ParseProbe(at + ": claims.find()")
			if err != nil {
				t.Fatal(err)
			}
			g := newGuard(t, p)
			elsewhere := c.clean("claims")
			elsewhere.Database = "other"
			defer func() {
				if g.Older.Keys("dear ann") == nil {
					t.Error("the older row is unknown")
				}
			}()
			for i, o := range []op{c.clean("claims"), c.clean("sessions"), elsewhere} {
				if got := early(t, g, send(o, Ahead)); (got != "") != (i > 0) {
					t.Errorf("%+v: harm %q", o, got)
				}
			}
		})
	}
}

func read(statement string) op {
	o := sql(statement)
	o.Effect = operation.Read
	return o
}

func TestTimersLeaveOlderRowsAlone(t *testing.T) {
	const harms, harmless, byIDs = true, false, "DELETE FROM sessions WHERE id = ANY($1)"
	mail := maker(operation.SMTP, "")
	g := newGuard(t, shop(t))
	for _, work := range []op{
		read("SELECT id FROM sessions"), sql("DELETE FROM sessions WHERE id = 500"), sql("INSERT INTO bills VALUES ($1)", "500"),
		web("POST /remind", "", "500"),
	} {
		early(t, g, send(work, Working))
	}
	for _, c := range []struct {
		want bool
		op   op
	}{
		{harms, sql(byIDs, "{ann-a,"+number+"}")},
		{harms, sql("DELETE FROM sessions WHERE id IN (77, " + number + ")")},
		{harms, sql("DELETE FROM sessions WHERE id = " + number + " OR expires < 1798086400")},
		{harms, sql("DELETE FROM sessions WHERE id = 77")},
		{harms, sql("INSERT INTO bills VALUES ($1)", "ann-a")},
		{harms, sql("INSERT INTO bills VALUES ($1), ($2)", number, "ann-a")},
		{harms, sql("INSERT INTO bills SELECT id FROM sessions WHERE expires < 1798086400")},
		{harms, web("POST /remind", "", "bob-b")},
		{harms, mail("", "RCPT TO:<a@shop.test>")},
		{harmless, sql(byIDs, "{"+number+"}")},
		{harmless, sql("DELETE FROM sessions WHERE id = 501")},
		{harmless, sql("DELETE FROM bills")},
		{harmless, sql("INSERT INTO bills VALUES ($1)", "501")},
		{harmless, mail("", "RCPT TO:<ann-a@shop.test>", "order "+number)},
	} {
		if got := early(t, g, send(c.op, Ahead)); (got != "") != c.want {
			t.Errorf("%+v: harm %q, want %t", c.op, got, c.want)
		}
	}
}

func TestOlderWorkStays(t *testing.T) {
	const stops, goesOn = true, false
	do := func(o op) Change { return send(o, Working) }
	publish := func(body string) Change {
		return Change{Moment: moment.Moment{Verb: moment.Publish}, Data: []byte(body), Temporary: true}
	}
	remove := func(id string) op {
		return op{Protocol: operation.PostgreSQL, Name: "DELETE FROM outbox", Text: "DELETE FROM outbox WHERE id = " + id}
	}
	query, take, call := read("SELECT * FROM outbox"), sql("DELETE FROM outbox RETURNING body"), do(web("POST /hook", "", "real-a"))
	query.Name, take.InTransaction, call.Temporary = "SELECT FROM outbox", true, true
	poll, encrypted, commit := do(query), do(op{Protocol: operation.TLS}), do(op{Protocol: operation.PostgreSQL, Effect: operation.Commit})
	handler := do(sql("UPDATE stock SET n = n - 1 WHERE sku = 'mug'"))
	handler.InHand = true
	again := query
	again.Text += " WHERE id = 1"
	for name, c := range map[string]struct {
		want, unreadable, disposable bool
		steps                        []Change
	}{
		"relay":               {want: stops, steps: []Change{poll, publish("real-a"), do(remove("1"))}},
		"only an ID":          {want: stops, steps: []Change{poll, publish("4711"), do(remove("2"))}},
		"to a mock":           {want: stops, steps: []Change{poll, call, do(remove("1"))}},
		"deletes first":       {want: stops, steps: []Change{do(take), publish("real-a"), commit}},
		"under TLS":           {want: stops, steps: []Change{encrypted, publish("real-a"), encrypted}},
		"without a login":     {want: stops, unreadable: true, steps: []Change{poll, publish("real-a"), do(remove("1"))}},
		"a second look":       {want: stops, unreadable: true, steps: []Change{poll, publish("real-a"), do(again), do(remove("1"))}},
		"moved first":         {want: stops, steps: []Change{poll, publish("real-a"), do(sql("DELETE FROM bills WHERE id = 'real-a'"))}},
		"disposable":          {want: goesOn, disposable: true, steps: []Change{poll, publish("real-a"), do(remove("1"))}},
		"the test's event":    {want: goesOn, steps: []Change{poll, publish(number), do(remove("3"))}},
		"one without {n}":     {want: goesOn, steps: []Change{poll, publish(`{"paid": 1}`), do(remove("3"))}},
		"heartbeat under TLS": {want: goesOn, steps: []Change{encrypted, publish("beat 1"), encrypted}},
		"the ordered product": {want: goesOn, steps: []Change{publish("Blue mug"), handler}},
	} {
		g := newGuard(t, shop(t))
		if c.unreadable {
			g = newGuard(t)
		}
		g.Disposable = c.disposable
		for i, step := range c.steps {
			if _, err := g.Check(t.Context(), step); (err != nil) != (c.want && i == len(c.steps)-1) {
				t.Errorf("%s, step %d: error %v", name, i+1, err)
			}
		}
	}
}

func TestSeedDoesNotMakeAFileNew(t *testing.T) {
	g, path := newGuard(t), shop(t).Target
	if err := os.Chtimes(path, time.Time{}, g.Began.Add(time.Second)); err != nil || !g.isOld(path) {
		t.Errorf("the file passes for new; error %v", err)
	}
}

func TestOlderFilesAreLearnedBeforeTheirEnd(t *testing.T) {
	g, path := newGuard(t), filepath.Join(t.TempDir(), "spool")
	if err := os.WriteFile(path, []byte(`{"paid": "real-f"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	early(t, g, Change{Moment: moment.Moment{Verb: "rename", From: path, Target: path + ".done"}})
	early(t, g, Change{Moment: moment.Moment{Verb: "write", Target: shop(t).Target, Provisional: true}})
	if got := g.Older.Hide("real-f and ann-a"); strings.Contains(got, "real-f") || strings.Contains(got, "ann-a") {
		t.Errorf("a report would show %q", got)
	}
}
