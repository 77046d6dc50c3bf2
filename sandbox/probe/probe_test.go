package probe

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

func TestProbePostgres(t *testing.T) {
	at := databasetest.Open(t, scenario.Postgres).Address
	ask := at + ": SELECT order_id, paid FROM orders ORDER BY order_id"
	if _, err := read(t, ask); !errors.Is(err, ErrNothingYet) {
		t.Errorf("missing table: %v", err)
	}
	for _, what := range []string{"CREATE TABLE orders (order_id text, paid boolean)", "INSERT INTO orders VALUES ('order-7', true), ('order-8', false)"} {
		if err := Write(t.Context(), at+": "+what); err != nil {
			t.Fatal(err)
		}
	}
	rows, err := read(t, strings.Replace(ask, ", paid", "", 1))
	if want := []string{"order-7", "order-8"}; err != nil || !slices.Equal(rows, want) {
		t.Errorf("found %q, %v; want %q", rows, err, want)
	}
	rows, err = read(t, at+": SELECT 'ann', sum(100) / 100.0 AS times FROM orders")
	if want := []string{"ann", "ann"}; err != nil || !slices.Equal(rows, want) {
		t.Errorf("probe with a times column: got %q, %v; want %q", rows, err, want)
	}
	if _, err := read(t, at+": SELECT 'ann', 'often' AS times"); err == nil || !strings.Contains(err.Error(), "not a valid value for times") {
		t.Errorf("non-numeric times column: %v", err)
	}
	if _, err := read(t, at+": DELETE FROM orders RETURNING order_id"); err == nil || !strings.Contains(err.Error(), "read-only") {
		t.Errorf("a probe that deletes: %v", err)
	}
	for _, column := range []string{`'{"id": 123456789}'::jsonb`, `'123456789'::json`, `'<id>123456789</id>'::xml`, `'order-123456789'::bytea`, `123456789::float8`} {
		if rows, err := read(t, at+": SELECT "+column); err != nil || !strings.Contains(rows[0], "123456789") {
			t.Errorf("%s: %q, %v", column, rows, err)
		}
	}
	// PgBouncer refuses most settings in a start-up message.
	if rows, err := read(t, at+": SELECT name FROM pg_settings WHERE source = 'client'"); err != nil || rows != nil {
		t.Errorf("start-up settings: %q, %v", rows, err)
	}
	if _, err := read(t, at+": SELECT nonsense FROM orders"); err == nil || errors.Is(err, ErrNothingYet) {
		t.Errorf("invalid query: %v", err)
	}
}

func TestKeptConnection(t *testing.T) {
	at := databasetest.Open(t, scenario.Postgres).Address
	ctx, release := connect.Keep(t.Context())
	defer release()
	ask := func(query string) string {
		t.Helper()
		rows, err := Read(ctx, scenario.Probe{Kind: scenario.ProbePostgres, Target: at, Query: query})
		if err != nil {
			t.Fatal(err)
		}
		return strings.Join(rows, " ")
	}
	seed(t, at, "CREATE TABLE orders (id text)")
	first := ask("SELECT pg_backend_pid()")
	seed(t, at, "INSERT INTO orders VALUES ('order-7')")
	if got := ask("SELECT id || ' ' || pg_backend_pid() FROM orders"); got != "order-7 "+first {
		t.Errorf("the second look shows %q, want the new row on the connection %s", got, first)
	}
	seed(t, at, "SELECT pg_terminate_backend("+first+", 20000)")
	if ask("SELECT pg_backend_pid()") == first {
		t.Error("the broken connection is still in use")
	}
}

func TestBlobInAFileWithURLCharacters(t *testing.T) {
	file := t.TempDir() + "/c# 100%25?.db"
	if err := Write(t.Context(), file+": CREATE TABLE orders AS SELECT CAST('order-7' AS BLOB) AS body"); err != nil {
		t.Fatal(err)
	}
	if rows, err := read(t, file+": SELECT body FROM orders"); err != nil || !slices.Equal(rows, []string{"order-7"}) {
		t.Errorf("found %q, %v", rows, err)
	}
}

func read(t *testing.T, text string) ([]string, error) {
	t.Helper()
	p, err := scenario.ParseProbe(text)
	if err != nil {
		t.Fatal(err)
	}
	return Read(t.Context(), p)
}

func TestEveryKindHasAReader(t *testing.T) {
	for _, kind := range []scenario.ProbeKind{
		scenario.ProbeHTTP, scenario.ProbeCommand, scenario.ProbeFile, scenario.ProbeDir,
		scenario.ProbePostgres, scenario.ProbeMySQL, scenario.ProbeRedis, scenario.ProbeMongo, scenario.ProbeSQLite,
	} {
		if accessTo(kind).read == nil {
			t.Errorf("the kind %s has no reader", kind)
		}
	}
}

func TestAddresses(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"postgres://a@db/shop: SELECT 1": "db:5432", "postgres:///shop?host=/run/postgresql&port=5433: SELECT 1": "/run/postgresql/.s.PGSQL.5433",
		"redis://cache: GET a": "cache:6379", "mysql://a@db/shop?socket=/tmp/mysql.sock: SELECT 1": "/tmp/mysql.sock",
		"mongodb://a,b:27018/shop: c.find()": "a:27017 b:27018", "https://shop/orders": "shop:443", "exec: psql -p 5432": "",
	} {
		p, err := scenario.ParseProbe(text)
		if got := strings.Join(Addresses(p), " "); err != nil || got != want {
			t.Errorf("%s has the addresses %q, want %q; %v", text, got, want, err)
		}
	}
}
