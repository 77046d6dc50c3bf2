package tracer

import (
	"slices"
	"sync"
	"time"
)

// A server gets settleTimeout to send the answers that a skip has made due.
const (
	settleTimeout = 250 * time.Millisecond
	settlePoll    = 200 * time.Microsecond
)

// Clock is the time of a group of traced programs, and can run ahead of the machine's clock.
// The zero value is ready to use.
//
// A skip does not shorten alarm, setitimer and timer_create, or a wait for the answer on a single
// connection. The kernel keeps stamping files with the machine's time.
type Clock struct {
	skipping sync.Mutex // held during Advance

	mu       sync.Mutex
	ahead    lead
	err      error
	closed   bool
	programs []passenger // in the order of their starts
}

// lead says how far the two kinds of clocks are ahead.
type lead struct{ wall, monotonic time.Duration }

// passenger is a running program on a clock.
type passenger interface {
	// advance sets the clocks of all processes.
	advance()
	// wake makes the sleeping threads look at their timers again, and reports whether any has one.
	wake() bool
	// resting reports whether every thread sleeps, is held or is frozen.
	resting() bool
	// serves reports whether the program is a server; see Options.Route.
	serves() bool
}

// Ahead returns how far the wall clock is ahead.
func (c *Clock) Ahead() time.Duration { return c.lead().wall.Truncate(time.Second) }

// TimersAhead returns how far the monotonic clock is ahead.
func (c *Clock) TimersAhead() time.Duration { return c.lead().monotonic }

func (c *Clock) lead() lead {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ahead
}

// Err returns why the clock cannot be moved, or nil.
func (c *Clock) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return c.err
	}
	return movable()
}

// Spoil records that a program which belongs on the clock runs in real time. Err returns the first reason.
func (c *Clock) Spoil(reason error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err == nil {
		c.err = reason
	}
}

// Close keeps new programs off the clock. They get the machine's time, while running programs stay ahead.
func (c *Clock) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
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

// Skip moves the wall clock and the monotonic clock of all programs by the whole seconds of d.
func (c *Clock) Skip(d time.Duration) { c.Advance(d.Truncate(time.Second), d.Truncate(time.Second)) }

// Advance moves the two clocks by different times. Sleeps and most timers follow the monotonic clock.
// The wall clock saves up the fractions of a second. Advance does nothing if Err returns an error.
//
// All clocks move before any thread wakes, and a server comes to rest before later programs wake.
// A client therefore gets the answer to a blocking request before it looks at its own timeout.
func (c *Clock) Advance(wall, monotonic time.Duration) {
	c.skipping.Lock()
	defer c.skipping.Unlock()
	if wall < 0 || monotonic <= 0 || c.Err() != nil {
		return
	}
	c.mu.Lock()
	c.ahead = lead{c.ahead.wall + wall, c.ahead.monotonic + monotonic}
	c.mu.Unlock()
	programs := c.passengers()
	for _, p := range programs {
		p.advance()
	}
	for _, p := range programs {
		if !p.wake() || !p.serves() {
			continue
		}
		for end := time.Now().Add(settleTimeout); !p.resting() && time.Now().Before(end); {
			time.Sleep(settlePoll)
		}
	}
}

// Idle reports whether every thread of every program sleeps, is held or is frozen. No thread may wake while
// Idle looks, so a program with many threads and a fast timer is never idle. Bound any wait for Idle.
func (c *Clock) Idle() bool {
	return !slices.ContainsFunc(c.passengers(), func(p passenger) bool { return !p.resting() })
}

func (c *Clock) passengers() []passenger {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.programs)
}
