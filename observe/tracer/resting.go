//go:build linux && (amd64 || arm64)

package tracer

import (
	"maps"
	"slices"

	"golang.org/x/sys/unix"
)

// resting reads the states of all threads. During a reading, a thread may create or wake another thread and go to
// sleep, which shows in the CPU time of its process. A single reading is not enough, because the kernel shows a thread
// as sleeping shortly before it adds up that time.
func (l *loop) resting() bool {
	before := l.cpuTimes()
	for range 2 {
		if !l.asleep() || !maps.Equal(before, l.cpuTimes()) {
			return false
		}
	}
	return true
}

// asleep reports whether each free thread and the loop's own thread were sleeping when it looked at them.
func (l *loop) asleep() bool {
	l.mu.Lock()
	free := slices.DeleteFunc(append(l.free(), l.tracer), func(thread int) bool { return l.frozen[thread] || l.dormant[thread] })
	l.mu.Unlock()
	return !l.states.anyBusy(free)
}

// cpuTimes returns the CPU time of each process and of the loop's own thread, by the ID of its clock.
func (l *loop) cpuTimes() map[int32]unix.Timespec {
	times := map[int32]unix.Timespec{threadClock(l.tracer): {}}
	l.mu.Lock()
	for thread, pid := range l.threads {
		if !l.dormant[thread] {
			times[processClock(pid)] = unix.Timespec{}
		}
	}
	l.mu.Unlock()
	for clock, t := range times {
		_ = unix.ClockGettime(clock, &t) // fails if the process has ended
		times[clock] = t
	}
	return times
}

// processClock is clock_getcpuclockid(3).
func processClock(pid int) int32 {
	const exact = 2 // CPUCLOCK_SCHED
	return ^int32(pid)<<3 | exact
}

// threadClock is pthread_getcpuclockid(3).
func threadClock(thread int) int32 {
	const perThread = 4
	return processClock(thread) | perThread
}
