package inject

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

const forLease = "a lease to expire"

func (a *attempt) Outlast(ctx context.Context) error {
	if a.Profile.Subscription.Lease > 0 {
		return a.outlastBroker(ctx)
	}
	first, began := a.Supervisor.Latest(), a.Clock.Wall()
	if !a.Profile.Subscription.Alone && !a.single {
		if err := a.Supervisor.StartSecond(ctx); err != nil {
			return err
		}
		a.awaitSecond(ctx)
	}
	if !a.requeuedByStart(ctx) {
		if err := a.creep(ctx, first, began); err != nil {
			return err
		}
	}
	if a.holds(a.redelivered) {
		a.awaitTurn(ctx, a.acknowledged)
	}
	a.release()
	return a.part(ctx, timing.Woken(a.Profile, false))
}

// requeuedByStart reports whether the job is back before any time has been skipped. That is no sign of
// a lease, because a start may requeue all jobs.
func (a *attempt) requeuedByStart(ctx context.Context) bool {
	if a.Profile.Jobs.Lease > 0 {
		return false
	}
	if a.Profile.Source.Jobs {
		latest := a.Supervisor.Latest()
		a.until(ctx, forSecond, timing.ShortPatience(a.Profile), func() bool { return latest.Polled() || latest.Ended() || a.redelivered() })
	}
	a.Loop.Await(ctx, forSecond, timing.Reaction, func(loop.State) loop.Action {
		return loop.StopIf(a.Clock.AllAsleep()).AtRest() // a busy server may still owe the answer to that poll
	})
	return a.holds(a.redelivered)
}

// outlastBroker is Outlast for a lease that the broker keeps. mqlab takes the message away itself when that time is over.
func (a *attempt) outlastBroker(ctx context.Context) error {
	_, err := a.Loop.Run(ctx, loop.Goal{
		Why:    forLease,
		Within: timing.Overrun(a.Profile, true),
		Held:   a.Supervisor.Latest().ID,
		Next: func(now loop.State) loop.Action {
			if !now.Clock.InStep {
				return loop.Stop()
			}
			return loop.Skip(clock.Shortcut, timing.Skip(now.Passed))
		},
	})
	if err != nil {
		return err
	}
	err = a.Race(ctx)
	a.Ledger.With(func(*ledger.Records) {
		if a.redelivered() {
			a.trial.Held = a.Profile.Subscription.Lease
		}
	})
	return err
}

// creep skips time in small steps until the message of a held instance comes again, and notes when it did.
func (a *attempt) creep(ctx context.Context, first *ledger.Instance, began time.Time) error {
	requests := func() int { return ledger.Locked(a.Ledger, func() int { return first.Requests }) }
	before, profile := requests(), *a.Profile
	var held time.Duration // before the latest step
	var back, over bool
	update := func(ctx context.Context, now loop.State) error {
		a.Supervisor.ReapOther(ctx) //nolint:errcheck // a membership also expires
		back = a.holds(a.redelivered)
		if !back {
			held = a.Clock.Wall().Sub(began)
		}
		profile.Clock.Skips, profile.Clock.Wait = now.Clock.InStep, a.Clock.LongestWait(now.Clock.Skips(clock.Horizon))
		averted := first.Ended() && ledger.ClocksOf(a.Ledger).Averted != ""
		over = averted || held > timing.Overrun(&profile, requests() > before)
		return nil
	}
	next := func(loop.State) loop.Action {
		if back || over {
			return loop.Stop()
		}
		return loop.Skip(clock.Horizon, timing.Creep(held))
	}
	_, err := a.Loop.Run(ctx, loop.Goal{Why: forLease, Held: first.ID, Update: update, Next: next})
	if back {
		held = min(a.Clock.Wall().Sub(began), held+time.Second)
		a.Ledger.With(func(*ledger.Records) { a.trial.Held = max(time.Second, held.Round(time.Second)) })
	}
	return err
}
