package probe

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/labs"
)

// A reader of a SQLite database takes locks, and a program without a busy timeout fails on the first
// lock that it meets. The probe therefore reads a copy, which it makes without locks. The files of
// one instant are what a crash would leave, and SQLite recovers the copy as it would after a crash.

const (
	// largestSnapshot bounds the size of a database that is copied, in bytes.
	largestSnapshot = 256 << 20
	// lockTimeout is how long the probe waits for a program that writes without a journal file.
	lockTimeout = 5 * time.Second
	walHeader   = 32 // bytes; the header changes when the log starts again
	// sharedLock is the first byte on which readers and the exclusive writer hold their locks.
	sharedLock = 1<<30 + 2
)

// snapshot holds the files of a database, by suffix.
type snapshot map[string][]byte

func readSQLite(ctx context.Context, p labs.Probe) ([]string, error) {
	return onSnapshot(ctx, p, database(openSQLite).read)
}

// onSnapshot gives read the database itself only if a copy cannot be made.
func onSnapshot[T any](ctx context.Context, p labs.Probe, read func(context.Context, labs.Probe) (T, error)) (none T, _ error) {
	path, err := filepath.EvalSymlinks(p.Target) // SQLite keeps its journal beside the real file
	if info, statErr := os.Stat(path); err != nil || statErr != nil || info.IsDir() || info.Size() > largestSnapshot {
		return read(ctx, p)
	}
	s, err := awaitSnapshot(ctx, path)
	if err != nil {
		return none, fmt.Errorf("copy the database: %w", err)
	}
	for _, parent := range []string{os.TempDir(), "/dev/shm"} { // a container may have only the second folder
		if dir, err := os.MkdirTemp(parent, "mqlab-probe-"); err == nil {
			defer os.RemoveAll(dir) //nolint:errcheck // the rows are read
			if copied := filepath.Join(dir, "db"); s.write(copied) == nil {
				p.Target = copied
				break
			}
		}
	}
	return read(ctx, p)
}

// awaitSnapshot returns the files of a database as they were at one instant.
func awaitSnapshot(ctx context.Context, path string) (snapshot, error) {
	for start := time.Now(); ; time.Sleep(time.Millisecond) {
		if s, whole, err := trySnapshot(path); whole || err != nil {
			return s, err
		}
		if ctx.Err() != nil || time.Since(start) > lockTimeout {
			return nil, errors.New("the database is locked, or changes all the time")
		}
	}
}

// trySnapshot reports whether the files that it has read belong together.
func trySnapshot(path string) (s snapshot, whole bool, err error) {
	header := head(path + "-wal")
	if s, err = readFiles(path); err != nil {
		return nil, false, err
	}
	// The log was read after the database, so the log has every page of a checkpoint in between.
	if header != nil && bytes.Equal(header, head(path+"-wal")) {
		return s, true, nil
	}
	_, journaled := s["-journal"]
	_, logged := s["-wal"]
	if !journaled && !logged && writing(path) {
		return nil, false, nil
	}
	again, err := readFiles(path)
	return s, maps.EqualFunc(s, again, bytes.Equal), err
}

func readFiles(path string) (snapshot, error) {
	s := snapshot{}
	for _, suffix := range []string{"", "-journal", "-wal"} {
		b, err := os.ReadFile(path + suffix)
		if err == nil {
			s[suffix] = b
		} else if suffix == "" || !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return s, nil
}

// head returns the header of a write-ahead log, or nil.
func head(path string) []byte {
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close() //nolint:errcheck // read-only
	b := make([]byte, walHeader)
	if _, err := io.ReadFull(f, b); err != nil {
		return nil
	}
	return b
}

// writing reports whether a process holds the exclusive lock of a database. The question takes no lock.
func writing(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close() //nolint:errcheck // read-only
	lock := syscall.Flock_t{Type: syscall.F_RDLCK, Start: sharedLock, Len: 1}
	return syscall.FcntlFlock(f.Fd(), syscall.F_GETLK, &lock) == nil && lock.Type != syscall.F_UNLCK
}

func (s snapshot) write(path string) error {
	for suffix, b := range s {
		if err := os.WriteFile(path+suffix, b, 0o600); err != nil {
			return err
		}
	}
	return nil
}
