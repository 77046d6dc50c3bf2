package experiment

import (
	"context"
	"errors"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Budget is the time of a test. An experiment that is still running at its end is cut off.
type Budget struct {
	time     timing.Clock
	deadline time.Time // zero if there is no limit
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

// Bound shortens an estimate of the remaining time.
func (b *Budget) Bound(estimate time.Duration) time.Duration {
	if b.deadline.IsZero() {
		return estimate
	}
	return min(estimate, b.left())
}
