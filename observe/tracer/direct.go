//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"
	"time"

	"golang.org/x/sys/unix"
)

// directRules stop a program that asks the kernel for the time without the vDSO, as some builds of gRPC do.
// The vDSO may make the same calls, and its wrappers add the seconds already. The filter cannot know the
// vDSO's address, but it knows where in a page those calls stand.
func directRules() []unix.SockFilter {
	const offsetCaller, processClock, threadClock = 8, unix.CLOCK_PROCESS_CPUTIME_ID, unix.CLOCK_THREAD_CPUTIME_ID
	v, _ := patched() // without a copy, no clock moves
	rest := []unix.SockFilter{load(offsetCaller), {Code: unix.BPF_ALU | unix.BPF_AND, K: pageSize - 1}}
	for at := range v {
		if bytes.HasPrefix(v[at:], []byte(callInstruction)) {
			rest = append(rest, unless(unix.BPF_JEQ, uint32(at+len(callInstruction))%pageSize, 1), give(allow))
		}
	}
	rest = append(rest, give(trace))
	jump := func(distance uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JA, K: distance}
	}
	return append([]unix.SockFilter{
		unless(unix.BPF_JEQ, unix.SYS_GETTIMEOFDAY, 1), jump(11),
		unless(unix.BPF_JEQ, sysTime, 1), jump(9),
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_CLOCK_GETTIME, Jt: 1}, jump(uint32(7 + len(rest))), // to the next rule
		load(offsetArgs), unless(unix.BPF_JEQ, processClock, 1), give(allow), unless(unix.BPF_JEQ, threadClock, 1), give(allow),
		unless(unix.BPF_JGT, unix.CLOCK_TAI, 1), give(allow),
	}, rest...)
}

// addLead moves the time that a call returns. The argument n points to the seconds.
func (l *loop) addLead(c *call, clock uint64, n int) {
	ahead := l.aheadOf(c.thread, clock)
	seconds := uint64(ahead / time.Second)
	if ahead == 0 {
		return
	}
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		if int64(*result(r)) < 0 {
			return
		}
		if b := c.read(c.arg(n), sizeofTimespec); c.number() == unix.SYS_CLOCK_GETTIME && len(b) == sizeofTimespec {
			shift(b, ahead, time.Nanosecond)
			c.write(c.arg(n), b)
		} else if c.arg(n) != 0 {
			c.write(c.arg(n), native.AppendUint64(nil, c.word(c.arg(n))+seconds))
		}
		if c.number() == sysTime {
			*result(r) += seconds
			_ = unix.PtraceSetRegs(c.thread, r) // fails only if the thread was killed
		}
	}
}
