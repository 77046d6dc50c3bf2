package tracer

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Idle reports whether every thread sleeps or is held before a change, and none is connecting. alone is true if all
// threads are held. Idle takes a single sample, so threads that take turns can look idle; see Clock.Idle.
func (p *Process) Idle() (idle, alone bool) {
	p.mu.Lock()
	free := p.free()
	p.mu.Unlock()
	return !p.states.anyBusy(free) && !p.connecting(), len(free) == 0
}

// connecting reports whether the program waits for the tracer to resolve a name or to open a relay, for its sandbox,
// or for the greeting of a server.
func (p *Process) connecting() bool {
	if rules := p.options.Rules; rules != nil && rules.Busy != nil && rules.Busy() {
		return true
	}
	return p.dialing.Load() > 0 || p.resolving() || p.greetings.pending()
}

// free returns the threads that are not held. The caller holds the lock.
func (p *Process) free() []int {
	free := slices.Collect(maps.Keys(p.newborn))
	for thread := range p.threads {
		if !p.held[thread] {
			free = append(free, thread)
		}
	}
	return free
}

// Handles reports whether the main process catches a signal or blocks it.
func (p *Process) Handles(s syscall.Signal) bool {
	return inMask(p.pid, caught, s) || inMask(p.pid, blocked, s)
}

// The labels of a thread's signal masks in /proc.
const caught, blocked = "SigCgt:", "SigBlk:"

func inMask(thread int, label string, s syscall.Signal) bool {
	_, rest, _ := strings.Cut(string(statusOf(thread)), label)
	var mask uint64
	_, _ = fmt.Sscanf(rest, "%x", &mask) // mask then stays 0
	return mask>>(s-1)&1 != 0
}

// bookkeeping matches removed files, SQLite's index, LMDB's locks, semaphores, and the
// counters of the JVM and of Prometheus.
var bookkeeping = regexp.MustCompile(` \(deleted\)$|-shm$|/lock\.mdb$|^/dev/shm/sem\.|/hsperfdata_|/(counter|gauge|histogram|summary)_[\w-]+\.db$`)

// Mapped returns the files that the program has mapped for writing. The tracer does not see
// writes to these files.
func (p *Process) Mapped() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.mapped)), bookkeeping.MatchString)
}

// Queried returns when the program last sent data to a server or locked a file, as SQLite does
// for every query.
func (p *Process) Queried() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.queried
}
