//go:build linux && (amd64 || arm64)

package tracer

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/confine"
)

// changedFiles returns the files that a call would create or change. A call that must fail has none, so that the
// program gets the true error.
func (c *call) changedFiles(v confine.View) []string {
	f := fileCall{c, v}
	switch c.number() {
	case unix.SYS_OPENAT:
		return f.opening(c.arg(2))
	case unix.SYS_OPENAT2:
		return f.opening(c.word(c.arg(2)))
	case unix.SYS_MKDIRAT, unix.SYS_MKNODAT:
		return f.absent(f.entry(0, 1))
	case unix.SYS_SYMLINKAT:
		return f.absent(f.entry(1, 2))
	case unix.SYS_UNLINKAT:
		return f.present(f.entry(0, 1))
	case unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2, unix.SYS_LINKAT:
		return []string{f.entry(0, 1), f.entry(2, 3)}
	case unix.SYS_FCHMODAT, unix.SYS_FCHMODAT2:
		return f.attributes(0)
	case unix.SYS_UTIMENSAT:
		return f.attributes(c.arg(3))
	case unix.SYS_FCHOWNAT:
		return f.attributes(c.arg(4))
	case unix.SYS_TRUNCATE, unix.SYS_SETXATTR, unix.SYS_LSETXATTR, unix.SYS_REMOVEXATTR, unix.SYS_LREMOVEXATTR:
		return f.present(f.target(c.path(unix.AT_FDCWD, 0)))
	case unix.SYS_FCHMOD, unix.SYS_FCHOWN, unix.SYS_FSETXATTR, unix.SYS_FREMOVEXATTR:
		return f.present(c.opened(0))
	case unix.SYS_BIND:
		if path := c.boundAddress(); filepath.IsAbs(path) {
			return f.absent(v.ResolveFolder(path))
		}
	}
	return nil
}

// fileCall finds the files of a call in a view.
type fileCall struct {
	*call
	view confine.View
}

// name is call.path, but keeps each "..", which may follow a symbolic link.
func (f fileCall) name(dir, path int) string {
	name := f.text(f.arg(path))
	switch {
	case filepath.IsAbs(name):
		return name
	case int32(f.arg(dir)) == unix.AT_FDCWD:
		return f.absolute(".") + "/" + name
	}
	return f.opened(dir) + "/" + name
}

func (f fileCall) entry(dir, path int) string {
	return f.outsideProc(f.view.ResolveFolder(f.name(dir, path)))
}

func (f fileCall) target(name string) string { return f.outsideProc(f.view.Resolve(name)) }

var ownLink = lazy.Regexp(`^/proc/(?:self|thread-self)/(cwd|root|fd/\d+)(/.*)?$`)

// outsideProc follows a link of the calling process, such as the target of /dev/stdout. A pipe counts as /dev/null.
func (f fileCall) outsideProc(path string) string {
	m := ownLink().FindStringSubmatch(path)
	if m == nil {
		return path
	}
	link, _ := os.Readlink(fmt.Sprintf("/proc/%d/%s", f.thread, m[1])) // empty for a closed descriptor
	if !filepath.IsAbs(link) || strings.HasPrefix(link, "/memfd:") {
		return os.DevNull
	}
	return f.view.Resolve(link + m[2])
}

func (f fileCall) opening(flags uint64) []string {
	if flags&opensForWriting == 0 {
		return nil
	}
	path := f.target(f.name(0, 1))
	if flags&unix.O_CREAT == 0 {
		return f.present(path)
	}
	return []string{path}
}

func (f fileCall) attributes(flags uint64) []string {
	if flags&unix.AT_SYMLINK_NOFOLLOW != 0 {
		return f.present(f.entry(0, 1))
	}
	return f.present(f.target(f.name(0, 1)))
}

func (f fileCall) present(path string) []string {
	if _, err := os.Lstat(f.view.Root + path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return []string{path}
}

func (f fileCall) absent(path string) []string {
	if _, err := os.Lstat(f.view.Root + path); err == nil {
		return nil
	}
	return []string{path}
}
