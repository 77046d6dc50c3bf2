//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/decrypt"
	"github.com/mqlab/mqlab/observe/tracer/internal/entry"
)

const opensForWriting = unix.O_WRONLY | unix.O_RDWR | unix.O_CREAT | unix.O_TRUNC

// onlyConfined are the calls that stop a program only for Options.Rules.
var onlyConfined = []uint32{unix.SYS_KILL, unix.SYS_FCHOWN, unix.SYS_FCHOWNAT, unix.SYS_UTIMENSAT}

// confinementRules stop each call that can reach beyond a sandbox. A write to an open file or connection cannot.
func confinementRules(routed bool) []unix.SockFilter {
	f := traceAll(slices.Concat(onlyConfined, oldCalls, oldAttributeCalls, []uint32{
		unix.SYS_OPENAT2, unix.SYS_TRUNCATE, unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2, unix.SYS_UNLINKAT, unix.SYS_LINKAT,
		unix.SYS_SYMLINKAT, unix.SYS_MKDIRAT, unix.SYS_MKNODAT, unix.SYS_FCHMOD, unix.SYS_FCHMODAT, unix.SYS_CONNECT,
	})...)
	f = slices.Concat(f, oldOpen(opensForWriting), traceIf(unix.SYS_OPENAT, 2, opensForWriting))
	f = append(f, traceCommands(unix.SYS_SETSOCKOPT, unix.IPPROTO_IPV6)...)
	if routed { // changeRules stop every send
		return f
	}
	return append(f, traceIf(unix.SYS_SENDTO, 4, ^uint32(0))...)
}

// enterView makes a new process start in a view. Without root, chroot needs a user namespace. The process keeps its
// IDs, and loses the namespace's privileges when it loads its executable.
func enterView(a *os.ProcAttr, v confine.View) *os.ProcAttr {
	if v.Account != nil { // see roleIn
		return a
	}
	if a.Dir, a.Sys.Chroot = v.Dir, v.Root; v.Root != "" && os.Geteuid() != 0 {
		a.Sys.Cloneflags = unix.CLONE_NEWUSER
		a.Sys.UidMappings = []syscall.SysProcIDMap{{ContainerID: os.Geteuid(), HostID: os.Geteuid(), Size: 1}}
		a.Sys.GidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getegid(), HostID: os.Getegid(), Size: 1}}
	}
	return a
}

// roleIn is enterView for a view with an account.
func roleIn(v confine.View) entry.Role {
	a := v.Account
	if a == nil {
		return entry.Role{}
	}
	root := strings.Replace(v.Root, "/proc/self/", fmt.Sprintf("/proc/%d/", os.Getpid()), 1)
	return entry.Role{Assumed: true, Root: root, Dir: v.Dir, UID: a.UID, GID: a.GID, Groups: a.Groups, Dropped: a.Dropped}
}

// confines applies Options.Rules to a call, and reports whether the call needs nothing more.
func (l *loop) confines(c *call) bool {
	rules := l.options.Rules
	switch {
	case rules == nil:
		return false
	case slices.ContainsFunc(c.changedFiles(rules.View), func(path string) bool { return !rules.MayWrite(path) }):
		c.fail(unix.EROFS)
		return true
	case c.number() == unix.SYS_SETSOCKOPT:
		l.noteFamilies(c)
		return true
	case c.number() == unix.SYS_KILL && c.signalsOutsider():
		c.fail(unix.EPERM)
		return true
	case c.number() == unix.SYS_CONNECT:
		if !l.mayConnect(c) {
			c.fail(unix.ECONNREFUSED)
			return true
		}
	case l.strays(c):
		c.pretendSent()
		return true
	case c.number() == unix.SYS_BIND:
		return false
	}
	onlyOpens := c.number() == unix.SYS_OPENAT && c.arg(2)&(unix.O_CREAT|unix.O_TRUNC) == 0
	return l.options.Route == nil || onlyOpens || slices.Contains(onlyConfined, uint32(c.number()))
}

// borrowsAddress reports whether a connect() uses the memory in which the tracer replaces the address of another
// thread. The real address could return there before the kernel reads it.
func (l *loop) borrowsAddress(c *call) bool {
	for other, at := range l.addresses {
		unfinished := l.after[other] != nil || l.held[other]
		if unfinished && at == c.arg(1) && l.threads[other] == l.threads[c.thread] {
			return true
		}
	}
	l.addresses[c.thread] = c.arg(1)
	return false
}

func (l *loop) mayConnect(c *call) bool {
	rules := l.options.Rules
	if l.options.Route == nil {
		return rules.MaySend(c.addressAt(c.arg(1)))
	}
	var owner unix.Stat_t
	if rules.Connecting != nil && unix.Stat(c.descriptor(0), &owner) == nil {
		rules.Connecting(int(owner.Uid))
	}
	return !l.borrowsAddress(c)
}

// addressAt returns IP:PORT, the path of a Unix socket, or "" for another family.
func (c *call) addressAt(at uint64) string {
	b := c.read(at, unix.SizeofSockaddrAny)
	if addr, ok := parse(b); ok {
		return addr.String()
	}
	return c.absolute(unixPath(b))
}

// strays reports whether a call sends a datagram out of the sandbox.
func (l *loop) strays(c *call) bool {
	sends := []uint64{unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_SENDTO, unix.SYS_SENDMSG, unix.SYS_SENDMMSG}
	if !slices.Contains(sends, c.number()) {
		return false
	}
	var receivers []string
	for _, at := range c.addresses() {
		receivers = append(receivers, c.addressAt(at))
	}
	if s := l.sockets[c.opened(0)]; receivers == nil && s != nil && s.datagrams {
		receivers = []string{s.peer}
	}
	return slices.ContainsFunc(receivers, func(to string) bool {
		toOwnResolver := l.options.Route != nil && strings.HasSuffix(to, ":53")
		return to != "" && !toOwnResolver && !c.overTCP() && !l.options.Rules.MaySend(to)
	})
}

// pretendSent makes a send succeed without being executed.
func (c *call) pretendSent() {
	if *result(&c.regs) = c.arg(2); c.number() == unix.SYS_WRITEV || c.number() == unix.SYS_SENDMSG {
		*result(&c.regs) = uint64(len(c.data()))
	}
	c.become(noCall)
}

// signalsOutsider reports whether a kill() aims at a process that mqlab does not trace, as a start script does that
// ends the earlier instance of its service.
func (c *call) signalsOutsider() bool {
	target := int(int32(c.arg(0)))
	status := statusOf(max(target, -target)) // of the leader of a group; -1 stands for all processes
	if onlyAsks := c.arg(1) == 0; onlyAsks || status == nil || bytes.Contains(status, []byte("State:\tZ")) {
		return false
	}
	return processOf(number(status, "TracerPid:")) != os.Getpid()
}

// follow returns the reader of a connection's TLS, or nil.
func (l *loop) follow(server, connection string) *decrypt.Stream {
	if rules := l.options.Rules; rules != nil && rules.Follow != nil {
		return rules.Follow(server, connection)
	}
	return nil
}
