package database

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/mqlab/mqlab/internal/dbserver"
)

type postgres struct{ *Server }

func (p postgres) create(ctx context.Context) error {
	return p.run(ctx, dbserver.InitPostgres(p.installation.tool("initdb"), "data", admin)...)
}

// command turns off what only guards against a crash of the machine, and what would touch tables after each skip of the clock.
func (p postgres) command() []string {
	command := dbserver.Postgres(p.installation.Program, "data", "-h", "", "-p", "1", "-k", p.dir, "--full_page_writes=off", "--autovacuum=off")
	return append(command, p.options()...)
}

func (p postgres) ready(ctx context.Context) error {
	if state, _ := os.ReadFile(filepath.Join(p.data(), "postmaster.pid")); !bytes.Contains(state, []byte("\nready")) {
		return errors.New("the server is starting")
	}
	if p.accounts != nil {
		return nil
	}
	// mqlab needs a database of its own, because a copy may replace any other.
	return withSQL(ctx, p.probe("template1"), func(db session) error {
		return db.run(ctx, "ALTER DATABASE postgres RENAME TO "+postgresHome)
	})
}

const postgresHome = "mqlab_sandbox"

// stop never kills the server, which would leave its shared memory behind.
func (postgres) stop(_ context.Context, keep bool) (syscall.Signal, error) {
	if keep {
		return syscall.SIGINT, nil
	}
	return syscall.SIGQUIT, nil
}

func (p postgres) login(database string) *url.URL {
	u := urlAt(p.Kind, p.socket())
	u.User, u.Path = url.User(admin), "/"+cmp.Or(database, postgresHome)
	return u
}

func (p postgres) admit(ctx context.Context, a Account) error {
	return withSQL(ctx, p.probe(""), func(db session) error {
		return db.runResults(ctx, `
			SELECT format('CREATE ROLE %I SUPERUSER LOGIN REPLICATION', name) FROM (SELECT $1::text UNION SELECT 'postgres') wanted(name)
				WHERE name <> '' AND name NOT IN (SELECT rolname FROM pg_roles)
			UNION ALL SELECT format('CREATE DATABASE %I OWNER %I', $2::text, $3::text)
				WHERE $2 <> '' AND $2 NOT IN (SELECT datname FROM pg_database)`, a.User, a.Database, cmp.Or(a.User, admin))
	})
}

func (p postgres) converse(ctx context.Context, c *Client) error {
	message, err := negotiate(ctx, c)
	if err != nil {
		return err
	}
	if m := new(pgproto3.StartupMessage); m.Decode(message[4:]) == nil {
		user := m.Parameters["user"]
		a := Account{User: user, Database: cmp.Or(m.Parameters["database"], user)}
		if p.CouldAskProgram(ctx, a) {
			p.askPassword(c, a)
		}
		err = p.enter(ctx, c, a)
	} else if p.process.Load() == nil {
		err = errors.New("there is no query to cancel")
	}
	if err != nil {
		return err
	}
	server, err := p.dial(ctx)
	if err != nil {
		return err
	}
	defer server.Close() //nolint:errcheck // join has ended the connection
	requests := func(to io.Writer, from io.Reader) error {
		return unchanged(to, io.MultiReader(bytes.NewReader(message), from))
	}
	return join(ctx, c, server, requests, p.answers)
}

// negotiate answers the requests for encryption, and returns the first other message.
func negotiate(ctx context.Context, c *Client) (message []byte, err error) {
	const asksForTLS, asksForGSS = "\x04\xd2\x16\x2f", "\x04\xd2\x16\x30"
	for err = c.unwrap(ctx); err == nil; {
		switch message, err = readMessage(c, binary.BigEndian.Uint32); {
		case err != nil:
		case string(message[4:]) == asksForTLS && c.Secure != nil:
			if _, err = io.WriteString(c, "S"); err == nil {
				err = c.startTLS(ctx)
			}
		case string(message[4:]) == asksForTLS, string(message[4:]) == asksForGSS:
			_, err = io.WriteString(c, "N")
		default:
			return message, nil
		}
	}
	return nil, err
}

const postgresDatabases = "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND datname <> current_database()"

// postgresFiles lists the name of each table, a file with its rows, and its columns. A checkpoint leaves out unlogged tables.
const postgresFiles = `
	SELECT CASE WHEN nspname = current_schema() THEN '' ELSE nspname || '.' END || root.relname,
		CASE WHEN c.relkind = 'p' THEN 'PG_VERSION' WHEN c.relpersistence = 'p' THEN pg_relation_filepath(c.oid) END,
		(SELECT string_agg(attname, ' ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0)
	FROM pg_class c JOIN pg_class root ON root.oid = coalesce(pg_partition_root(c.oid), c.oid) JOIN pg_namespace n ON n.oid = root.relnamespace
	WHERE c.relkind IN ('r', 'p', 'm') AND nspname !~ '^(pg_|information_schema$)' ORDER BY c.oid`

// marks looks at the tables' files after a checkpoint. The server's statistics would lag.
func (p postgres) marks(ctx context.Context, _ bool) (map[table]string, error) {
	var databases [][]string
	err := withSQL(ctx, p.probe(""), func(db session) (err error) {
		databases, err = db.rows(ctx, postgresDatabases)
		return cmp.Or(err, db.run(ctx, "CHECKPOINT"))
	})
	marks := map[table]string{}
	for _, database := range slices.Concat(databases...) {
		rows, failure := query(ctx, p.probe(database), postgresFiles)
		for _, r := range rows {
			marks[table{database, r[0]}] += p.stampOf(r[1]) + r[2]
		}
		err = cmp.Or(err, failure)
	}
	return marks, err
}

// stampOf returns a text that changes with a file in the server's data, or unmarked.
func (p postgres) stampOf(file string) string {
	const segment = 1 << 30 // bytes; PostgreSQL goes on in another file
	info, err := os.Stat(filepath.Join(p.data(), file))
	if err != nil || info.IsDir() || info.Size() >= segment {
		return unmarked
	}
	return fmt.Sprint(file, info.Size(), info.ModTime().UnixNano())
}
