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

// FindPostgres returns the folder of PostgreSQL's programs, or "". It prefers Debian's newest version to the PATH.
func FindPostgres() string {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // the pattern is valid
	slices.Reverse(found)
	for _, name := range append(found, "initdb") {
		if initdb, err := exec.LookPath(name); err == nil {
			return filepath.Dir(initdb)
		}
	}
	return ""
}

// InitPostgres returns the command that creates a small cluster in dir, which accepts any password.
func InitPostgres(initdb, dir, superuser string) []string {
	return []string{initdb, "--no-sync", "--wal-segsize=1", "--auth=trust", "--username=" + superuser, "--encoding=UTF8", "--locale=C", dir}
}

// Postgres returns the command that serves a cluster. The options must say where it listens.
//
// There is no fsync, because mqlab crashes processes and never the machine. Shared memory in the folder is removed with
// the folder, even after a kill. A client of a replication slot gets no timeout, because it cannot answer while time skips.
func Postgres(program, dir string, options ...string) []string {
	return append([]string{program, "-D", dir, "-F", "--dynamic_shared_memory_type=mmap", "--wal_sender_timeout=0"}, options...)
}

// Unprivileged gives a folder to the user that runs PostgreSQL instead of root. It returns nil for any other user.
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
