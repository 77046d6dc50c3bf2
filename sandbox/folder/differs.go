package folder

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"slices"
)

// Differs reports whether a path differs from its original. Either may be missing. It does not look into folders, and
// does not read the files of a known pair.
func Differs(original, path string, known ...Pairs) bool {
	isKnown := func(p Pairs) bool { return p.has(VersionOf(original), VersionOf(path)) }
	a, _ := os.Lstat(original) // nil for a missing file
	b, _ := os.Lstat(path)
	switch {
	case a == nil || b == nil:
		return a != b
	case a.IsDir():
		return !b.IsDir()
	case a.Mode() != b.Mode(), a.Size() != b.Size(), !a.ModTime().Equal(b.ModTime()):
		return true
	case slices.ContainsFunc(known, isKnown):
		return false
	case a.Mode().Type() == fs.ModeSymlink:
		before, _ := os.Readlink(original)
		after, err := os.Readlink(path)
		return err != nil || before != after
	}
	return a.Mode().IsRegular() && !sameBytes(original, path)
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
