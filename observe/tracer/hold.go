//go:build linux && (amd64 || arm64)

package tracer

import (
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// holds is the part of a loop that keeps threads stopped during a call to Options.Change or the like.
type holds struct {
	told      chan int // the threads whose calls have returned
	calling   bool     // a call has begun since the latest wait
	quickCall *time.Timer
	blocked   atomic.Bool // the loop waits for a stop
}

func newHolds() holds {
	const usualThreads = 64 // any further call waits until the loop has room for its thread
	return holds{told: make(chan int, usualThreads), quickCall: time.NewTimer(time.Millisecond)}
}

// hold keeps a thread stopped until tell returns.
func (l *loop) hold(thread int, tell func()) {
	l.mu.Lock()
	l.held[thread] = true
	l.mu.Unlock()
	l.calling = true
	go func() {
		tell()
		select {
		case l.told <- thread:
		case <-l.done:
		}
		for l.blocked.Load() && len(l.told) > 0 { // the bell may ring just before the loop begins to wait
			l.ring()
			time.Sleep(settlePoll)
		}
	}()
}

// awaitQuickCall gives the latest call a moment to return, as most do at once. That is cheaper than the bell.
func (l *loop) awaitQuickCall() {
	if !l.calling {
		return
	}
	l.calling = false
	l.quickCall.Reset(time.Millisecond)
	defer l.quickCall.Stop()
	select {
	case thread := <-l.told:
		l.release(thread)
	case <-l.quickCall.C:
	}
}

// release resumes a held thread, unless the thread was killed in the meantime.
func (l *loop) release(thread int) {
	before := l.before[thread]
	delete(l.before, thread)
	l.mu.Lock()
	alive, failure := l.held[thread], l.failing[thread]
	delete(l.held, thread)
	delete(l.failing, thread)
	l.mu.Unlock()
	if !alive || l.killed.Load() {
		return
	}
	switch c := (&call{thread: thread}); {
	case before != nil:
		before()
	case failure != 0 && c.alive():
		l.fail(c, failure)
	}
	l.resume(thread, 0)
}

// fail lets a held call fail with EIO or EINTR. A connection breaks too, because its request is never answered.
func (l *loop) fail(c *call, failure syscall.Errno) {
	onConnection := unix.ECONNRESET
	if failure == unix.EINTR {
		l.ringAlarm(c.thread)
		onConnection = failure
	}
	if strings.HasPrefix(c.opened(0), "socket:") {
		l.shutdown(c, onConnection)
		return
	}
	c.fail(failure)
}
