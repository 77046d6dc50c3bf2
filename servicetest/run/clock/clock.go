// Package clock keeps the program's time: whether it may skip, by how much, and when it returns to the real time.
// When it skips is decided in package loop.
//
// # What keeps real time
//
//   - alarm and setitimer, the stamps of files, a real broker, and any server that mqlab has not started.
//   - A timer that reads the time of day ignores a nudge, as the heartbeat of Kafka's Java client does.
//   - A simulated broker follows a skip with its heartbeats and delays, but no session or lock of a connected client expires
//     by one.
package clock

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Time is the clock of the program and of mqlab's servers; see tracer.Clock.
type Time interface {
	Skip(d time.Duration)
	Idle() bool
	Err() error
	// Reset gives the programs that start from now on the machine's time.
	Reset()
}

// timers is a Time whose monotonic clock can move alone.
type timers interface{ Nudge(d time.Duration) }

// Broker is a source whose broker may be on the program's clock.
type Broker interface {
	SharesClock() bool
	AdvanceClock(ctx context.Context, by time.Duration) error
	NextDue(ctx context.Context) (in time.Duration, place string, err error)
}

// Fence keeps the program away from the user's servers; see launch.Fence.
type Fence interface {
	Serves(server string) bool
	Sealed() bool
	Refused() []string
}

// Clock is the time of a test. Its embedded clock tells the real time.
type Clock struct {
	timing.Clock
	Time     Time   // nil: real time
	Broker   Broker // may be nil
	Fence    Fence  // may be nil, except for a job queue
	Ledger   *ledger.Ledger
	Profile  *history.Profile
	Course   *history.Course
	Progress *progress.Reporter
	Wait     time.Duration // the user's bound for a wait, or 0

	skipped, nudged atomic.Int64
	stallSkips      atomic.Bool // the time of day may skip in a stall, as of the latest call to Facts
	leases          leases
	shortening      int // the calls to ShortenPolls that are still in force
	slowTimer       bool
	declined        bool
	staysAhead      bool
	aligned         time.Duration // the skipped time at the latest return to the real time
	setback         time.Duration // how far in the future a stored time may lie because of such a return
}

// Since returns the real time since t.
func (c *Clock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

// Wall returns the real time plus all skips of both clocks. Any goroutine may call it.
func (c *Clock) Wall() time.Time { return c.Now().Add(time.Duration(c.skipped.Load())) }

// Timers is Wall plus the skips of the timers alone.
func (c *Clock) Timers() time.Time { return c.Wall().Add(time.Duration(c.nudged.Load())) }

// AdvanceAll moves both clocks. The broker comes last, because a marker may expire during a message's delay.
func (c *Clock) AdvanceAll(ctx context.Context, d time.Duration, withBroker bool) error {
	c.advanceBoth(d)
	c.noteAhead()
	if !withBroker {
		return nil
	}
	return c.Broker.AdvanceClock(ctx, d)
}

func (c *Clock) advanceBoth(d time.Duration) {
	c.Ledger.With(func(r *ledger.Records) { r.Skipped(d) })
	c.skipped.Add(int64(d))
	c.Time.Skip(d)
}

func (c *Clock) noteAhead() { c.Course.Ahead = time.Duration(c.skipped.Load()) }

// AdvanceDeadlines moves the timers while a write is stalled. A deadline may be a time of day, so that clock moves too,
// as far as it would in an outage. Any goroutine may call it.
func (c *Clock) AdvanceDeadlines(d time.Duration) {
	var both time.Duration
	if c.stallSkips.Load() {
		both = c.SafeSkip(d, Hold{}).Truncate(time.Second)
	}
	if both > 0 {
		c.advanceBoth(both)
	}
	if d > both {
		c.AdvanceTimers(d - both)
	}
}

// AdvanceTimers moves the monotonic clock alone. Any goroutine may call it.
func (c *Clock) AdvanceTimers(d time.Duration) {
	c.Time.(timers).Nudge(d)
	c.nudged.Add(int64(d))
	c.Ledger.With(func(r *ledger.Records) { r.Latest().Nudged += d })
}

// AllAsleep reports whether every process on the clock sleeps, including mqlab's servers.
func (c *Clock) AllAsleep() bool { return c.Time == nil || c.Time.Idle() }

// NextDue returns the time until the broker releases a delayed message, or 0 if no skip for a purpose would get there.
func (c *Clock) NextDue(ctx context.Context, p Purpose) (time.Duration, error) {
	if !c.Facts().MovesBroker(p) {
		return 0, nil
	}
	in, place, err := c.Broker.NextDue(ctx)
	if place == "" || in > timing.SkippedWait {
		return 0, err
	}
	return max(in, timing.Tick), err
}

// Horizon returns how long a program gets to settle if its clock skips.
func (c *Clock) Horizon() time.Duration { return timing.Horizon(c.Wait) + c.setback }

// RealHorizon is Horizon for a clock that cannot skip.
func (c *Clock) RealHorizon(patience time.Duration) time.Duration {
	return timing.RealHorizon(c.Profile, cmp.Or(c.Wait, patience))
}

// LongestWait bounds the wait for a lease.
func (c *Clock) LongestWait(skips bool) time.Duration {
	if skips {
		return cmp.Or(c.Wait, timing.SkippedWait)
	}
	return cmp.Or(c.Wait, timing.RealWait)
}

// ShortenPolls keeps the program's long polls from timing out while minutes skip. Call it before the program's last
// message or start, after which it begins its next long poll.
func (c *Clock) ShortenPolls() (restore func()) {
	skips := c.Facts().WallMoves
	c.shortening++
	c.Ledger.With(func(r *ledger.Records) { r.Clocks.Settling = skips })
	return func() {
		c.shortening--
		c.Ledger.With(func(r *ledger.Records) { r.Clocks.Settling = skips && (c.slowTimer || c.shortening > 0) })
	}
}
