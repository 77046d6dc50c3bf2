//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/confine"
)

// change describes the change that a call is about to make. The result is false for a call without a
// lasting effect.
func (l *loop) change(c *call) (Change, bool) {
	change, lasts, known := l.decodeUnusual(c)
	if !known {
		change, lasts = l.decode(c)
	}
	if lasts && change.Verb == "remove" {
		l.forgetMapped(change.Target)
	}
	if lasts && change.Verb != "send" && change.Verb != "push" {
		change = inSQLite(l.options.view(), change)
	}
	return change, lasts
}

// writes reports whether Options.Wrote counts a call.
func (l *loop) writes(c *call) bool {
	switch c.number() {
	case unix.SYS_OPENAT:
		return c.arg(2)&unix.O_CREAT != 0
	case unix.SYS_MSYNC, unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2, unix.SYS_UNLINKAT, unix.SYS_LINKAT, unix.SYS_MKDIRAT:
		return true
	case unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_PWRITE64, unix.SYS_PWRITEV, unix.SYS_SENDTO, unix.SYS_SENDMSG,
		unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_FTRUNCATE:
		name := c.opened(0)
		if s := l.sockets[name]; s != nil {
			return s.peer != ""
		}
		return strings.HasPrefix(name, "socket:") || !passing(name)
	}
	return false
}

// decode describes a call that creates, removes or renames a file, and passes other calls on.
func (l *loop) decode(c *call) (Change, bool) {
	v := l.options.view()
	at := func(dir, path int) string { return c.path(int32(c.arg(dir)), path) }
	switch c.number() {
	case unix.SYS_OPENAT:
		return open(v, at(0, 1), c.arg(2))
	case unix.SYS_OPENAT2:
		return open(v, at(0, 1), c.word(c.arg(2)))
	case unix.SYS_MKDIRAT:
		return create(v, at(0, 1))
	case unix.SYS_SYMLINKAT:
		return create(v, at(1, 2))
	case unix.SYS_LINKAT:
		return create(v, at(2, 3))
	case unix.SYS_UNLINKAT:
		return remove(v, at(0, 1), c.arg(2)&unix.AT_REMOVEDIR != 0)
	case unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2:
		return rename(v, at(0, 1), at(2, 3))
	}
	return l.decodeWrite(c)
}

// decodeWrite describes a call that changes an existing file or sends data.
func (l *loop) decodeWrite(c *call) (Change, bool) {
	here := func(path int) string { return c.path(unix.AT_FDCWD, path) }
	switch c.number() {
	case unix.SYS_TRUNCATE:
		return truncate(here(0), l.options.view().Path(here(0)), c.arg(1))
	case unix.SYS_FTRUNCATE:
		return truncate(c.opened(0), c.descriptor(0), c.arg(1))
	case unix.SYS_SETXATTR, unix.SYS_LSETXATTR, unix.SYS_REMOVEXATTR, unix.SYS_LREMOVEXATTR:
		return mark(here(0))
	case unix.SYS_FCHMODAT, unix.SYS_FCHMODAT2:
		return mark(c.path(int32(c.arg(0)), 1))
	case unix.SYS_FCHMOD, unix.SYS_FSETXATTR, unix.SYS_FREMOVEXATTR:
		change, lasts := mark(c.opened(0))
		return change, lasts && lasting(c.descriptor(0))
	case unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_MSYNC:
		return Change{}, false // written data survives the death of a process anyway
	case unix.SYS_COPY_FILE_RANGE, unix.SYS_SPLICE:
		return l.write(c, 2)
	}
	return l.write(c, 0)
}

func mark(path string) (Change, bool) { return Change{Verb: "mark", Target: path}, !passing(path) }

// path returns the absolute path in an argument. dir is the descriptor that a relative path
// starts from.
func (c *call) path(dir int32, argument int) string {
	path := c.text(c.arg(argument))
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	from := fmt.Sprintf("/proc/%d/cwd", c.thread)
	if dir != unix.AT_FDCWD {
		from = fmt.Sprintf("/proc/%d/fd/%d", c.thread, dir)
	}
	from, _ = os.Readlink(from)
	return filepath.Join(from, path)
}

