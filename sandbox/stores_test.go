//go:build linux

package sandbox

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/database"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// original starts one of the user's servers, and returns its URL with the password.
func original(t testing.TB, kind scenario.ProbeKind) string {
	t.Helper()
	password := ":" + url.QueryEscape(databasetest.Password) + "@"
	switch kind {
	case scenario.ProbePostgres:
		return databasetest.Open(t, "postgres").Address
	case scenario.ProbeMySQL:
		return strings.Replace(databasetest.MariaDB(t), "@", password, 1)
	case scenario.ProbeRedis:
		return strings.Replace(databasetest.Redis(t), "//", "//"+password, 1)
	}
	return databasetest.Mongo(t)
}

// execute runs statements, commands of Redis, or commands of MongoDB as JSON.
func execute(ctx context.Context, t testing.TB, address string, statements ...string) {
	t.Helper()
	u, _ := database.ParseURL(address)
	p := scenario.Probe{Kind: u.Kind, Target: address}
	switch u.Kind {
	case scenario.ProbeMongo:
		db, err := connect.Mongo(ctx, p)
		must(t, err)
		for _, text := range statements {
			var command bson.D
			must(t, bson.UnmarshalExtJSON([]byte(text), false, &command))
			must(t, db.RunCommand(ctx, command).Err())
		}
		must(t, db.Client().Disconnect(ctx))
	case scenario.ProbePostgres, scenario.ProbeMySQL: // a statement for a large table may outlast the timeout of a seed
		open := connect.Postgres
		if u.Kind == scenario.ProbeMySQL {
			open = connect.MySQL
		}
		for _, text := range statements {
			db, err := open(ctx, p, false)
			must(t, err)
			_, err = db.ExecContext(ctx, text)
			must(t, errors.Join(err, db.Close()))
		}
	default:
		for _, text := range statements {
			must(t, probe.Write(ctx, address+": "+text))
		}
	}
}

func (w world) execute(address string, statements ...string) {
	w.t.Helper()
	ctx, leave := w.Context(w.t.Context())
	defer leave()
	execute(ctx, w.t, address, statements...)
}

// script fills a store, and then changes stock, adds to paid and empties carts. No request names all three.
type script struct {
	fill, change []string
	stock        string
}

func scriptFor(kind scenario.ProbeKind) script {
	s := script{
		fill: []string{`CREATE TABLE stock (id int PRIMARY KEY, n int); CREATE TABLE paid (id int); CREATE TABLE carts (id int); CREATE TABLE idle (id int);
			INSERT INTO stock VALUES (1, 5), (2, 7); INSERT INTO carts VALUES (1); INSERT INTO idle VALUES (1); INSERT INTO paid VALUES (1)`},
		change: []string{"INSERT INTO paid VALUES (1)", "TRUNCATE carts"}, stock: "SELECT n FROM stock",
	}
	switch kind {
	case scenario.ProbePostgres:
		s.fill = append(s.fill, "CREATE RULE sell AS ON INSERT TO paid DO ALSO UPDATE stock SET n = n - 1 WHERE id = 1")
	case scenario.ProbeMySQL:
		s.fill = append(s.fill, "CREATE TRIGGER sell AFTER INSERT ON paid FOR EACH ROW UPDATE stock SET n = n - 1 WHERE id = 1")
	case scenario.ProbeRedis:
		s = script{
			[]string{"RPUSH stock 5 7", "RPUSH paid 1", "SET carts 1", "SET idle 1"},
			[]string{`EVAL "return redis.call('LSET', 'sto' .. 'ck', 0, 4)" 0`, "RPUSH paid 1", "DEL carts"}, "LRANGE stock 0 -1",
		}
	case scenario.ProbeMongo:
		s = script{
			[]string{`{"insert": "stock", "documents": [{"_id": 1, "n": 5}, {"_id": 2, "n": 7}]}`, `{"insert": "carts", "documents": [{}]}`,
				`{"createIndexes": "idle", "indexes": [{"key": {"n": 1}, "name": "n", "unique": true}]}`},
			[]string{`{"aggregate": "carts", "cursor": {}, "pipeline": [{"$replaceWith": {"_id": 1, "n": 4}}, {"$merge": "stock"}]}`,
				`{"insert": "paid", "documents": [{}]}`, `{"drop": "carts"}`}, `stock.find({}, {"n": 1, "_id": 0})`,
		}
	}
	return s
}

