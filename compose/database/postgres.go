package database

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/jackc/pgx/v5"
	_ "github.com/jackc/pgx/v5/stdlib" // registers the driver "pgx"

	"github.com/mqlab/mqlab/brokers/process"
)

// postgresBin returns the folder of PostgreSQL's programs, preferring Debian's newest version
// to the PATH.
func postgresBin() string {
	if found, err := filepath.Glob("/usr/lib/postgresql/*/bin/initdb"); err == nil && len(found) > 0 {
		return filepath.Dir(found[len(found)-1]) // a client package has a folder without a server
	}
	if initdb, err := exec.LookPath("initdb"); err == nil {
		return filepath.Dir(initdb)
	}
	return ""
}

// openPostgres uses the server at the address, or starts a server for the run.
func openPostgres(ctx context.Context, at, prefix string) (Database, error) {
	if at != "" {
		return Database{at, "a URL", func(ctx context.Context) error { return dropSchemas(ctx, at, prefix) }}, query(ctx, at, "SELECT 1")
	}
	programs := postgresBin()
	if programs == "" {
		return Database{}, errors.New("PostgreSQL is not installed")
	}
	dir, owned, err := dataFolder()
	if err != nil {
		return Database{}, err
	}
	remove := func() error { return errors.Join(os.RemoveAll(dir), owned.Remove()) }
	s, at, err := startPostgres(ctx, programs, dir)
	if err != nil {
		return Database{}, errors.Join(err, remove())
	}
	return Database{at, "native", func(context.Context) error {
		return errors.Join(s.end(syscall.SIGQUIT), remove()) // immediate shutdown: the data is disposable
	}}, nil
}

// dataFolder creates a server's data folder and removes the folders of killed runs. The
// folders are in the temporary directory, which the postgres user can access.
func dataFolder() (dir string, owned *process.Lock, err error) {
	all := filepath.Join(os.TempDir(), fmt.Sprintf("mqlab-postgres-%d", os.Getuid()))
	if err := os.MkdirAll(all, 0o755); err != nil {
		return "", nil, err
	}
	const lock = ".lock"
	err = process.Orphans(all, func(path string) (bool, error) { return true, os.RemoveAll(strings.TrimSuffix(path, lock)) })
	if err != nil {
		return "", nil, fmt.Errorf("remove the data of killed runs: %w", err)
	}
	dir = filepath.Join(all, strings.ToLower(rand.Text()[:10]))
	if owned, err = process.NewLock(dir+lock, nil); err != nil {
		return "", nil, err
	}
	return dir, owned, os.Mkdir(dir, 0o700)
}

// startPostgres runs the server as the current user, or as postgres if mqlab runs as root,
// because PostgreSQL refuses to run as root.
func startPostgres(ctx context.Context, programs, dir string) (*server, string, error) {
	as := &syscall.SysProcAttr{}
	if os.Getuid() == 0 {
		owner, err := user.Lookup("postgres")
		if err != nil {
			return nil, "", fmt.Errorf("find the user postgres, because PostgreSQL refuses to run as root: %w", err)
		}
		uid, _ := strconv.Atoi(owner.Uid) // IDs are numeric on Unix
		gid, _ := strconv.Atoi(owner.Gid)
		as.Credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
		if err := os.Chown(dir, uid, gid); err != nil {
			return nil, "", err
		}
	}
	program := func(name string, args ...string) *exec.Cmd {
		c := exec.Command(filepath.Join(programs, name), args...) //nolint:noctx // the server ends with the run
		c.Dir, c.SysProcAttr = dir, as
		return c
	}
	// A WAL segment of 1 MB instead of 16 MB keeps the copies of the cluster small.
	initdb := program("initdb", "--no-sync", "--wal-segsize=1", "--auth=trust", "--username=mqlab", "--encoding=UTF8", "--locale=C", dir)
	if err := createCluster(ctx, initdb); err != nil {
		return nil, "", err
	}
	port, err := freePort()
	if err != nil {
		return nil, "", err
	}
	at := "postgres://mqlab@127.0.0.1:" + port + "/postgres?sslmode=disable"
	// -F disables fsync. Labs crash processes, never the machine.
	s, err := serve(ctx, program("postgres", "-D", dir, "-h", "127.0.0.1", "-p", port, "-k", dir, "-F"), func(ctx context.Context) error { return query(ctx, at, "SELECT 1") })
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
