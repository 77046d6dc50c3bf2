package explore

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
)

// budget decides whether a fault and the last look still fit into a test's time.
type budget struct {
	clock    timing.Clock
	deadline time.Time     // zero if there is no limit
	look     time.Duration // the expected time for the last look
	longest  time.Duration // of the faults so far, without their long waits
}

func newBudget(clock timing.Clock, total, elapsed time.Duration) budget {
	if total == 0 {
		return budget{}
	}
	return budget{clock: clock, deadline: clock.Now().Add(total - elapsed)}
}

// limit returns a context that is cancelled at the deadline. The context has no deadline of its own, which would
// make a probe fail just before the context ends.
func (b *budget) limit(ctx context.Context) (_ context.Context, release func()) {
	ctx, cancel := context.WithCancel(ctx)
	if b.deadline.IsZero() {
		return ctx, cancel
	}
	stop := b.clock.AfterFunc(b.left(), cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

func (b *budget) left() time.Duration { return b.deadline.Sub(b.clock.Now()) }

// allows reports whether there is time for a fault with some long waits. The estimate has a margin, because a test
// that overruns has no verdict. Neither has a test without a fault, so the first fault is always worth a try.
func (b *budget) allows(waits time.Duration) bool {
	return b.deadline.IsZero() || b.longest == 0 || waits+(b.longest+b.look)*3/2 < b.left()
}

// note learns from a finished fault.
func (b *budget) note(took, waits time.Duration) {
	if waits == 0 || b.longest == 0 {
		b.longest = max(b.longest, took)
	}
}

// bound shortens an estimate of the remaining time.
func (b *budget) bound(estimate time.Duration) time.Duration {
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