func TestCopyAndRestore(t *testing.T) {
	for _, kind := range database.Kinds() {
		t.Run(string(kind), func(t *testing.T) {
			address, s := original(t, kind), scriptFor(kind)
			execute(t.Context(), t, address, s.fill...)
			stock := address + ": " + s.stock
			w := openWorld(t, configOf(scenario.Test{Probe: stock}))
			w.expectNote(fmt.Sprintf("%-9s a copy of", kind))
			saved := w.save()
			w.expectChanges()
			w.execute(address, s.change...)
			w.expectChanges("carts -1 +0", "paid -0 +1", "stock -1 +1")

			other := w.another(saved)
			other.expect(stock, "5 7")
			w.expect(stock, "4 7")
			must(t, w.Restore(t.Context(), saved))
			other.execute(address, s.change...)
			other.expectChanges("carts -1 +0", "paid -0 +1", "stock -1 +1")
			w.expect(stock, "5 7")
			w.expectChanges()
			if got, err := read(t.Context(), stock); err != nil || got != "5 7" {
				t.Errorf("the original has %q; %v", got, err)
			}
		})
	}
}

func TestChangesListTheIDsOfConnections(t *testing.T) {
	for kind, query := range map[scenario.ProbeKind]string{scenario.ProbePostgres: "SELECT pg_backend_pid()", scenario.ProbeMySQL: "SELECT connection_id()"} {
		t.Run(string(kind), func(t *testing.T) {
			own := original(t, kind) + ": " + query
			w := openWorld(t, configOf(scenario.Test{Probe: own}))
			w.save()
			_, err := w.AdvanceSequences(t.Context(), func() int64 { return 1 })
			must(t, err)
			text, err := w.try(own)
			must(t, err)
			id, _ := strconv.Atoi(text)
			if sessions := w.expectChanges().Sessions; id < 50 || !slices.Contains(sessions, id) {
				t.Errorf("the connection has the ID %q, and the sandbox lists %v", text, sessions)
			}
		})
	}
}

func TestHeldRowsCannotBeClaimed(t *testing.T) {
	for _, kind := range []scenario.ProbeKind{scenario.ProbePostgres, scenario.ProbeMySQL} {
		t.Run(string(kind), func(t *testing.T) {
			address := original(t, kind)
			execute(t.Context(), t, address, "CREATE TABLE jobs (id int PRIMARY KEY)")
			w := openWorld(t, configOf(scenario.Test{Probe: address + ": SELECT id FROM jobs"}))
			w.save()
			w.execute(address, "INSERT INTO jobs VALUES (7)")
			c := w.expectChanges("jobs -0 +1").Changes[0]
			hold := func(during func() error) error {
				return w.HoldRows(t.Context(), c.After.Store, c.Database, []string{c.After.Name}, during)
			}
			must(t, hold(func() error {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				if w.HoldRows(ctx, c.After.Store, c.Database, []string{c.After.Name}, func() error { return nil }) == nil {
					t.Error("another transaction has got the held row")
				}
				return nil
			}))
			must(t, hold(func() error { return nil }))
		})
	}
}

func TestEmptyServer(t *testing.T) {
	// Nothing but its first bytes tells which server a client wants, and each client insists on TLS.
	for kind, client := range map[scenario.ProbeKind]string{
		scenario.ProbePostgres: `psql "host=db.invalid port=$0 user=app dbname=shop password=any sslmode=verify-full sslrootcert=${broker.ca}" -Atc 'SELECT current_database()'`,
		scenario.ProbeMySQL:    `mariadb --no-defaults --ssl-verify-server-cert --ssl-ca=${broker.ca} -h db.invalid -P $0 -uapp -pany -Ne 'SELECT DATABASE()' shop`,
		scenario.ProbeRedis:    `redis-cli --tls --cacert ${broker.ca} -h db.invalid -p $0 --user app --pass any ECHO shop`,
	} {
		t.Run(string(kind), func(t *testing.T) {
			t.Chdir(t.TempDir())
			w := openWorld(t, configOf(scenario.Test{Setup: strings.ReplaceAll(client, "$0", "7001") + " >answer"}))
			w.expect("file: answer", "shop")
			w.expectNote("empty; db.invalid:7001 is not on this machine")
		})
	}
}

// Debezium checks this attribute, although a superuser does not need it.
func TestEmptyPostgresLetsItsUserReplicate(t *testing.T) {
	const query = "SELECT rolreplication FROM pg_roles WHERE rolname = current_user"
	openWorld(t, configOf(scenario.Test{})).expect("exec: psql -Atq postgres://cdc@db.invalid/shop -c '"+query+"'", "t")
}

