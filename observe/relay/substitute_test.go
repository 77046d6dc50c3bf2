package relay

import (
	"context"
	"database/sql"
	"errors"
	"net"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/scenario"
)

func need[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// saboteur stands for the tracer. It makes each statement with the word "doomed" fail.
type saboteur struct {
	net.Conn
	relay   *Relay
	decoder operation.Connection
	failure operation.Failure
}

func (s *saboteur) Write(data []byte) (int, error) {
	ops := s.decoder.Write(data)
	doomed := func(o operation.Operation) bool { return strings.Contains(o.Text+strings.Join(o.Args, ""), "doomed") }
	if i := slices.IndexFunc(ops, doomed); i >= 0 {
		if with, possible := s.decoder.Fail(data, ops, i, s.failure); !possible || !s.relay.Substitute(s.RemoteAddr().String(), data, with) {
			return 0, errors.New("there is no substitute")
		}
	}
	return s.Conn.Write(data)
}

func (s *saboteur) Read(data []byte) (int, error) {
	n, err := s.Conn.Read(data)
	s.decoder.Read(data[:n])
	return n, err
}

// connect returns a single connection, so that the driver cannot hide a broken one.
func connect(t *testing.T, address string, prepares bool, f operation.Failure) *sql.Conn {
	t.Helper()
	at := need(url.Parse(address))(t)
	r := New(t.Context(), []string{at.Host})
	t.Cleanup(r.Close)
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, r.Open(at.Host))
		return &saboteur{Conn: conn, relay: r, failure: f}, err
	}
	var db *sql.DB
	if at.Scheme == "mysql" {
		c := mysql.NewConfig()
		c.User, c.Passwd, c.DBName, c.InterpolateParams, c.DialFunc = "app", databasetest.Password, "shop", !prepares, dial
		db = sql.OpenDB(need(mysql.NewConnector(c))(t))
	} else {
		c := need(pgx.ParseConfig(address))(t)
		if c.DialFunc = dial; !prepares {
			c.DefaultQueryExecMode = pgx.QueryExecModeSimpleProtocol
		}
		db = stdlib.OpenDB(*c)
	}
	conn := need(db.Conn(t.Context()))(t)
	t.Cleanup(func() { need(0, errors.Join(conn.Close(), db.Close()))(t) })
	return conn
}

func TestFailureHasTheEffectOfTheRealError(t *testing.T) {
	postgres, maria := databasetest.Open(t, scenario.Postgres).Address, databasetest.MariaDB(t)
	for _, c := range []struct {
		address, parameter string
		failure            operation.Failure
		code               string
		rows               int // after a COMMIT that ignores the error
	}{
		{postgres, "$1", operation.Deadlock, "SQLSTATE 40P01", 0},
		{postgres, "$1", operation.BadData, "SQLSTATE 22P02", 0},
		{maria, "?", operation.Deadlock, "1213 (40001)", 0},
		{maria, "?", operation.BadData, "1406 (22001)", 1},
	} {
		for _, prepares := range []bool{false, true} {
			db := connect(t, c.address, prepares, c.failure)
			for _, statement := range []string{"CREATE TEMPORARY TABLE t (id text)", "BEGIN", "INSERT INTO t VALUES ('first')"} {
				need(db.ExecContext(t.Context(), statement))(t)
			}
			_, err := db.ExecContext(t.Context(), "INSERT INTO t VALUES ("+c.parameter+")", "doomed")
			need(db.ExecContext(t.Context(), "COMMIT"))(t)
			var rows int
			need(0, db.QueryRowContext(t.Context(), "SELECT count(*) FROM t").Scan(&rows))(t)
			if err == nil || !strings.Contains(err.Error(), c.code) || rows != c.rows {
				t.Errorf("prepared %t: got %v and %d rows, want %s and %d", prepares, err, rows, c.code, c.rows)
			}
		}
	}
}

func TestADeadlockStrikesInAPipelineBeforeItsSync(t *testing.T) {
	db := connect(t, databasetest.Open(t, scenario.Postgres).Address, true, operation.Deadlock)
	need(db.ExecContext(t.Context(), "CREATE TEMPORARY TABLE t (id text)"))(t)
	err := db.Raw(func(driver any) error {
		conn, _ := driver.(*stdlib.Conn)
		pipeline := conn.Conn().PgConn().StartPipeline(t.Context())
		for _, id := range []string{"first", "doomed", "last"} {
			pipeline.SendQueryParams("INSERT INTO t VALUES ($1)", [][]byte{[]byte(id)}, nil, nil, nil)
			need(0, pipeline.Flush())(t)
		}
		return errors.Join(pipeline.Sync(), pipeline.Close())
	})
	var rows int
	need(0, db.QueryRowContext(t.Context(), "SELECT count(*) FROM t").Scan(&rows))(t)
	if err == nil || !strings.Contains(err.Error(), "SQLSTATE 40P01") || rows != 0 {
		t.Errorf("got %v and %d rows", err, rows)
	}
}

func TestAbsentServerRefusesConnections(t *testing.T) {
	for network, address := range map[string]string{"tcp": "127.0.0.1:0", "unix": t.TempDir() + "/s"} {
		server := need(new(net.ListenConfig).Listen(t.Context(), network, address))(t)
		name, away := server.Addr().String(), false
		r := New(t.Context(), []string{name})
		r.Away = func(string) bool { return away }
		open := need(new(net.Dialer).DialContext(t.Context(), network, r.Open(name)))(t)
		away = true
		broken := r.Disconnect(name)
		_, ended := open.Read(make([]byte, 1))
		_, err := new(net.Dialer).DialContext(t.Context(), network, r.Open(name))
		if broken != 1 || ended == nil || err == nil || network == "tcp" && !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("%s: %d connections broken, a read gives %v, a new connection %v", network, broken, ended, err)
		}
		need(0, errors.Join(open.Close(), server.Close()))(t)
		r.Close()
	}
}
