//go:build linux && (amd64 || arm64)

package tracer

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// A skip interrupts each waiting thread with PTRACE_INTERRUPT, which involves no signal. The kernel then
// treats the wait in one of three ways:
//   - select and ppoll store the remaining time and start again. paused shortens that time.
//   - epoll_wait fails with EINTR, and the runtime looks at its clock.
//   - futex, nanosleep and poll go on through restart_syscall with the old deadline. restart steps in.

// wait is the latest interrupted call of a thread.
type wait struct {
	number    uint64
	timeout   uint64        // of an epoll_wait
	skipped   time.Duration // the time that the kernel has not counted
	restarted bool          // the kernel has taken up the call again
}

// timedCalls are the calls that a skip shortens.
var timedCalls = []int64{unix.SYS_FUTEX, unix.SYS_NANOSLEEP, unix.SYS_CLOCK_NANOSLEEP, unix.SYS_RESTART_SYSCALL,
	unix.SYS_PPOLL, unix.SYS_PSELECT6, unix.SYS_EPOLL_PWAIT, unix.SYS_EPOLL_PWAIT2, unix.SYS_RT_SIGTIMEDWAIT, sysPoll, sysSelect, sysEpollWait}

// mayWait reports false if a thread is known to be in a call that a skip does not shorten.
func (l *loop) mayWait(thread int) bool {
	var line []byte
	_ = asOwner(thread, func() error {
		if line = l.states.read(threadFile{thread, "syscall"}); line == nil {
			return os.ErrPermission // or the thread has ended
		}
		return nil
	})
	words := strings.Fields(string(line)) // the number and the arguments
	if len(words) < 7 {
		return true
	}
	number, _ := strconv.ParseInt(words[0], 10, 64)
	if slices.Contains(reading, uint32(number)) || number == unix.SYS_RECVMSG {
		file, _ := strconv.ParseUint(words[1], 0, 64)
		l.unheard[thread] = l.silent(thread, file)
		return l.unheard[thread]
	}
	endless := number == unix.SYS_FUTEX && words[4] == "0x0" || number == unix.SYS_RT_SIGTIMEDWAIT && words[3] == "0x0"
	if polls := number == sysEpollWait || number == unix.SYS_EPOLL_PWAIT; polls && l.options.Dormant != nil {
		endless = strings.HasSuffix(words[4], "ffffffff") // an idle session of a database
	}
	return slices.Contains(timedCalls, number) && !endless
}

// paused handles a thread that a skip or a signal has stopped.
func (l *loop) paused(thread int) {
	c := &call{thread: thread}
	if l.options.Clock == nil || !c.alive() {
		return
	}
	l.timeOut(c)
	missed := l.missed[thread]
	delete(l.missed, thread)
	if n := c.number(); (n == unix.SYS_EPOLL_PWAIT || n == sysEpollWait) && int64(*result(&c.regs)) == -int64(unix.EINTR) {
		l.expire(c, missed)
		return
	}
	if !c.restarts() {
		return
	}
	switch c.number() {
	case unix.SYS_PPOLL:
		l.shortenBehind(c, 2, missed, time.Nanosecond)
	case unix.SYS_PSELECT6:
		l.shortenBehind(c, 4, missed, time.Nanosecond)
	case sysSelect:
		l.shortenBehind(c, 4, missed, time.Microsecond)
	default:
		w := l.waits[thread]
		if w == nil || c.number() != unix.SYS_RESTART_SYSCALL && (w.restarted || w.number != c.number()) {
			w = &wait{number: c.number()}
		}
		w.skipped += missed
		l.waits[thread] = w
	}
}

// signaled handles a thread that is about to get a signal. To resume an interrupted sleep, the kernel moves the
// thread back to the start of the call. A handler that ran there would not end the sleep, so the call fails first.
func (l *loop) signaled(thread int, sig unix.Signal) {
	c := &call{thread: thread}
	if l.options.Clock == nil || !c.alive() || !c.beforeSleep() || !inMask(thread, caught, sig) {
		return
	}
	c.regs.SetPC(c.regs.PC() + uint64(len(callInstruction)))
	c.fail(unix.EINTR)
}

// beforeSleep reports whether a thread's next instruction starts a call that any handler would end. ppoll and
// pselect do not count, because they may block the signal or find a ready file.
func (c *call) beforeSleep() bool {
	next := nextCall(&c.regs)
	sleeps := next == unix.SYS_RESTART_SYSCALL || next == unix.SYS_CLOCK_NANOSLEEP && c.arg(1)&unix.TIMER_ABSTIME != 0
	return sleeps && string(c.read(c.regs.PC(), uint64(len(callInstruction)))) == callInstruction
}

// expire lets an interrupted epoll_wait time out when the skips add up to its timeout. Netty answers EINTR
// by waiting for the whole time again.
func (l *loop) expire(c *call, missed time.Duration) {
	if missed == 0 {
		return
	}
	w := l.waits[c.thread]
	if w == nil || w.number != c.number() || w.timeout != c.arg(3) {
		w = &wait{number: c.number(), timeout: c.arg(3)}
	}
	w.skipped += missed
	l.waits[c.thread] = w
	if over(c.arg(3), w.skipped) {
		delete(l.waits, c.thread)
		*result(&c.regs) = 0
		_ = unix.PtraceSetRegs(c.thread, &c.regs)
	}
}

