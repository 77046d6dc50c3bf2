package tracer

import (
	"fmt"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/tracer/internal/image"
)

// contact says what a call does that each fork must do itself, or returns "". It notes what the forks need to know about any
// other call.
func (r *recording) contact(c *call, l *loop) string {
	switch c.number() {
	case unix.SYS_CONNECT, unix.SYS_BIND:
		return contactAt(c)
	case unix.SYS_LISTEN:
		return "listens"
	case unix.SYS_SENDTO, unix.SYS_SENDMSG, unix.SYS_SENDMMSG:
		if c.protocol() == "udp" {
			return "sends a datagram"
		}
	case unix.SYS_SETITIMER, sysAlarm, unix.SYS_TIMERFD_CREATE:
		return "sets a timer"
	case unix.SYS_SETSOCKOPT:
		if c.arg(1) == unix.IPPROTO_IPV6 && c.arg(2) == unix.IPV6_V6ONLY && uint32(c.word(c.arg(3))) != 0 { // see noteFamilies
			return "prepares a listener"
		}
	case unix.SYS_INOTIFY_INIT, unix.SYS_INOTIFY_INIT1:
		return "watches files"
	case unix.SYS_FLOCK, unix.SYS_FCNTL:
		locks := c.number() == unix.SYS_FLOCK || slices.Contains(lockCommands, c.arg(1))
		if locks && !image.Incidental(c.opened(0)) {
			return "locks " + c.opened(0)
		}
	}
	if contact := r.contactWithFiles(c, l.options.Rules); contact != "" {
		return contact
	}
	r.noteState(c, l)
	return r.noteInput(c)
}

var lockCommands = []uint64{unix.F_GETLK, unix.F_SETLK, unix.F_SETLKW, unix.F_OFD_GETLK, unix.F_OFD_SETLK, unix.F_OFD_SETLKW}

// contactAt leaves out port 0, with which a runtime only finds out about the network of the machine.
func contactAt(c *call) string {
	b := c.read(c.arg(1), min(c.arg(2), unix.SizeofSockaddrAny))
	if path := unixPath(b); path != "" && !slices.Contains(nameServices, path) {
		return "uses the socket " + path
	}
	if addr, ok := parse(b); ok && addr.Port() != 0 {
		return fmt.Sprint("uses port ", addr.Port())
	}
	return ""
}

func (r *recording) contactWithFiles(c *call, rules *confine.Rules) string {
	for _, path := range c.changedFiles(rules.View) {
		onlyAppends := c.number() == unix.SYS_OPENAT && c.arg(2)&(unix.O_ACCMODE|unix.O_APPEND|unix.O_TRUNC|unix.O_EXCL) == unix.O_WRONLY|unix.O_APPEND
		switch {
		case passing(path), image.Incidental(path), !rules.MayWrite(path):
		case onlyAppends && r.rules.IsLog(path):
			r.appends[path] = true
		default:
			return "writes " + path
		}
	}
	return ""
}

// noteState notes what the kernel would not pass on to a fork.
func (r *recording) noteState(c *call, l *loop) {
	switch c.number() {
	case unix.SYS_MADVISE:
		if c.arg(2) == unix.MADV_DONTFORK { // as V8 says of its heap
			l.pretend(c, 2, unix.MADV_NORMAL)
		}
	case unix.SYS_SETSOCKOPT:
		option := image.Option{Level: int(int32(c.arg(1))), Name: int(int32(c.arg(2))), Value: string(c.read(c.arg(3), c.arg(4)))}
		r.sockets.Options[c.opened(0)] = append(r.sockets.Options[c.opened(0)], option)
	case unix.SYS_SOCKETPAIR:
		l.after[c.thread] = func(*unix.PtraceRegs) {
			ends := c.word(c.arg(3))
			made := call{thread: c.thread, args: arguments{ends, ends >> 32}}
			a, b := made.opened(0), made.opened(1)
			r.sockets.Peers[a], r.sockets.Peers[b] = b, a
		}
	}
}

// noteInput remembers each path whose change would change a real start. A path that is known to change is a contact.
func (r *recording) noteInput(c *call) (contact string) {
	var in image.Input
	switch c.number() {
	case unix.SYS_STAT, unix.SYS_LSTAT, unix.SYS_ACCESS, unix.SYS_READLINK, unix.SYS_EXECVE, unix.SYS_CHDIR:
		in.Path = c.path(unix.AT_FDCWD, 0)
	case unix.SYS_NEWFSTATAT, unix.SYS_STATX, unix.SYS_FACCESSAT, unix.SYS_FACCESSAT2, unix.SYS_READLINKAT:
		if ofOpenFile := c.text(c.arg(1)) == ""; !ofOpenFile {
			in.Path = c.path(int32(c.arg(0)), 1)
		}
	case unix.SYS_OPENAT, unix.SYS_OPENAT2:
		in.Path = c.path(int32(c.arg(0)), 1)
		r.opened[in.Path] = r.opened[in.Path] || c.arg(2)&unix.O_ACCMODE != unix.O_WRONLY
	case unix.SYS_MKDIRAT, unix.SYS_UNLINKAT: // these change nothing if they fail
		in.Path = c.path(int32(c.arg(0)), 1)
	case unix.SYS_GETDENTS64:
		in = image.Input{Path: c.opened(0), Listed: true}
	}
	if slices.Contains(r.changing, in) {
		return "reads " + in.Path
	}
	if _, known := r.inputs[in]; !known && !passing(in.Path) && !image.Incidental(in.Path) {
		r.inputs[in] = r.root.Describe(in)
	}
	return ""
}
