package folder

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// Differs reports whether a path has changed since the time when it was equal to its original. Either may be missing.
// It does not look into folders.
func Differs(original, path string, since time.Time) bool {
	a, _ := os.Lstat(original) // nil for a missing file
	b, _ := os.Lstat(path)
	switch {
	case a == nil || b == nil:
		return a != b
	case a.IsDir():
		return !b.IsDir()
	case !sameStamp(a, b):
		return true
	case !touched(path, since):
		return false
	case a.Mode().Type() == fs.ModeSymlink:
		before, _ := os.Readlink(original)
		after, err := os.Readlink(path)
		return err != nil || before != after
	}
	return a.Mode().IsRegular() && !sameBytes(original, path)
}

// sameStamp alone proves nothing, because a rename may bring another file with the same size and time.
func sameStamp(a, b fs.FileInfo) bool {
	return a.Mode() == b.Mode() && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// ChangeTime returns a file's ctime. Unlike the modification time, it also moves with a rename, and no program can set it.
func ChangeTime(path string) (time.Time, error) {
	var stat unix.Stat_t
	err := unix.Lstat(path, &stat)
	return time.Unix(stat.Ctim.Unix()), err
}

func touched(path string, since time.Time) bool {
	changed, err := ChangeTime(path)
	return err != nil || changed.After(since)
}

// sameBytes compares two files of the same size. It is false after an error.
func sameBytes(original, path string) bool {
	const chunk = 64 << 10
	a, errA := os.Open(original)
	if errA != nil {
		return false
	}
	defer a.Close() //nolint:errcheck // read-only
	b, errB := os.Open(path)
	if errB != nil {
		return false
	}
	defer b.Close() //nolint:errcheck // read-only
	before, after := make([]byte, chunk), make([]byte, chunk)
	for errA == nil && errB == nil && bytes.Equal(before, after) {
		_, errA = io.ReadFull(a, before)
		_, errB = io.ReadFull(b, after)
	}
	return isEnd(errA) && isEnd(errB) && bytes.Equal(before, after)
}

func isEnd(err error) bool { return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) }
