//go:build linux && (amd64 || arm64)

package sandbox

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/scenario"
)

// await is expect for a probe that may first return "nothing".
func (w world) await(text, want string) {
	w.t.Helper()
	got, err := w.try(text)
	for end := time.Now().Add(10 * time.Second); got == "nothing" && got != want && time.Now().Before(end); {
		got, err = w.try(text)
	}
	if got != want {
		w.t.Fatalf("%s returns %q, %v; want %q", text, got, err, want)
	}
}

func (w world) skip(d time.Duration) {
	w.t.Helper()
	w.Clock().Advance(d, d)
	must(w.t, w.Clock().Err())
}

// failureOf returns the first error of a sandbox until its set-up is over.
func failureOf(t *testing.T, test scenario.Test) string {
	t.Helper()
	short.Skip(t)
	s, err := Open(t.Context(), configOf(test))
	if err == nil {
		err = errors.Join(s.SetUp(t.Context()), s.Close())
	}
	return fmt.Sprint(err)
}

func TestRedisExpiresKeys(t *testing.T) {
	t.Parallel()
	w := openWorld(t, configOf(scenario.Test{Servers: []string{"redis"}, Setup: "redis-cli SET lease 1 EX 3600"}))
	w.write("redis://redis.invalid: SET kept 1")
	w.skip(59 * time.Minute)
	w.await("redis://localhost: KEYS *", "kept lease")
	w.skip(time.Minute)
	w.await("exec: redis-cli KEYS '*'", "kept")
}

func TestPostgresKnowsTheUsualNames(t *testing.T) {
	t.Parallel()
	const address = "postgres://shop@db.invalid/orders"
	w := openWorld(t, configOf(scenario.Test{Servers: []string{"postgres"}, Env: []string{"DATABASE_URL=postgres://shop:secret@db.invalid/orders"},
		Setup: `psql "$DATABASE_URL" -c 'CREATE TABLE leases AS SELECT now() AS taken'`}))
	w.skip(time.Hour)
	const query = "SELECT (extract(epoch FROM now() - taken) / 600)::int FROM leases"
	w.await(address+": "+query, "6")
	w.await("postgres:///orders?host=/run/postgresql&user=postgres: "+query, "6")
	w.await("exec: psql -h /run/postgresql -Atc 'SELECT 1'", "1")
}

func TestNATSRedelivers(t *testing.T) {
	t.Parallel()
	w := openWorld(t, configOf(scenario.Test{Servers: []string{"nats"}}))
	const next = "exec: python3 testdata/jetstream.py"
	w.await(next+" first", "order-1")
	w.skip(59 * time.Minute)
	w.await(next, "nothing")
	w.skip(time.Minute)
	w.await(next, "order-1")
}

func TestSQSRedelivers(t *testing.T) {
	cache, _ := os.UserCacheDir()
	t.Setenv("PATH", os.Getenv("PATH")+":"+filepath.Join(cache, "mqlab", "moto", "bin")) // see scripts/install-brokers.sh
	t.Setenv("AWS_ENDPOINT_URL", "")
	const call = `curl -sf --noproxy '*' "$AWS_ENDPOINT_URL" -H 'Content-Type: application/x-amz-json-1.0' ` +
		`-H 'Authorization: AWS4-HMAC-SHA256 Credential=dummy/20260101/us-east-1/sqs/aws4_request' -H X-Amz-Target:AmazonSQS.`
	const queue = `"QueueUrl": "http://localhost:9324/123456789012/jobs"`
	w := openWorld(t, configOf(scenario.Test{Servers: []string{"sqs"}, Setup: call + `CreateQueue -d '{"QueueName": "jobs"}' && ` +
		call + `SendMessage -d '{` + queue + `, "MessageBody": "order-1"}'`}))
	const next = "exec: " + call + `ReceiveMessage -d '{` + queue + `, "VisibilityTimeout": 3600}' | grep -o order-1 || echo nothing`
	w.await(next, "order-1")
	w.skip(59 * time.Minute)
	w.await(next, "nothing")
	w.skip(time.Minute)
	w.await("exec: AWS_ENDPOINT_URL=http://localhost:4566; "+next[len("exec:"):], "order-1")
}