func TestEmptyMongoHasTransactions(t *testing.T) {
	if database.Installed(t.Context(), scenario.ProbeMongo) == nil {
		t.Skip("mongod is not installed; run scripts/install-brokers.sh")
	}
	address := "mongodb://app:made-up@" + freeAddress(t) + "/shop?replicaSet=theirs"
	w := openWorld(t, configOf(scenario.Test{Probe: address + ": paid.find()"}))
	w.execute(address, `{"insert": "paid", "documents": [{"n": 1}]}`)
	saved := w.save()
	ctx, leave := w.Context(t.Context())
	defer leave()
	db, err := connect.Mongo(ctx, scenario.Probe{Target: address})
	must(t, err)
	session, err := db.Client().StartSession()
	must(t, err)
	_, err = session.WithTransaction(ctx, func(ctx context.Context) (any, error) {
		return nil, db.Collection("paid").FindOneAndUpdate(ctx, bson.M{}, bson.M{"$inc": bson.M{"n": 1}}).Err()
	})
	session.EndSession(ctx)
	must(t, errors.Join(err, db.Client().Disconnect(ctx)))
	w.expectChanges("paid -1 +1")
	w.another(saved).expect(address+`: paid.find({}, {"n": 1, "_id": 0})`, "1")
}

func TestPrivatePostgres(t *testing.T) {
	address := original(t, scenario.ProbePostgres)
	u, _ := database.ParseURL(address)
	outside, connections := bystander(t, "tcp", "127.0.0.1:0")
	execute(t.Context(), t, address, `CREATE USER "a b"`, `CREATE DATABASE "my shop" OWNER "a b"`, `ALTER DATABASE "my shop" SET search_path = "My App", public`,
		"CREATE EXTENSION dblink")
	w := openWorld(t, configOf(scenario.Test{Probe: address + ": SELECT 1", Copies: []string{address}}))

	leak := filepath.Join(os.TempDir(), "mqlab-leak-"+u.Port())
	for statement, refusal := range map[string]string{
		"SELECT dblink_connect('postgres://" + outside + "')": "could not establish", "COPY (SELECT 1) TO '" + leak + "'": "Read-only",
	} {
		if _, err := w.try(address + ": " + statement); err == nil || !strings.Contains(err.Error(), refusal) || connections.Load() > 0 {
			t.Errorf("%s: got %v and %d connections", statement, err, connections.Load())
		}
	}

	w.Clock().Skip(time.Hour)
	saved := w.save()
	w.Clock().Skip(time.Hour)
	hours := fmt.Sprintf("%s: SELECT round((extract(epoch FROM now()) - %d) / 3600)", address, time.Now().Unix())
	w.expect(hours, "2")
	w.expect(address+": SELECT current_setting('wal_sender_timeout')", "0") // each skip would cut off the reader of a slot
	w.expect("exec: psql -Atq -h 127.0.0.1 -p "+u.Port()+` -U 'a b' 'my shop' -c 'SHOW search_path' -c 'SHOW is_superuser'`, `"My App", public off`)
	if _, err := w.Changes(t.Context()); !errors.Is(err, ErrOutdated) {
		t.Errorf("after the first use of a database: got %v", err)
	}
	must(t, w.Restore(t.Context(), saved))
	w.expect(hours, "1")
	w.save()
	w.expectChanges()

	t.Chdir(t.TempDir())
	authority, err := wire.NewAuthority()
	must(t, err)
	must(t, os.WriteFile("ca.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: authority.Root().Raw}), 0o600))
	pinned := openWorld(t, configOf(scenario.Test{}))
	_, _ = pinned.try("exec: psql 'host=db.invalid sslmode=verify-ca sslrootcert=ca.pem'")
	select {
	case <-pinned.ctx.Done():
	case <-time.After(pinned.Patience):
	}
	if err := pinned.Check(t.Context()); err == nil || !strings.Contains(err.Error(), "${broker.ca}") {
		t.Errorf("with a pinned CA: got %v", err)
	}
}

func TestRefusedCopies(t *testing.T) {
	address := original(t, scenario.ProbeRedis)
	u, _ := database.ParseURL(address)
	execute(t.Context(), t, address, "SET name theirs")
	for client, want := range map[string]string{"redis://" + u.Host: "add --login", address: "too large for a copy"} {
		w := openWorld(t, configOf(scenario.Test{}))
		w.network.Logins.Largest = 1000
		_, failed := w.try(client + ": GET name")
		if err := w.Check(t.Context()); failed == nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}

	w := openWorld(t, configOf(scenario.Test{Copies: []string{address}}))
	w.expect("redis://cache.invalid: GET name", "theirs")
	get := "redis-cli -u redis://" + w.Fence.Way("cache.invalid:6379") + " GET name || true"
	if got := shell(t, get); got != "theirs\n" {
		t.Errorf("the user gets %q", got)
	}
	if os.Geteuid() == 0 && strings.Contains(shell(t, "setpriv --reuid 65534 "+get), "theirs") {
		t.Error("another user can read the copy")
	}
}

// BenchmarkStores measures each step once per round. A single table changes between two restores.
func BenchmarkStores(b *testing.B) {
	for _, kind := range database.Kinds() {
		for _, size := range [][2]int{{3, 10}, {100, 3000}} {
			b.Run(fmt.Sprintf("%s/%dx%d", kind, size[0], size[1]), func(b *testing.B) {
				address := original(b, kind)
				fill, change := bulkScript(kind, size[0], size[1])
				execute(b.Context(), b, address, fill...)
				times := map[string][]float64{}
				timed := func(step string, f func()) {
					began := time.Now()
					f()
					times[step] = append(times[step], time.Since(began).Seconds())
				}
				var w world
				var saved *Snapshot
				timed("copy", func() { w = openWorld(b, configOf(scenario.Test{Probe: address + ": " + scriptFor(kind).stock})) })
				timed("save", func() { saved = w.save() })
				for b.Loop() {
					w.execute(address, change)
					timed("changes", func() {
						if d, err := w.Changes(b.Context()); err != nil || len(d.Changes) != 1 {
							b.Fatalf("got %+v and %v", d, err)
						}
					})
					timed("restore", func() { must(b, w.Restore(b.Context(), saved)) })
				}
				for step, all := range times {
					slices.Sort(all)
					b.ReportMetric(all[len(all)/2], "s/"+step)
				}
			})
		}
	}
}

func bulkScript(kind scenario.ProbeKind, tables, rows int) (fill []string, change string) {
	const create = "CREATE TABLE t%d (id int PRIMARY KEY, n int, note text); INSERT INTO t%[1]d SELECT seq, 0, md5(concat(seq)) FROM "
	form, change := create+"generate_series(1, %d) seq", "UPDATE t0 SET n = 1 WHERE id = 1"
	switch kind {
	case scenario.ProbeMySQL:
		form = create + "seq_1_to_%d"
	case scenario.ProbeRedis:
		form, change = `EVAL "for i = 1, %[2]d do redis.call('HSET', 't%[1]d:' .. i, 'n', 0, 'note', redis.sha1hex(i)) end return 0" 0`, "HSET t0:1 n 1"
	case scenario.ProbeMongo:
		form = `{"aggregate": 1, "cursor": {}, "pipeline": [{"$documents": {"$map": {"input": {"$range": [0, %[2]d]},
			"in": {"_id": "$$this", "n": 0, "note": "as long as the digest in the other stores"}}}}, {"$out": "t%[1]d"}]}`
		change = `{"update": "t0", "updates": [{"q": {"_id": 1}, "u": {"n": 1}}]}`
	}
	for i := range tables {
		fill = append(fill, fmt.Sprintf(form, i, rows))
	}
	return fill, change
}

func TestFirstBytesDecide(t *testing.T) {
	// The client stays silent for some milliseconds, or until the server hangs up.
	const client = `exec: /usr/bin/python3 -c 'import select, socket; s = socket.create_connection(("db.invalid", 7001)); p = select.poll(); ` +
		`p.register(s, select.POLLRDHUP); p.poll(%d); s.send(b"*1\r\n$4\r\nPING\r\n"); print(s.recv(5))'`
	w := openWorld(t, configOf(scenario.Test{}))
	_, _ = w.try(fmt.Sprintf(client, -1)) // ignores the greeting
	if got := w.network.Setbacks(); got != 1 {
		t.Errorf("got %d setbacks", got)
	}
	if w.expect(fmt.Sprintf(client, 1000), "b'+PONG'"); len(w.Refused()) > 0 {
		t.Errorf("refused %q", w.Refused())
	}
	openWorld(t, configOf(scenario.Test{Env: []string{"OLD_URL=mongodb://db.invalid:7001/shop"}})).expect(fmt.Sprintf(client, 0), "b'+PONG'")
}

func TestSkippedTimeEndsACopiedLockButNoCachedValue(t *testing.T) {
	address := original(t, scenario.ProbeRedis)
	execute(t.Context(), t, address, "SET rate 2 EX 600", "SET lock 1 EX 50")
	w := openWorld(t, configOf(scenario.Test{Probe: address + ": KEYS *"}))
	w.Clock().Skip(time.Hour)
	w.expect(address+": KEYS *", "rate")
}

func TestCopyOfAnotherDatabaseIsRefused(t *testing.T) {
	u, _ := database.ParseURL(original(t, scenario.ProbePostgres))
	execute(t.Context(), t, u.String(), "CREATE DATABASE customers", "CREATE DATABASE anonymized")
	used, named := *u.URL, *u.URL
	used.Path, named.Path = "/customers", "/anonymized"
	s, err := Open(t.Context(), configOf(scenario.Test{Probe: used.String() + ": SELECT 1", Copies: []string{named.String()}}))
	if err == nil {
		must(t, s.Close())
	}
	if !strings.Contains(fmt.Sprint(err), "names the database anonymized, but the program uses customers") {
		t.Errorf("got %v", err)
	}
}

func TestAnIdleConnectionToMySQLSurvivesManySkips(t *testing.T) {
	p := scenario.Probe{Kind: scenario.ProbeMySQL, Target: original(t, scenario.ProbeMySQL)}
	w := openWorld(t, configOf(scenario.Test{Probe: p.Target + ": SELECT 1"}))
	ctx, leave := w.Context(t.Context())
	defer leave()
	db, err := connect.MySQL(ctx, p, true)
	must(t, err)
	defer func() { must(t, db.Close()) }()
	idle, err := db.Conn(ctx)
	must(t, err)
	for range 100 {
		w.Clock().Skip(time.Second)
	}
	must(t, errors.Join(idle.PingContext(ctx), idle.Close()))
}

func TestACopyOfPostgresBehavesLikeItsOriginal(t *testing.T) {
	u, _ := database.ParseURL(original(t, scenario.ProbePostgres))
	execute(t.Context(), t, u.String(), "CREATE ROLE boss", "CREATE ROLE clerk", "GRANT boss TO clerk WITH ADMIN OPTION",
		"CREATE DATABASE sorted TEMPLATE template0 ENCODING UTF8 LOCALE 'C' LOCALE_PROVIDER icu ICU_LOCALE 'de'")
	// ALTER SYSTEM cannot run in the transaction of a seed.
	shell(t, "psql -q '"+u.String()+"' -c \"ALTER SYSTEM SET array_nulls = off\" -c 'SELECT pg_reload_conf()'")
	u.Path = "/sorted"
	w := openWorld(t, configOf(scenario.Test{Probe: u.String() + ": SELECT 1", Copies: []string{u.String()}}))
	w.expect(u.String()+": SELECT concat_ws(' ', lower('Ä'), pg_has_role('clerk', 'boss', 'MEMBER WITH ADMIN OPTION'), current_setting('array_nulls'))", "ä t off")
}

func TestACopyOfPostgresHasTheSettingsOfItsApplication(t *testing.T) {
	owner, _ := database.ParseURL(original(t, scenario.ProbePostgres))
	// ALTER SYSTEM takes such a name only from a session that knows it.
	shell(t, "psql -q '"+owner.String()+`' -c "SET app.region = 'us'" -c "ALTER SYSTEM SET app.region = 'eu'" -c 'SELECT pg_reload_conf()'`)
	execute(t.Context(), t, owner.String(), "CREATE USER clerk PASSWORD 'made-up'", "CREATE FUNCTION region() RETURNS text AS $$ SELECT current_setting('app.region') $$ LANGUAGE sql")
	clerk := *owner.URL
	clerk.User = url.UserPassword("clerk", "made-up")
	for _, address := range []string{clerk.String(), owner.String()} {
		w := openWorld(t, configOf(scenario.Test{Probe: address + ": SELECT 1", Copies: []string{address}}))
		w.expect(address+": SELECT current_setting('app.region')", "eu")
		execute(t.Context(), t, owner.String(), "DROP FUNCTION IF EXISTS region") // a superuser needs no such hint
	}
}

func TestACopyOfMySQLBehavesLikeItsOriginal(t *testing.T) {
	address := databasetest.MariaDBWith(t, "--default-time-zone=+08:00", "--div-precision-increment=2",
		"--lower-case-table-names=1", "--innodb-rollback-on-timeout", "--event-scheduler=ON")
	address = strings.Replace(address, "@", ":"+url.QueryEscape(databasetest.Password)+"@", 1)
	w := openWorld(t, configOf(scenario.Test{Probe: address + ": SELECT 1"}))
	const settings = ": SELECT concat_ws(' ', @@global.time_zone, 1 / 3, @@lower_case_table_names, @@innodb_rollback_on_timeout, @@event_scheduler)"
	w.expect(address+settings, "+08:00 0.33 1 ON ON")
	w.another(w.save()).expect(address+settings, "+08:00 0.33 1 ON ON")
}
