//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// timekeeper is the part of a loop that keeps the program on Options.Clock.
type timekeeper struct {
	ahead   lead
	unwoken time.Duration         // the part of ahead that the sleeping threads have missed
	naps    map[int]int           // how often each thread had gone to sleep before the latest skip
	dials   map[int]*dial         // by process; a process without a dial runs in real time
	unheard map[int]bool          // the threads that were interrupted in a read on a silent connection
	missed  map[int]time.Duration // the skips of each thread that was interrupted and has not stopped yet
	waits   map[int]*wait         // by thread
	tracer  int                   // the loop's own thread
	errands chan func()           // run on that thread
}

func newTimekeeper() timekeeper {
	return timekeeper{unheard: map[int]bool{}, dials: map[int]*dial{}, missed: map[int]time.Duration{}, waits: map[int]*wait{}, errands: make(chan func(), 1)}
}

// board puts the program on its clock until the returned function is called.
func (l *loop) board() (leave func()) {
	c := l.options.Clock
	if c == nil {
		return func() {}
	}
	l.tracer = unix.Gettid()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.programs, l.ahead = append(c.programs, l), c.ahead
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.programs = slices.DeleteFunc(c.programs, func(p passenger) bool { return p == l })
	}
}

// bell ends the loop's wait for a stop. The Go runtime catches this signal and ignores it.
const bell = unix.Signal(61)

// hangBell keeps the kernel from restarting a call that the bell has interrupted.
var hangBell = sync.OnceFunc(func() {
	const restart, sizeofMask = 0x10000000, 8 // SA_RESTART
	var action struct{ handler, flags, restorer, mask uint64 }
	_, _, _ = unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(bell), 0, uintptr(unsafe.Pointer(&action)), sizeofMask, 0, 0)
	action.flags &^= restart
	_, _, _ = unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(bell), uintptr(unsafe.Pointer(&action)), 0, sizeofMask, 0, 0)
})

// errand runs f on the loop's thread and waits for f, unless the program ends.
func (l *loop) errand(f func()) {
	hangBell()
	finished := make(chan struct{})
	select {
	case l.errands <- func() { f(); close(finished) }:
	case <-l.done:
	}
	for {
		if len(l.errands) > 0 && !isClosed(l.done) { // the bell may ring just before the loop begins to wait
			_ = unix.Tgkill(os.Getpid(), l.tracer, bell)
		}
		select {
		case <-finished:
			return
		case <-l.done:
			return
		case <-time.After(time.Millisecond):
		}
	}
}

func (l *loop) advance() {
	l.errand(func() {
		ahead := l.options.Clock.lead()
		step := lead{ahead.of(unix.CLOCK_REALTIME) - l.ahead.of(unix.CLOCK_REALTIME), ahead.monotonic - l.ahead.monotonic}
		l.unwoken, l.ahead = l.unwoken+step.monotonic, ahead
		l.naps = map[int]int{}
		for thread := range l.threads {
			l.naps[thread] = naps(l.states.status(thread))
		}
		for pid, d := range l.dials {
			_ = d.set(ahead) // has worked before, so it fails only if the process has ended or is in an exec
			if !d.timers {
				continue
			}
			if err := shortenTimers(pid, step); err != nil {
				l.options.Clock.Spoil(fmt.Errorf("shorten a timer of process %d: %w", pid, err))
			}
		}
	})
}

func (l *loop) wake() {
	l.errand(func() {
		for thread, pid := range l.threads { // only this loop writes to the maps
			if l.unwoken > 0 && l.dials[pid] != nil && !l.held[thread] && l.mayWait(thread) {
				l.missed[thread] += l.missedBy(thread)
				_ = ptrace(unix.PTRACE_INTERRUPT, thread, 0) // fails if the thread has ended
			}
		}
		l.unwoken = 0
	})
}

// missedBy returns the part of the latest skip that belongs to a thread's wait. A wait that has begun
// since the clock moved keeps its length, but the thread must still look at the clock.
func (l *loop) missedBy(thread int) time.Duration {
	if before, known := l.naps[thread]; !known || before != naps(l.states.status(thread)) {
		return time.Nanosecond
	}
	return l.unwoken
}

// naps returns how often a thread has gone to sleep.
func naps(status []byte) int { return number(status, "\nvoluntary_ctxt_switches:") }

func (l *loop) serves() bool {
	return l.options.Route == nil || l.options.Rules != nil && l.options.Rules.Server
}

// forNewProgram returns the clock on which a program starts.
func (c *Clock) forNewProgram() *Clock {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return new(Clock)
	}
	return c
}

// setClock puts a stopped process on the clock. The process has just loaded an executable, or was forked.
func (l *loop) setClock(pid int, loaded bool) {
	if l.options.Clock == nil || !loaded && !isClosed(l.loaded) {
		return
	}
	l.dropClock(pid)
	d, err := openDial(pid, loaded, l.ahead)
	if err == nil {
		l.dials[pid] = d
	} else if (&call{thread: pid}).alive() {
		name, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
		l.options.Clock.Spoil(fmt.Errorf("move the clock of process %d %s: %w", pid, name, err))
	}
}

// dropClock forgets a thread that has ended or has loaded an executable.
func (l *loop) dropClock(thread int) {
	if d := l.dials[thread]; d != nil {
		_ = d.memory.Close()
	}
	delete(l.dials, thread)
	delete(l.missed, thread)
	delete(l.unheard, thread)
	delete(l.waits, thread)
}

// aheadOf returns how far a clock of a thread is ahead.
func (l *loop) aheadOf(thread int, clock uint64) time.Duration {
	if l.dials[l.threads[thread]] == nil {
		return 0
	}
	return l.ahead.of(clock)
}

// noteFrozen records whether a signal such as SIGSTOP keeps a thread stopped.
func (l *loop) noteFrozen(thread int, frozen bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if delete(l.frozen, thread); frozen {
		l.frozen[thread] = true
	}
}
