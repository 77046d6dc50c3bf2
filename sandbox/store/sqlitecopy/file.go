package sqlitecopy

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// sharedLock is the first byte on which readers and the exclusive writer hold their locks.
const sharedLock = 1<<30 + 2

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

// head returns the header of a write-ahead log, as many bytes of another file, or nil.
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

// IsSQLite reports whether a file is a SQLite database.
func IsSQLite(path string) bool {
	info, err := os.Stat(path) // a pipe would block
	return err == nil && info.Mode().IsRegular() && bytes.HasPrefix(head(path), []byte("SQLite format 3\x00"))
}

// Stamp tells whether a file has changed, without reading it.
type Stamp struct {
	Info    fs.FileInfo // nil if the file is missing
	settled bool        // another write would get another time
}

// StampOf returns the stamp of a file. Take it before reading the file.
func StampOf(path string) Stamp {
	now, tick := time.Now(), 20*time.Millisecond
	info, err := os.Stat(path)
	if err != nil {
		return Stamp{settled: true}
	}
	if info.ModTime().Nanosecond() == 0 { // the file system counts seconds
		tick = 2 * time.Second
	}
	return Stamp{info, now.Sub(info.ModTime()) > tick}
}

// Holds reports whether the file is sure to be the same at a later stamp.
func (s Stamp) Holds(later Stamp) bool {
	a, b := s.Info, later.Info
	if a == nil || b == nil {
		return s.settled && a == b
	}
	return s.settled && os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// realFile follows a symbolic link, because SQLite keeps its journal beside the real file. Any other path stays as it
// is, since it may lead into a sandbox.
func realFile(path string) (string, error) {
	if info, err := os.Lstat(path); err != nil || info.Mode()&fs.ModeSymlink == 0 {
		return path, err
	}
	return filepath.EvalSymlinks(path)
}
