//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// timekeeper is the part of a loop that keeps the program on Options.Clock.
type timekeeper struct {
	ahead   lead
	bias    time.Duration         // hides the pause of an image from the monotonic clock of its fork
	unwoken time.Duration         // the part of ahead that the sleeping threads have missed
	naps    map[int]int           // how often each thread had gone to sleep before the latest skip
	dials   map[int]*dial         // by process; a process without a dial runs in real time
	unheard map[int]bool          // the threads that were interrupted in a read on a silent connection
	missed  map[int]time.Duration // the skips of each thread that was interrupted and has not stopped yet
	waits   map[int]*wait         // by thread
	dormant map[int]bool          // by thread; see Options.Dormant. It changes under the lock
	tracer  int                   // the loop's own thread
	errands chan func()           // run on that thread
}

func newTimekeeper() timekeeper {
	return timekeeper{
		dormant: map[int]bool{}, unheard: map[int]bool{}, dials: map[int]*dial{}, missed: map[int]time.Duration{}, waits: map[int]*wait{},
		errands: make(chan func(), 1),
	}
}

// board puts the program on its clock until the returned function is called.
func (l *loop) board() (leave func()) {
	c := l.options.Clock
	if c == nil {
		return func() {}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.programs, l.ahead = append(c.programs, l), l.leadOn(c.ahead)
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.programs = slices.DeleteFunc(c.programs, func(p passenger) bool { return p == l })
	}
}

// leadOn returns the program's lead on a clock with some lead.
func (l *loop) leadOn(c lead) lead { return lead{c.wall, c.monotonic + l.bias} }

// errand runs f on the loop's thread and waits for f, unless the program ends.
func (l *loop) errand(f func()) {
	finished := make(chan struct{})
	select {
	case l.errands <- func() { f(); close(finished) }:
	case <-l.done:
	}
	for {
		if len(l.errands) > 0 && !isClosed(l.done) { // the bell may ring just before the loop begins to wait
			l.ring()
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
		ahead := l.leadOn(l.options.Clock.lead())
		step := lead{ahead.of(unix.CLOCK_REALTIME) - l.ahead.of(unix.CLOCK_REALTIME), ahead.monotonic - l.ahead.monotonic}
		l.unwoken, l.ahead = l.unwoken+step.monotonic, ahead
		l.naps = map[int]int{}
		for thread := range l.threads {
			if !l.staysDormant(thread) {
				l.naps[thread] = naps(l.states.status(thread))
			}
		}
		for pid, d := range l.dials {
			_ = d.set(ahead) // has worked before, so it fails only if the process has ended or is in an exec
			if !d.timers || l.dormant[pid] {
				continue
			}
			if err := shortenTimers(pid, step); err != nil {
				l.options.Clock.Spoil(fmt.Errorf("shorten a timer of process %d: %w", pid, err))
			}
		}
	})
}

// staysDormant asks again about a thread that is not dormant, because a new thread takes its name only after a while.
func (l *loop) staysDormant(thread int) bool {
	if l.options.Dormant == nil || l.dormant[thread] {
		return l.dormant[thread]
	}
	name, title := l.states.read(threadFile{thread, "comm"}), l.states.read(threadFile{thread, "cmdline"})
	if !l.options.Dormant(strings.TrimSpace(string(name)), string(title)) {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.dormant[thread] = true
	return true
}

func (l *loop) wake() (woken bool) {
	l.errand(func() {
		for thread, pid := range l.threads { // only this loop writes to the maps
			if leftAlone := l.held[thread] || l.dormant[thread]; leftAlone || l.dials[pid] == nil {
				continue
			}
			if l.unwoken > 0 && l.mayWait(thread) {
				woken = true
				l.missed[thread] += l.missedBy(thread)
				_ = ptrace(unix.PTRACE_INTERRUPT, thread, 0) // fails if the thread has ended
			}
		}
		l.unwoken = 0
	})
	return woken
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
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.dormant, thread)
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
