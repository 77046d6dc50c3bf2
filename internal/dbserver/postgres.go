// Package dbserver knows how to launch a disposable PostgreSQL or Redis: its programs, user and arguments.
// The caller owns the process, because a test runs its servers under the tracer and a lab does not.
package dbserver

import (
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
)

// Postgres is an installation of PostgreSQL.
type Postgres struct {
	Settings []string // each NAME=VALUE
	programs string
}

// FindPostgres prefers Debian's newest version to the PATH. It returns nil if PostgreSQL is not installed.
func FindPostgres() *Postgres {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // the pattern is valid
	slices.Reverse(found)
	for _, name := range append(found, "initdb") {
		if initdb, err := exec.LookPath(name); err == nil {
			return &Postgres{programs: filepath.Dir(initdb)}
		}
	}
	return nil
}

// Init returns the command that creates a small cluster in dir, which accepts any password.
func (p *Postgres) Init(dir, superuser string) []string {
	return []string{filepath.Join(p.programs, "initdb"),
		"--no-sync", "--wal-segsize=1", "--auth=trust", "--username=" + superuser, "--encoding=UTF8", "--locale=C", dir}
}

// Execute returns the command that runs the statements of its input on a stopped cluster.
func (p *Postgres) Execute(dir string) []string {
	return append(p.server("--single", "-D", dir), "postgres")
}

// Serve returns the command that serves a cluster on a local port.
func (p *Postgres) Serve(dir, port string) []string {
	return append(p.server("-D", dir), "-h", "127.0.0.1", "-p", port, "-k", "")
}

// server disables fsync, because mqlab crashes processes and never the machine. Shared memory in the
// folder is removed with the folder, even after a kill. A client of a replication slot gets no timeout, because it cannot
// answer while time skips.
func (p *Postgres) server(args ...string) []string {
	command := slices.Concat([]string{filepath.Join(p.programs, "postgres")}, args, []string{"-F", "-c", "dynamic_shared_memory_type=mmap", "-c", "wal_sender_timeout=0"})
	for _, setting := range p.Settings {
		command = append(command, "-c", setting)
	}
	return command
}

// Unprivileged gives a folder to the user that runs PostgreSQL in place of root. It returns nil for any other user.
func Unprivileged(dir string) (*syscall.Credential, error) {
	if os.Geteuid() != 0 {
		return nil, nil
	}
	owner, err := user.Lookup("postgres")
	if err != nil {
		if owner, err = user.Lookup("nobody"); err != nil {
			return nil, err
		}
	}
	uid, _ := strconv.Atoi(owner.Uid) // IDs are numeric on Unix
	gid, _ := strconv.Atoi(owner.Gid)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, os.Chown(dir, uid, gid)
}
