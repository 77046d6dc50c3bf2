package runtest

import (
	"context"
	"sync"
	"time"
)

// Clock is the clock of a world's programs.
type Clock struct {
	mu      sync.Mutex
	ahead   time.Duration
	skipped chan struct{} // closed by the next skip
}

// Skip implements clock.Time.
func (c *Clock) Skip(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.skipped != nil {
		close(c.skipped)
	}
	c.ahead, c.skipped = c.ahead+d, nil
}

// Idle implements clock.Time.
func (*Clock) Idle() bool { return true }

// Err implements clock.Time.
func (*Clock) Err() error { return nil }

// Reset implements clock.Time.
func (*Clock) Reset() {}

// Ahead returns the time that has skipped.
func (c *Clock) Ahead() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ahead
}

// Now also returns a channel that the next skip closes.
func (c *Clock) Now() (_ time.Time, skipped <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.skipped == nil { // a channel from outside a synctest bubble would keep its time from moving
		c.skipped = make(chan struct{})
	}
	return time.Now().Add(c.ahead), c.skipped
}

// sleep reports whether ctx has outlived a pause.
func (c *Clock) sleep(ctx context.Context, d time.Duration) bool {
	now, skipped := c.Now()
	for end := now.Add(d); now.Before(end) && ctx.Err() == nil; now, skipped = c.Now() {
		select {
		case <-ctx.Done():
		case <-skipped:
		case <-time.After(end.Sub(now)):
		}
	}
	return ctx.Err() == nil
}

// Every gives each instance a timer, which ends with it.
func (c *Clock) Every(d time.Duration, job func(*Process)) func(*Process) {
	return func(p *Process) {
		go func() {
			for c.sleep(p.Ctx, d) {
				job(p)
			}
		}()
	}
}
