//go:build linux && (amd64 || arm64)

package servers

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/probe"
)

// onClock starts a test's servers, and returns a context for probes.
func onClock(t *testing.T, test labs.Test) (*Group, context.Context) {
	t.Helper()
	short.Skip(t)
	g := &Group{Clock: new(tracer.Clock), Fence: new(launch.Fence)}
	t.Cleanup(g.Stop)
	if err := g.Start(t.Context(), &test, time.Minute); err != nil {
		t.Fatal(err)
	}
	return g, probe.Through(t.Context(), g.Fence, g.Clock, g.Env())
}

// expect waits until a probe returns a text. Only the text "nothing" may come before.
func expect(ctx context.Context, t *testing.T, text, want string) {
	t.Helper()
	p, err := labs.ParseProbe(text)
	var rows []string
	for end := time.Now().Add(10 * time.Second); time.Now().Before(end); time.Sleep(pollEvery) {
		if rows, err = probe.Read(ctx, p); strings.TrimSpace(strings.Join(rows, " ")) == want {
			return
		} else if !slices.Contains(rows, "nothing") {
			break
		}
	}
	t.Fatalf("%s returns %q, %v; want %q", text, rows, err, want)
}

func skip(t *testing.T, g *Group, d time.Duration) {
	t.Helper()
	if g.Clock.Skip(d); g.Clock.Err() != nil {
		t.Fatal(g.Clock.Err())
	}
}

func TestRedisExpiresKeys(t *testing.T) {
	t.Parallel()
	g, ctx := onClock(t, labs.Test{Servers: []string{"redis"}, Setup: "redis-cli SET lease 1 EX 3600"})
	if err := probe.Write(ctx, "redis://redis.invalid: SET kept 1"); err != nil {
		t.Fatal(err)
	}
	skip(t, g, 59*time.Minute)
	expect(ctx, t, "redis://localhost: KEYS *", "kept lease")
	skip(t, g, time.Minute)
	expect(ctx, t, "exec: redis-cli KEYS '*'", "kept")
}

func TestPostgresKnowsTheUsualNames(t *testing.T) {
	t.Parallel()
	const address = "postgres://shop@db.invalid/orders"
	g, ctx := onClock(t, labs.Test{Servers: []string{"postgres"}, Env: []string{"DATABASE_URL=postgres://shop:secret@db.invalid/orders"},
		Setup: `psql "$DATABASE_URL" -c 'CREATE TABLE leases AS SELECT now() AS taken'`})
	skip(t, g, time.Hour)
	const query = "SELECT (extract(epoch FROM now() - taken) / 600)::int FROM leases"
	expect(ctx, t, address+": "+query, "6")
	expect(ctx, t, "postgres:///orders?host=/run/postgresql&user=postgres: "+query, "6")
	expect(ctx, t, "exec: psql -h /run/postgresql -Atc 'SELECT 1'", "1")
}

func TestNATSRedelivers(t *testing.T) {
	t.Parallel()
	g, ctx := onClock(t, labs.Test{Servers: []string{"nats"}})
	const next = "exec: python3 testdata/jetstream.py"
	expect(ctx, t, next+" first", "order-1")
	skip(t, g, 59*time.Minute)
	expect(ctx, t, next, "nothing")
	skip(t, g, time.Minute)
	expect(ctx, t, next, "order-1")
}

func TestSQSRedelivers(t *testing.T) {
	cache, _ := os.UserCacheDir()
	t.Setenv("PATH", os.Getenv("PATH")+":"+filepath.Join(cache, "mqlab", "moto", "bin")) // see scripts/install-brokers.sh
	t.Setenv("AWS_ENDPOINT_URL", "")
	const call = `curl -sf --noproxy '*' "$AWS_ENDPOINT_URL" -H 'Content-Type: application/x-amz-json-1.0' ` +
		`-H 'Authorization: AWS4-HMAC-SHA256 Credential=dummy/20260101/us-east-1/sqs/aws4_request' -H X-Amz-Target:AmazonSQS.`
	const queue = `"QueueUrl": "http://localhost:9324/123456789012/jobs"`
	g, ctx := onClock(t, labs.Test{Servers: []string{"sqs"}, Setup: call + `CreateQueue -d '{"QueueName": "jobs"}' && ` +
		call + `SendMessage -d '{` + queue + `, "MessageBody": "order-1"}'`})
	const next = "exec: " + call + `ReceiveMessage -d '{` + queue + `, "VisibilityTimeout": 3600}' | grep -o order-1 || echo nothing`
	expect(ctx, t, next, "order-1")
	skip(t, g, 59*time.Minute)
	expect(ctx, t, next, "nothing")
	skip(t, g, time.Minute)
	expect(ctx, t, "exec: AWS_ENDPOINT_URL=http://localhost:4566; "+next[len("exec:"):], "order-1")
}

func TestTakenPort(t *testing.T) {
	t.Parallel()
	users, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = users.Close() })
	port := users.Addr().(*net.TCPAddr).Port
	test := labs.Test{Servers: []string{fmt.Sprintf("%d: echo ours >%s/name; exec python3 -m http.server -b 127.0.0.1 -d %[2]s {port}", port, t.TempDir())}}
	_, ctx := onClock(t, test)
	expect(ctx, t, fmt.Sprintf("http://localhost:%d/name", port), "ours")
	var unfenced Group
	defer unfenced.Stop()
	if err := unfenced.Start(t.Context(), &test, time.Minute); err == nil || !strings.Contains(err.Error(), "is in use") {
		t.Errorf("without a fence, Start returns %v", err)
	}
}

