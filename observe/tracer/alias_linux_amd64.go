package tracer

import (
	"slices"

	"golang.org/x/sys/unix"
)

// A fork keeps the IDs that the image's process and threads have had. A runtime remembers them to signal its threads, and
// a program that saw another process ID might take itself for a child, and leave out its shutdown.
var (
	returnsID = []uint32{unix.SYS_GETPID, unix.SYS_GETPPID, unix.SYS_GETTID}
	// takesID has the arguments with an ID.
	takesID = map[uint32][]int{
		unix.SYS_KILL: {0}, unix.SYS_TKILL: {0}, unix.SYS_TGKILL: {0, 1}, unix.SYS_RT_SIGQUEUEINFO: {0}, unix.SYS_RT_TGSIGQUEUEINFO: {0, 1},
		unix.SYS_SETPGID: {0, 1}, unix.SYS_GETPGID: {0}, unix.SYS_PIDFD_OPEN: {0}, unix.SYS_PRLIMIT64: {0}, unix.SYS_SETPRIORITY: {1},
	}
)

// aliasRules stop the calls of an image and its forks that have an ID.
func aliasRules() []unix.SockFilter {
	f := traceAll(returnsID...)
	for number := range takesID {
		f = append(f, traceAll(number)...)
	}
	return f
}

// renames translates the IDs of a call, and reports whether the call needs nothing more.
func (l *loop) renames(c *call) bool {
	number := uint32(c.number())
	if slices.Contains(returnsID, number) {
		l.after[c.thread] = func(r *unix.PtraceRegs) {
			for alias, id := range l.aliases {
				if *result(r) == uint64(id) {
					*result(r) = uint64(alias)
					_ = unix.PtraceSetRegs(c.thread, r) // fails only if the thread was killed
					return
				}
			}
		}
		return true
	}
	for _, n := range takesID[number] {
		alias := int(int32(c.arg(n)))
		if id, known := l.aliases[alias]; known {
			l.pretend(c, n, uint64(id))
		} else if group, known := l.aliases[-alias]; known {
			l.pretend(c, n, uint64(-group))
		}
	}
	return takesID[number] != nil && number != unix.SYS_KILL // the sandbox has a say in that
}

// pretend replaces an argument until the call returns.
func (l *loop) pretend(c *call, n int, value uint64) {
	earlier, original := l.after[c.thread], c.arg(n)
	c.args[n], *argument(&c.regs, n) = value, value
	_ = unix.PtraceSetRegs(c.thread, &c.regs) // fails only if the thread was killed
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		*argument(r, n) = original
		_ = unix.PtraceSetRegs(c.thread, r) // as above
		if earlier != nil {
			earlier(r)
		}
	}
}
