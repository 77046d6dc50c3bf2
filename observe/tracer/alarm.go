//go:build linux && (amd64 || arm64)

package tracer

import (
	"time"

	"golang.org/x/sys/unix"
)

// alarm is the timeout that a process has set with alarm or setitimer.
type alarm struct {
	due time.Time
	// early is set once Process.Alarm has rung it. The kernel knows nothing of that, and rings it again.
	early, delivered bool
}

// setsAlarm notes a call that sets or cancels an alarm, and reports whether c is such a call. A timer that repeats
// is no timeout.
func (l *loop) setsAlarm(c *call) bool {
	var in time.Duration
	switch c.number() {
	case sysAlarm:
		in = time.Duration(uint32(c.arg(0))) * time.Second
	case unix.SYS_SETITIMER:
		if c.arg(0) != uint64(unix.ItimerReal) {
			return true
		}
		if interval := c.arg(1); c.timeval(interval) == 0 {
			in = c.timeval(interval + sizeofTimespec)
		}
	default:
		return false
	}
	l.alarms[l.threads[c.thread]] = alarm{due: time.Now().Add(in)}
	return true
}

func (c *call) timeval(at uint64) time.Duration {
	return time.Duration(c.word(at))*time.Second + time.Duration(c.word(at+8))*time.Microsecond
}

// alarmed reports whether an alarm would interrupt a thread's call and run a handler. The kernel prefers the main thread.
func (l *loop) alarmed(thread int) bool {
	a := l.alarms[thread]
	if a.early || time.Now().After(a.due) {
		return false
	}
	return inMask(thread, caught, unix.SIGALRM) && !inMask(thread, blocked, unix.SIGALRM)
}

func (l *loop) ringAlarm(thread int) {
	l.alarms[thread] = alarm{early: true}
	_ = unix.Tgkill(thread, thread, unix.SIGALRM) // fails if the thread was killed
}

// repeatsAlarm reports whether a signal is the second ring of an alarm, which the program must not get.
func (l *loop) repeatsAlarm(thread int, sig unix.Signal) bool {
	pid := l.threads[thread]
	switch a := l.alarms[pid]; {
	case sig != unix.SIGALRM, !a.early:
		return false
	case a.delivered:
		delete(l.alarms, pid)
		return true
	}
	l.alarms[pid] = alarm{early: true, delivered: true}
	return false
}