// The command stands for docker run, which asks a daemon to open the port.
func TestForeignListenerSpoilsTheClock(t *testing.T) {
	t.Parallel()
	pipe := filepath.Join(t.TempDir(), "port")
	daemon := exec.CommandContext(t.Context(), "sh", "-c", `until [ -s $0 ]; do sleep 0.01; done; exec python3 -m http.server -b 127.0.0.1 $(cat $0)`, pipe)
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = daemon.Wait() })
	g, _ := onClock(t, labs.Test{Servers: []string{"6379: echo {port} >" + pipe}})
	if err := g.Clock.Err(); err == nil || !strings.Contains(err.Error(), "runs in real time") {
		t.Errorf("the clock's error is %v", err)
	}
}

func TestKilledTestLeavesNoServer(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	const part = "SERVERS_PART"
	if os.Getenv(part) != "" {
		g, _ := onClock(t, labs.Test{Servers: []string{"6379: exec redis-server --bind 127.0.0.1 --port {port} --save ''"}})
		fmt.Println(g.servers[0].listen)
		<-g.servers[0].Done
	}
	test := exec.CommandContext(t.Context(), "/proc/self/exe", "-test.run=^"+t.Name()+"$")
	test.Env = append(os.Environ(), part+"=1", "TMPDIR="+t.TempDir())
	out, err := test.StdoutPipe()
	if err == nil {
		err = test.Start()
	}
	var port int
	if err == nil {
		_, err = fmt.Fscan(out, &port)
		_, _ = test.Process.Kill(), test.Wait()
	}
	for end := time.Now().Add(time.Minute); err == nil && accepts(t.Context(), port) && time.Now().Before(end); {
		time.Sleep(pollEvery)
	}
	if err != nil || accepts(t.Context(), port) {
		t.Errorf("port %d is still open, or %v", port, err)
	}
}

func TestMissingServerNamesItsPackage(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	var g Group
	defer g.Stop()
	if err := g.Start(t.Context(), &labs.Test{Servers: []string{"redis"}}, time.Minute); err == nil || !strings.Contains(err.Error(), "apt install redis-server") {
		t.Errorf("Start returns %v", err)
	}
}

func TestAccounts(t *testing.T) {
	t.Parallel()
	users, databases := accounts([]string{"A=postgresql+psycopg://ann:p%40ss@db:5432/shop?sslmode=disable", "--db=postgres://bob@localhost: SELECT 1",
		"jdbc:postgresql://db/ledger?user=eve", `export DB_NAME="my-app"`, "POSTGRES_USER=postgres", "PGDATABASE=x'; DROP", "NAME=other"})
	if !slices.Equal(users, []string{"ann", "bob", "eve"}) || !slices.Equal(databases, []string{"bob", "ledger", "my-app", "shop"}) {
		t.Errorf("users %q, databases %q", users, databases)
	}
}

func TestSettings(t *testing.T) {
	t.Parallel()
	_, ctx := onClock(t, labs.Test{Servers: []string{"postgres wal_level=logical", "redis databases=3"}})
	expect(ctx, t, "postgres://postgres@localhost/postgres: SHOW wal_level", "logical")
	expect(ctx, t, "exec: redis-cli CONFIG GET databases", "databases 3")
}

func TestRedisAcceptsAnyLogin(t *testing.T) {
	t.Parallel()
	_, ctx := onClock(t, labs.Test{Servers: []string{"redis"}})
	expect(ctx, t, "exec: redis-cli AUTH pw; redis-cli AUTH app pw; redis-cli HELLO 2 AUTH app pw SETNAME x | head -1", "OK OK server")
}

func TestSetUpMayReferToAccountsBeforeTheirLogin(t *testing.T) {
	t.Parallel()
	_, ctx := onClock(t, labs.Test{Servers: []string{"postgres"}, Env: []string{"DB_USER=shop", "DB_NAME=orders", "TZ=Asia/Tokyo"},
		Setup: `psql -U postgres -c 'GRANT ALL ON DATABASE orders TO shop'`})
	expect(ctx, t, "postgres://shop@localhost/orders: SHOW timezone", "Asia/Tokyo")
}

func TestLogicalReplication(t *testing.T) {
	t.Parallel()
	g, ctx := onClock(t, labs.Test{Servers: []string{"postgres wal_level=logical"},
		Setup: `pg_recvlogical -d postgres -S relay --create-slot && psql -d postgres -c "CREATE TABLE outbox AS SELECT 'order-1' AS id"`})
	skip(t, g, time.Hour)
	const end = `$(psql -d postgres -Atc 'SELECT pg_current_wal_lsn()')`
	expect(ctx, t, "exec: pg_recvlogical -d postgres -S relay --start -n -E "+end+" -f - | grep -o order-1", "order-1")
}

func TestDatabaseKeepsItsPort(t *testing.T) {
	t.Parallel()
	g, _ := onClock(t, labs.Test{Servers: []string{"redis"}})
	for _, second := range []string{"redis databases=3", "6379: redis-server --bind 127.0.0.1 --port {port}"} {
		if err := g.Serve(t.Context(), &labs.Test{Servers: []string{second}}, time.Minute); err == nil || !strings.Contains(err.Error(), "port 6379 is in use") {
			t.Errorf("%s: Serve returns %v", second, err)
		}
	}
}
