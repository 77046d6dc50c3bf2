package agenda

import (
	"context"
	"errors"
	"time"

	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// Budget is the time of a test. In a shared world it also foresees whether a fault and the last look still fit, because
// a test that ends before that look has no verdict. An experiment has a look of its own, and is simply cut off.
type Budget struct {
	time     timing.Clock
	deadline time.Time     // zero if there is no limit
	Look     time.Duration // the expected time for the last look
	Lines    time.Duration // the expected time for the source lines, once a fault has failed
	longest  time.Duration // of the faults so far, without their long waits
}

// NewBudget returns a budget of which some time has elapsed. A total of 0 is no limit.
func NewBudget(clock timing.Clock, total, elapsed time.Duration) Budget {
	if total == 0 {
		return Budget{}
	}
	return Budget{time: clock, deadline: clock.Now().Add(total - elapsed)}
}

// ErrBudget is the cause of a context that Limit has ended.
var ErrBudget = errors.New(history.LeftOutByBudget)

// Limit returns a context that is cancelled some time before the deadline. The context has no deadline of its own, which
// would make a probe fail just before the context ends.
func (b *Budget) Limit(ctx context.Context, margin time.Duration) (_ context.Context, release func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	if b.deadline.IsZero() {
		return ctx, func() { cancel(nil) }
	}
	stop := b.time.AfterFunc(b.left()-margin, func() { cancel(ErrBudget) })
	return ctx, func() {
		stop()
		cancel(nil)
	}
}

func (b *Budget) left() time.Duration { return b.deadline.Sub(b.time.Now()) }

// Allows reports whether there is time for a fault with some long waits. The estimate has a margin, because a test
// that overruns has no verdict. Neither has a test without a fault, so the first fault is always worth a try.
func (b *Budget) Allows(waits time.Duration) bool {
	if b.deadline.IsZero() || b.longest == 0 {
		return true
	}
	return waits+b.Lines+(b.longest+b.Look)*3/2 < b.left()
}

// Note learns from a finished fault.
func (b *Budget) Note(took, waits time.Duration) {
	if waits == 0 || b.longest == 0 {
		b.longest = max(b.longest, took)
	}
}

// Bound shortens an estimate of the remaining time.
func (b *Budget) Bound(estimate time.Duration) time.Duration {
	if b.deadline.IsZero() {
		return estimate
	}
	return min(estimate, b.left())
}

// longWaits returns how much longer than a crash a fault may take.
func longWaits(kind *fault.Kind, outage, startup time.Duration) time.Duration {
	switch {
	case kind == fault.Outage, kind == fault.OutageKill, kind == fault.RestartBroker:
		return outage
	case kind == fault.Backlog:
		return timing.DefaultPatience
	case kind.Hazard == fault.Instances, kind.Hazard == fault.Slow, kind.Truncates, kind.Lingers():
		return timing.LongFault + startup
	}
	return 0
}
