package explore

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

func (a overlap) Outlast(ctx context.Context) error {
	if a.profile.Subscription.Lease > 0 {
		return a.outlastBroker(ctx)
	}
	return a.waiter.skipper.excursion(func() error {
		first := a.supervisor.program
		began := a.waiter.skipper.now()
		if !a.profile.Subscription.Alone && !a.single {
			if err := a.supervisor.startSecond(ctx); err != nil {
				return err
			}
			a.awaitSecond(ctx)
		}
		if a.profile.Jobs.Lease == 0 && a.requeuedByStart(ctx) {
			a.awaitTurn(ctx, acknowledged)
		} else if held, back := a.creep(ctx, first, began); back {
			a.ledger.With(func(*ledger.Records) { a.trial.Held = max(time.Second, held.Round(time.Second)) })
			a.awaitTurn(ctx, acknowledged)
		}
		a.ledger.With((*ledger.Records).Release)
		return a.part(ctx, timing.Woken(a.profile, false))
	})
}

// requeuedByStart reports whether the job is back before any time has been skipped. That is no sign of
// a lease, because a start may requeue all jobs. The start is over only when the servers are idle too.
func (a overlap) requeuedByStart(ctx context.Context) bool {
	if s := a.waiter.skipper; s.skips() {
		timing.Until(ctx, a.clock, timing.Reaction, s.time.Idle)
		s.awaitCalm(ctx)
	}
	return a.until(ctx, 0, a.redelivered)
}

// outlastBroker is Outlast for a lease that runs on the broker's clock. That clock does not skip, so
// mqlab takes the message away itself.
func (a overlap) outlastBroker(ctx context.Context) error {
	s := a.waiter.skipper
	s.review()
	if s.profile.Clock.Skips {
		s.pass(ctx, func(passed time.Duration) time.Duration {
			return min(timing.Skip(passed), (timing.Overrun(a.profile, true) - passed).Truncate(time.Second))
		})
	}
	err := a.Race(ctx)
	a.ledger.With(func(*ledger.Records) {
		if a.redelivered() {
			a.trial.Held = a.profile.Subscription.Lease
		}
	})
	return err
}

// creep skips time in small steps until the message of a held instance comes again. held is the time
// before the last step.
func (a overlap) creep(ctx context.Context, first *ledger.Instance, began time.Time) (held time.Duration, back bool) {
	s := a.waiter.skipper
	s.review()
	requests := func() int { return ledger.Read(a.ledger, func(*ledger.Records) int { return first.Requests }) }
	before := requests()
	s.pass(ctx, func(time.Duration) time.Duration {
		if back = a.until(ctx, 0, a.redelivered); back {
			return 0
		}
		if held = s.now().Sub(began); held > timing.Overrun(a.profile, requests() > before) || first.Ended() && s.averted() {
			return 0
		}
		return timing.Creep(held)
	})
	return max(held, min(s.now().Sub(began), held+time.Second)), back
}
