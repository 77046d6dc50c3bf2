// Package folder copies folders, and copies again only what has changed.
package folder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/internal/tempdir"
)

// tick bounds the time within which two changes may give a file the same ctime.
const tick = 10 * time.Millisecond

// Mirror makes a private folder equal to another, and returns their pairs of files. It does not copy the known pairs
// again. It keeps modes, owners, times and the marks of an overlay. An entry for which linked is true becomes a symbolic
// link to the original. known and linked may be nil.
func Mirror(ctx context.Context, from, to string, known Pairs, linked func(path string) bool) (Pairs, error) {
	m := mirror{known: known, made: Pairs{}, linked: linked}
	if err := m.entry(ctx, from, to); err != nil {
		return nil, fmt.Errorf("copy %s: %w", from, err)
	}
	time.Sleep(tick) // so that the next change gives a file another version
	return m.made, nil
}

type mirror struct {
	known, made Pairs
	linked      func(string) bool
}

func (m mirror) entry(ctx context.Context, from, to string) error {
	info, err := os.Lstat(from)
	if errors.Is(err, fs.ErrNotExist) { // the user has just removed it
		return nil
	} else if err = cmp.Or(err, ctx.Err()); err != nil {
		return err
	}
	original := VersionOf(from)
	if old, err := os.Lstat(to); err == nil {
		if info.IsDir() && old.IsDir() {
			return cmp.Or(m.entries(ctx, from, to), Adopt(to, info))
		}
		if copied := VersionOf(to); m.known.has(original, copied) {
			m.made.add(original, copied)
			return nil
		}
		if err := tempdir.Remove(to); err != nil {
			return err
		}
	}
	err = m.create(ctx, from, to, info)
	m.made.add(original, VersionOf(to))
	return err
}

func (m mirror) create(ctx context.Context, from, to string, info fs.FileInfo) (err error) {
	if m.linked != nil && m.linked(from) {
		return os.Symlink(from, to)
	}
	switch kind := info.Mode().Type(); kind {
	case fs.ModeDir:
		err = cmp.Or(os.Mkdir(to, 0o700), copyMark(from, to), m.entries(ctx, from, to))
	case fs.ModeSymlink:
		target, unread := os.Readlink(from)
		err = cmp.Or(unread, os.Symlink(target, to))
	case fs.ModeDevice | fs.ModeCharDevice: // marks a removed file in an overlay
		return unix.Mknod(to, unix.S_IFCHR, 0)
	case fs.ModeNamedPipe:
		err = unix.Mkfifo(to, 0o600)
	case 0:
		err = CopyFile(from, to)
	default: // a socket is of no use without its server
		return nil
	}
	return cmp.Or(err, Adopt(to, info))
}

func (m mirror) entries(ctx context.Context, from, to string) error {
	opened := os.Chmod(to, 0o700)
	wanted, err := os.ReadDir(from)
	present, unread := os.ReadDir(to)
	err = cmp.Or(opened, err, unread)
	for _, e := range present {
		_, stays := slices.BinarySearchFunc(wanted, e, func(a, b fs.DirEntry) int { return cmp.Compare(a.Name(), b.Name()) })
		if !stays && err == nil {
			err = tempdir.Remove(filepath.Join(to, e.Name()))
		}
	}
	for _, e := range wanted {
		if err == nil {
			err = m.entry(ctx, filepath.Join(from, e.Name()), filepath.Join(to, e.Name()))
		}
	}
	return err
}

// CopyFile copies the content of a file to a new file, which only its owner can read.
func CopyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close() //nolint:errcheck // read-only
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}

// Adopt gives a file the mode and the time of another. Root also gives it the owner.
func Adopt(path string, like fs.FileInfo) (err error) {
	if owner := like.Sys().(*syscall.Stat_t); os.Geteuid() == 0 {
		_ = os.Lchown(path, int(owner.Uid), int(owner.Gid)) // the root of a container may not know that user
	}
	if like.Mode().Type() != fs.ModeSymlink {
		err = os.Chmod(path, like.Mode())
	}
	at := unix.NsecToTimespec(like.ModTime().UnixNano())
	return cmp.Or(err, unix.UtimesNanoAt(unix.AT_FDCWD, path, []unix.Timespec{at, at}, unix.AT_SYMLINK_NOFOLLOW))
}

// Opaque reports whether a folder of an overlay has replaced the folder below it.
func Opaque(dir string) bool {
	value := make([]byte, 1)
	_, err := unix.Getxattr(dir, opaqueMark(), value)
	return err == nil && value[0] == 'y'
}

// InUserNamespace reports whether root is not the machine's root, as in the container of a rootless engine.
var InUserNamespace = sync.OnceValue(func() bool {
	ids, err := os.ReadFile("/proc/self/uid_map")
	return err == nil && !strings.Contains(string(ids), " 4294967295")
})

func opaqueMark() string {
	if os.Geteuid() == 0 && !InUserNamespace() {
		return "trusted.overlay.opaque"
	}
	return "user.overlay.opaque"
}

func copyMark(from, to string) error {
	if !Opaque(from) {
		return nil
	}
	return unix.Setxattr(to, opaqueMark(), []byte("y"), 0)
}