func TestTakenPort(t *testing.T) {
	t.Parallel()
	users, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = users.Close() })
	port := users.Addr().(*net.TCPAddr).Port
	test := scenario.Test{Servers: []string{fmt.Sprintf("%d: echo ours >name; exec python3 -m http.server -b 127.0.0.1 {port}", port)}}
	w := openWorld(t, configOf(test))
	w.await(fmt.Sprintf("http://localhost:%d/name", port), "ours")
}

func TestSettings(t *testing.T) {
	t.Parallel()
	w := openWorld(t, configOf(scenario.Test{Servers: []string{"postgres wal_level=logical", "redis databases=3"}}))
	w.await("postgres://postgres@localhost/postgres: SHOW wal_level", "logical")
	w.await("exec: redis-cli CONFIG GET databases | tail -1", "3")
}

func TestRedisAcceptsAnyLogin(t *testing.T) {
	t.Parallel()
	w := openWorld(t, configOf(scenario.Test{Servers: []string{"redis"}}))
	w.await("exec: redis-cli AUTH pw; redis-cli AUTH app pw; redis-cli HELLO 2 AUTH app pw SETNAME x | head -1", "OK OK server")
}

func TestLogicalReplication(t *testing.T) {
	t.Parallel()
	w := openWorld(t, configOf(scenario.Test{Servers: []string{"postgres wal_level=logical"},
		Setup: `pg_recvlogical -d postgres -S relay --create-slot && psql -d postgres -c "CREATE TABLE outbox AS SELECT 'order-1' AS id"`}))
	w.skip(time.Hour)
	const end = `$(psql -d postgres -Atc 'SELECT pg_current_wal_lsn()')`
	w.await("exec: pg_recvlogical -d postgres -S relay --start -n -E "+end+" -f - | grep -o order-1", "order-1")
}

func TestAServerThatClosesItsPortIsQuoted(t *testing.T) {
	t.Parallel()
	const server = `9201: python3 -c 'import socket; s = socket.create_server(("127.0.0.1", {port}))
while not s.accept()[0].recv(1): pass'; echo giving up; sleep 600`
	w := openWorld(t, configOf(scenario.Test{Servers: []string{server}}))
	_, _ = w.try("http://localhost:9201/") // the request ends the server
	for end := time.Now().Add(time.Minute); !strings.Contains(fmt.Sprint(w.Check(t.Context())), "giving up"); {
		if time.Now().After(end) {
			t.Fatalf("the check returns %v", w.Check(t.Context()))
		}
	}
}

// The process has lost mqlab's mark, like a server that rewrites its title.
func TestCloseEndsWhatTheSetUpLeftBehind(t *testing.T) {
	t.Parallel()
	mark := fmt.Sprint("LEFT_BEHIND=", os.Getpid())
	if got := failureOf(t, scenario.Test{Setup: "exec >/dev/null 2>&1; env -i " + mark + " sleep 600 &"}); got != "<nil>" {
		t.Fatal(got)
	}
	if pids := process.Marked(mark); pids != nil {
		t.Errorf("the processes %v are left", pids)
	}
}

func TestErrorOfASetUp(t *testing.T) {
	t.Parallel()
	for command, want := range map[string]string{
		`true "$SHOP_URL"`:                         "SHOP_URL: is not set",
		`true --url=${SHOP_DSN}`:                   "SHOP_DSN: is not set",
		`SHOP_URL=a; true "$SHOP_URL" $SHOP_FLAGS`: "<nil>",
		`[ -z "$SHOP_URL" ]`:                       "<nil>",
		`printf 'Error: no such table\n    at onError (a.js:1) {\n  errno: 1\n}\n'; false`: "exit status 1: Error: no such table ... }",
	} {
		if got := failureOf(t, scenario.Test{Setup: command}); !strings.Contains(got, want) {
			t.Errorf("%s: the error is %s, want %s", command, got, want)
		}
	}
}

func TestMissingServerNamesItsPackage(t *testing.T) {
	t.Setenv("PATH", "/usr/bin:/bin")
	if got := failureOf(t, scenario.Test{Servers: []string{"sqs"}}); !strings.Contains(got, "pipx install") {
		t.Errorf("the error is %s", got)
	}
}
