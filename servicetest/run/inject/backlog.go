package inject

import (
	"cmp"
	"context"

	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// A claim in a single statement has no moment at which a worker could be held. But if the waiting jobs are locked, each
// worker's statement chooses a job and then waits for its row. Unless the claim is atomic, both get the same job.

// startOnBacklog replaces a worker with two that find a batch of jobs, and returns once both have asked for one.
func (a *attempt) startOnBacklog(ctx context.Context, jobs int) (first, second *ledger.Instance, err error) {
	if err := a.await(ctx, timing.Window{Hasty: true}); err != nil {
		return nil, nil, err
	}
	if err := cmp.Or(a.Waiter.AwaitTimedAcks(ctx, a.trial), a.Waiter.Retire(ctx)); err != nil {
		return nil, nil, err
	}
	if err := a.Feeder.Send(ctx, a.trial, make([]int, jobs)...); err != nil {
		return nil, nil, err
	}
	err = a.HoldJobs(ctx, func(locked bool) (err error) {
		if err := a.Supervisor.Start(ctx); err != nil {
			return err
		}
		if first, second, err = a.startSecond(ctx); err != nil {
			return err
		}
		a.Ledger.With(func(r *ledger.Records) { r.Lockstep(first, second, timing.LockstepOf(a.Profile, 0, true)) })
		a.until(ctx, forSecond, timing.Joining(a.Profile), func() bool { return startIsOver(first) && startIsOver(second) })
		if locked {
			a.until(ctx, forSecond, timing.ShortPatience(a.Profile), func() bool { return hasAsked(first) && hasAsked(second) })
			a.Waiter.Quiet(ctx, timing.ShortPatience(a.Profile), timing.FirstQuiet)
		}
		return nil
	})
	return first, second, err
}

// hasAsked needs the lock.
func hasAsked(i *ledger.Instance) bool { return i.Polled() || i.Ended() }
