// Package simclock is the clock of the simulated brokers, and the request with which a driver advances it.
//
// Only delays and the broker's own heartbeats belong on this clock. A timeout for a silent client
// keeps real time, because no client can send anything during a skip.
package simclock

import (
	"slices"
	"sort"
	"sync"
	"time"
)

// Clock runs in real time, and can skip ahead. The zero value is ready to use.
type Clock struct {
	firing sync.Mutex // held while timers fire, which keeps their order

	mu      sync.Mutex
	skipped time.Duration
	timers  []*Timer // earliest first
}

// Timer is a call that waits for its time.
type Timer struct {
	clock *Clock
	due   time.Time
	call  func()
	real  *time.Timer
}

func (c *Clock) now() time.Time { return time.Now().Add(c.skipped) }

// AfterFunc calls f once d has passed. f may start and stop timers, and must not call Advance.
func (c *Clock) AfterFunc(d time.Duration, f func()) *Timer {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := &Timer{clock: c, due: c.now().Add(d), call: f}
	t.real = time.AfterFunc(d, c.fire)
	place := sort.Search(len(c.timers), func(i int) bool { return c.timers[i].due.After(t.due) })
	c.timers = slices.Insert(c.timers, place, t)
	return t
}

// Advance skips time, and returns when the timers that became due have fired. A timer that they start
// counts from the end of the skip, so a periodic timer fires once.
func (c *Clock) Advance(by time.Duration) {
	c.mu.Lock()
	c.skipped += by
	for _, t := range c.timers {
		if left := t.due.Sub(c.now()); left > 0 {
			t.real.Reset(left)
		}
	}
	c.mu.Unlock()
	c.fire()
}

func (c *Clock) fire() {
	c.firing.Lock()
	defer c.firing.Unlock()
	for t := c.takeDue(); t != nil; t = c.takeDue() {
		t.real.Stop()
		t.call()
	}
}

func (c *Clock) takeDue() *Timer {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.timers) == 0 || c.timers[0].due.After(c.now()) {
		return nil
	}
	t := c.timers[0]
	c.timers = slices.Delete(c.timers, 0, 1)
	return t
}

// Left returns the time until the timer fires.
func (t *Timer) Left() time.Duration {
	t.clock.mu.Lock()
	defer t.clock.mu.Unlock()
	return max(0, t.due.Sub(t.clock.now()))
}

// Stop cancels the call, unless the timer is already firing.
func (t *Timer) Stop() {
	t.clock.mu.Lock()
	defer t.clock.mu.Unlock()
	t.real.Stop()
	t.clock.timers = slices.DeleteFunc(t.clock.timers, func(other *Timer) bool { return other == t })
}
