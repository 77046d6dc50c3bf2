//go:build linux && (amd64 || arm64)

package tracer

import (
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

const (
	futexCommand    = 0x7f // masks the flags of a futex operation
	futexWaitBitset = 9    // takes a deadline; the plain wait takes a duration
	futexRealtime   = 256  // the deadline is on the wall clock
	sizeofTimespec  = 16
)

// clockRules stop the calls that take a deadline or tell the time, and the kernel's restart of an interrupted wait.
func clockRules() []unix.SockFilter {
	const timeout = offsetArgs + 8*3
	return slices.Concat([]unix.SockFilter{
		unless(unix.BPF_JEQ, unix.SYS_FUTEX, 9),
		load(offsetArgs + 8), {Code: unix.BPF_ALU | unix.BPF_AND, K: futexCommand}, unless(unix.BPF_JEQ, futexWaitBitset, 5),
		load(timeout), {Code: unix.BPF_JMP | unix.BPF_JSET, K: ^uint32(0), Jt: 2},
		load(timeout + 4), unless(unix.BPF_JSET, ^uint32(0), 1), give(trace), give(allow),
	},
		traceAll(unix.SYS_RESTART_SYSCALL, unix.SYS_TIMERFD_CREATE), directRules(),
		traceIf(unix.SYS_CLOCK_NANOSLEEP, 1, unix.TIMER_ABSTIME),
		traceIf(unix.SYS_TIMERFD_SETTIME, 1, unix.TFD_TIMER_ABSTIME))
}

// timed handles the calls of clockRules, and reports whether c is such a call.
func (l *loop) timed(c *call) bool {
	if c.number() == unix.SYS_RESTART_SYSCALL {
		l.restart(c)
		return true
	}
	delete(l.missed, c.thread) // the thread was awake
	switch c.number() {
	case unix.SYS_FUTEX:
		l.translate(c, c.futexClock(), 3, 0)
	case unix.SYS_CLOCK_NANOSLEEP:
		l.translate(c, c.arg(0), 2, 0)
	case unix.SYS_TIMERFD_SETTIME:
		l.translate(c, c.timerClock(), 2, sizeofTimespec) // the interval comes first
	case unix.SYS_TIMERFD_CREATE:
		if d := l.dials[l.threads[c.thread]]; d != nil {
			d.timers = true
		}
	case unix.SYS_CLOCK_GETTIME:
		l.addLead(c, c.arg(0), 1)
	case unix.SYS_GETTIMEOFDAY, sysTime:
		l.addLead(c, unix.CLOCK_REALTIME, 0)
	default:
		return false
	}
	return true
}

// moves reports whether a skip moves the clock with this ID.
func moves(clock uint64) bool { return uint32(wallClocks|monotonicClocks)>>uint32(clock)&1 != 0 }

// of returns how far the clock with an ID is ahead.
func (a lead) of(clock uint64) time.Duration {
	switch {
	case uint32(wallClocks)>>uint32(clock)&1 != 0:
		return a.wall.Truncate(time.Second)
	case moves(clock):
		return a.monotonic
	}
	return 0
}

func (c *call) futexClock() uint64 {
	if c.arg(1)&futexRealtime != 0 {
		return unix.CLOCK_REALTIME
	}
	return unix.CLOCK_MONOTONIC
}

// translate turns a deadline on the program's clock into a deadline on the kernel's clock. The
// argument n points to a struct with the deadline at field.
func (l *loop) translate(c *call, clock uint64, n int, field uint64) {
	ahead := l.aheadOf(c.thread, clock)
	if ahead == 0 {
		return
	}
	b := c.read(c.arg(n), field+sizeofTimespec)
	if uint64(len(b)) < field+sizeofTimespec || [sizeofTimespec]byte(b[field:]) == [sizeofTimespec]byte{} { // zero disarms a timer
		return
	}
	shift(b[field:], -ahead, time.Nanosecond)
	l.substitute(c, n, b)
}

// shift adds a time to a struct timespec or timeval, whose fraction has a unit. The result is never zero or less.
func shift(b []byte, by, unit time.Duration) {
	seconds, fraction, perSecond := int64(native.Uint64(b)), int64(native.Uint64(b[8:])), int64(time.Second/unit)
	if seconds < 0 || fraction < 0 { // the kernel refuses the call
		return
	}
	fraction += int64(by / unit)
	if seconds, fraction = seconds+fraction/perSecond, fraction%perSecond; fraction < 0 {
		seconds, fraction = seconds-1, fraction+perSecond
	}
	if seconds < 0 || seconds == 0 && fraction == 0 {
		seconds, fraction = 0, 1
	}
	native.PutUint64(b, uint64(seconds))
	native.PutUint64(b[8:], uint64(fraction))
}

// substitute makes the argument n point to b until the call returns. The program's own struct may be
// shared or constant, so b goes below the used part of the stack.
func (l *loop) substitute(c *call, n int, b []byte) {
	const redZone = 128
	at := (stackPointer(&c.regs) - redZone - uint64(len(b))) &^ 15
	c.write(at, b)
	*argument(&c.regs, n) = at
	_ = unix.PtraceSetRegs(c.thread, &c.regs) // fails only if the thread was killed
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		outcome := *result(r)
		*argument(r, n) = c.arg(n)
		*result(r) = outcome // arm64 has one register for the result and argument 0
		_ = unix.PtraceSetRegs(c.thread, r)
		l.waits[c.thread] = &wait{number: c.number(), skipped: l.missed[c.thread]}
		delete(l.missed, c.thread)
	}
}
