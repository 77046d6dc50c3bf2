package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/jackc/pgx/v5"
	_ "github.com/jackc/pgx/v5/stdlib" // registers the driver "pgx"

	"github.com/mqlab/mqlab/internal/dbserver"
	"github.com/mqlab/mqlab/internal/tempdir"
)

// openPostgres uses the server at the address, or starts a server for the run.
func openPostgres(ctx context.Context, at, prefix string) (Database, error) {
	if at != "" {
		return Database{at, "a URL", func(ctx context.Context) error { return dropSchemas(ctx, at, prefix) }}, query(ctx, at, "SELECT 1")
	}
	programs := dbserver.FindPostgres()
	if programs == "" {
		return Database{}, errors.New("PostgreSQL is not installed")
	}
	dir, remove, err := tempdir.New()
	if err != nil {
		return Database{}, err
	}
	s, at, err := startPostgres(ctx, programs, dir)
	if err != nil {
		return Database{}, errors.Join(err, remove())
	}
	return Database{at, "native", func(context.Context) error {
		return errors.Join(s.end(syscall.SIGQUIT), remove()) // immediate shutdown: the data is disposable
	}}, nil
}

// startPostgres returns a new server and its address.
func startPostgres(ctx context.Context, programs, dir string) (*server, string, error) {
	owner, err := dbserver.Unprivileged(dir)
	if err != nil {
		return nil, "", fmt.Errorf("PostgreSQL refuses to run as root: %w", err)
	}
	command := func(words []string) *exec.Cmd {
		c := exec.Command(words[0], words[1:]...) //nolint:noctx // the server ends with the run
		c.Dir, c.SysProcAttr = dir, &syscall.SysProcAttr{Credential: owner}
		return c
	}
	if err := createCluster(ctx, command(dbserver.InitPostgres(filepath.Join(programs, "initdb"), dir, "mqlab"))); err != nil {
		return nil, "", err
	}
	port, err := freePort()
	if err != nil {
		return nil, "", err
	}
	at := "postgres://mqlab@127.0.0.1:" + port + "/postgres?sslmode=disable"
	words := dbserver.Postgres(filepath.Join(programs, "postgres"), dir, "-h", "127.0.0.1", "-p", port, "-k", "")
	s, err := serve(ctx, command(words), func(ctx context.Context) error { return query(ctx, at, "SELECT 1") })
	return s, at, err
}

func query(ctx context.Context, at, statement string) error {
	db, err := sql.Open("pgx", at)
	if err != nil {
		return errors.New("the address must have the form postgres://[USER:PASSWORD@]HOST:PORT/DATABASE") // err would repeat the password
	}
	_, err = db.ExecContext(ctx, statement)
	return errors.Join(err, db.Close())
}

// dropSchemas drops the run's schemas.
func dropSchemas(ctx context.Context, at, prefix string) error {
	db, err := sql.Open("pgx", at)
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // all statements have completed
	var names string
	err = db.QueryRowContext(ctx, `SELECT coalesce(string_agg(nspname, ','), '') FROM pg_namespace WHERE starts_with(nspname, $1)`, prefix).Scan(&names)
	for name := range strings.SplitSeq(names, ",") {
		if err == nil && name != "" {
			_, err = db.ExecContext(ctx, "DROP SCHEMA "+pgx.Identifier{name}.Sanitize()+" CASCADE")
		}
	}
	if err != nil {
		return fmt.Errorf("remove the run's schemas from PostgreSQL: %w", err)
	}
	return nil
}