// passing reports whether a path belongs to a device or a process instead of a disk.
func passing(path string) bool {
	if strings.HasPrefix(path, "/dev/shm/") {
		return false
	}
	return !strings.HasPrefix(path, "/") || strings.HasPrefix(path, "/dev/") || strings.HasPrefix(path, "/proc/") || strings.HasPrefix(path, "/memfd:")
}

func open(v confine.View, path string, flags uint64) (Change, bool) {
	if flags&unix.O_TMPFILE == unix.O_TMPFILE {
		return Change{}, false // a file without a name
	}
	info, err := os.Stat(v.Path(path))
	if err != nil {
		if flags&unix.O_CREAT == 0 {
			return Change{}, false
		}
		return create(v, path)
	}
	full := info.Mode().IsRegular() && info.Size() > 0
	exclusive := flags&(unix.O_CREAT|unix.O_EXCL) == unix.O_CREAT|unix.O_EXCL // fails, as the file exists
	return Change{Verb: "truncate", Target: path}, flags&unix.O_TRUNC != 0 && full && !exclusive && !passing(path)
}

func create(v confine.View, path string) (Change, bool) {
	_, err := os.Lstat(v.Link(path))
	_, parent := os.Stat(v.Path(filepath.Dir(path)))
	return Change{Verb: "create", Target: path}, err != nil && parent == nil && !passing(path)
}

func remove(v confine.View, path string, dir bool) (Change, bool) {
	info, err := os.Lstat(v.Link(path))
	return Change{Verb: "remove", Target: path}, err == nil && info.IsDir() == dir && !passing(path)
}

func rename(v confine.View, from, to string) (Change, bool) {
	_, err := os.Lstat(v.Link(from))
	return Change{Verb: "rename", Target: to, From: from}, err == nil && !passing(to)
}

// truncate changes the size of a file. name is the file's path, and path leads to the file
// even if the name is outdated.
func truncate(name, path string, size uint64) (Change, bool) {
	info, err := os.Stat(path)
	return Change{Verb: "truncate", Target: name}, err == nil && info.Mode().IsRegular() && uint64(info.Size()) != size && !passing(name)
}

// write describes a call that writes to the open file in an argument.
func (l *loop) write(c *call, argument int) (Change, bool) {
	if c.number() == unix.SYS_WRITE && c.arg(2) == 0 {
		return Change{}, false
	}
	name := c.opened(argument)
	change := Change{Verb: "write", Target: name}
	isSocket := strings.HasPrefix(name, "socket:")
	if isSocket && l.sockets[name] == nil && c.overTCP() {
		change = Change{Verb: "push", Target: "client", Connection: name}
	} else if isSocket {
		change = Change{Verb: "send", Target: l.peer(c, name), Connection: name}
		if change.Target == "" {
			return change, false
		}
		change.Datagram = true // unless the socket is connected
		if s := l.sockets[name]; s != nil {
			if s.paired && len(c.data()) == 1 { // wakes an event loop
				return change, false
			}
			change.Relay, change.Datagram = s.relay, s.datagrams
		}
		l.noteQuery()
	} else if passing(name) || !lasting(c.descriptor(argument)) {
		return change, false
	}
	return l.withData(change, c.data())
}

// withData adds the written bytes to a change. The handshake of TLS that ends in a sandbox is no change.
func (l *loop) withData(change Change, data []byte) (Change, bool) {
	if s := l.sockets[change.Connection]; s != nil && len(data) > 0 {
		if data = s.tls.Sent(data); len(data) == 0 {
			return change, false
		}
	}
	change.Data, change.Text = data, readable(data)
	return change, true
}

// lasting reports whether a descriptor leads to a file or a named pipe.
// A removed file does not outlive the program.
func lasting(descriptor string) bool {
	var s unix.Stat_t
	if unix.Stat(descriptor, &s) != nil {
		return false
	}
	return s.Nlink > 0
}
