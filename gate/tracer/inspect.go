package tracer

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"time"
)

// Idle reports whether every thread sleeps or is held before a change. alone is true if all
// threads are held.
func (p *Process) Idle() (idle, alone bool) {
	var free []int
	p.mu.Lock()
	for thread := range p.threads {
		if !p.held[thread] {
			free = append(free, thread)
		}
	}
	p.mu.Unlock()
	return !slices.ContainsFunc(free, busy), len(free) == 0
}

// busy reports whether a thread runs, or waits for a processor, a disk or the tracer.
func busy(thread int) bool {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/stat", thread)) // empty if the thread has ended
	at := bytes.LastIndexByte(stat, ')') + 2
	return at < len(stat) && bytes.ContainsAny(stat[at:at+1], "RDt")
}

var signalMask = regexp.MustCompile(`Sig(?:Cgt|Blk):\t(\w+)`)

// Handles reports whether the main process catches a signal or blocks it.
func (p *Process) Handles(s syscall.Signal) bool {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.pid)) // empty if the process has ended
	return slices.ContainsFunc(signalMask.FindAllSubmatch(status, -1), func(m [][]byte) bool {
		mask, err := strconv.ParseUint(string(m[1]), 16, 64)
		return err == nil && mask&(1<<(s-1)) != 0
	})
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