// over reports whether a timeout in milliseconds has passed. A negative timeout never passes.
func over(timeout uint64, skipped time.Duration) bool {
	return int32(timeout) >= 0 && int64(int32(timeout)) <= skipped.Milliseconds()
}

// shortenBehind shortens the remaining time, to which the argument n points.
func (l *loop) shortenBehind(c *call, n int, by, unit time.Duration) {
	if by == 0 {
		return
	}
	if b := c.read(c.arg(n), sizeofTimespec); len(b) == sizeofTimespec && !l.awaitsAnswer(c) {
		shift(b, -by, unit)
		c.write(c.arg(n), b)
	}
}

// restart handles a thread that is about to go on with an interrupted wait.
func (l *loop) restart(c *call) {
	w := l.waits[c.thread]
	if w == nil {
		return
	}
	w.skipped += l.missed[c.thread]
	delete(l.missed, c.thread)
	if w.restarted = true; w.skipped == 0 {
		return
	}
	switch c.which = w.number; c.number() {
	case unix.SYS_FUTEX:
		if c.arg(1)&futexCommand != futexWaitBitset {
			c.fail(0) // a futex may wake without a reason, and its caller then looks at the clock
			return
		}
		c.repeat()
		l.translate(c, c.futexClock(), 3, 0)
	case unix.SYS_NANOSLEEP:
		l.sleepLess(c, 0, w.skipped)
	case unix.SYS_CLOCK_NANOSLEEP:
		if moves(c.arg(0)) {
			l.sleepLess(c, 2, w.skipped)
		}
	case sysPoll:
		if int32(c.arg(2)) >= 0 && !l.awaitsAnswer(c) {
			c.fail(unix.EINTR) // only the runtime knows the remaining time
		}
	}
}

// sleepLess shortens a sleep. The argument n points to its duration, and the next argument to its remainder.
func (l *loop) sleepLess(c *call, n int, by time.Duration) {
	if rest := c.read(c.arg(n+1), sizeofTimespec); len(rest) == sizeofTimespec {
		shift(rest, -by, time.Nanosecond)
		c.repeat()
		l.substitute(c, n, rest)
		return
	}
	// Without a remainder, the sleep ends when the skips alone cover its duration.
	if seconds, skipped := c.word(c.arg(n)), uint64(by/time.Second); seconds < skipped || seconds == skipped && c.word(c.arg(n)+8) <= uint64(by%time.Second) {
		c.fail(0)
	}
}

// awaitsAnswer reports whether a poll or select watches a single connection of the program, and at most one
// other file. Its timeout guards against a silent server, and the server has had no time to answer.
func (l *loop) awaitsAnswer(c *call) bool {
	files := c.watched()
	if len(files) > 2 {
		return false
	}
	connections := slices.DeleteFunc(files, func(file uint64) bool {
		return l.socketOf(c.thread, file) == nil
	})
	return len(connections) == 1 && !l.silent(c.thread, connections[0])
}

func (l *loop) socketOf(thread int, file uint64) *socket {
	return l.sockets[(&call{thread: thread, args: arguments{file}}).opened(0)]
}

// silent reports whether a file is a connection on which no answer will come.
func (l *loop) silent(thread int, file uint64) bool {
	s := l.socketOf(thread, file)
	return s != nil && l.options.Silent != nil && l.options.Silent(cmp.Or(s.relay, s.route))
}

// timeOut ends an interrupted read on a silent connection as its SO_RCVTIMEO would. The kernel fails a read with
// EINTR only if it has such a timeout, and restarts any other.
func (l *loop) timeOut(c *call) {
	if int64(*result(&c.regs)) == -int64(unix.EINTR) && l.unheard[c.thread] {
		again := -int64(unix.EAGAIN)
		*result(&c.regs) = uint64(again)
		_ = unix.PtraceSetRegs(c.thread, &c.regs)
	}
	delete(l.unheard, c.thread)
}

// watched returns the descriptors of a poll or select.
func (c *call) watched() (files []uint64) {
	const sizeofPollfd = 8
	if c.number() == unix.SYS_PPOLL || c.number() == sysPoll {
		for b := range slices.Chunk(c.read(c.arg(0), uint64(uint32(c.arg(1)))*sizeofPollfd), sizeofPollfd) {
			if len(b) == sizeofPollfd {
				files = append(files, uint64(native.Uint32(b)))
			}
		}
		return files
	}
	count := uint64(uint32(c.arg(0)))
	for _, set := range c.args[1:3] { // for reading and for writing
		bits := c.read(set, (count+7)/8)
		for file := range min(count, uint64(8*len(bits))) {
			if bits[file/8]>>(file%8)&1 != 0 && !slices.Contains(files, file) {
				files = append(files, file)
			}
		}
	}
	return files
}
