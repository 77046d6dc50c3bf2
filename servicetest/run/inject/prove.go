package inject

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// prove ends a fault by showing that the program still takes new work. A program that can never start again
// would otherwise pass if the fault came after the work of its own message.
func (a *attempt) prove(ctx context.Context) (err error) {
	t := a.trial
	switch {
	case t.Stall != nil, a.Feeder.Exhausted():
		return nil
	case a.Profile.Source.Requests:
		return a.proveService(ctx)
	case !a.struck(), a.proved():
		return nil
	}
	a.Ledger.With((*ledger.Records).DisarmSecondKill)
	if send, err := a.BeforeFollowUp(ctx, t); !send {
		return err
	}
	defer a.markRecovery()()
	if err := a.sendFollowUp(ctx); err != nil || t.Stall != nil {
		return err
	}
	t.Stall, err = a.Feeder.Await(ctx, timing.FollowUp(a.Profile), a.latestOnly())
	return err
}

// sendFollowUp does not let a failed call pass for a new message.
func (a *attempt) sendFollowUp(ctx context.Context) error {
	if a.Feeder.CallsProgram() {
		return a.callUntilAnswered(ctx)
	}
	return a.Feeder.Send(ctx, a.trial, 0)
}

// markRecovery returns a function that drops the later moments of the recovery, because they belong to new messages.
func (a *attempt) markRecovery() (cut func()) {
	length := ledger.Locked(a.Ledger, func() int { return len(a.trial.Recovery) })
	return func() {
		a.Ledger.With(func(*ledger.Records) { a.trial.Recovery = a.trial.Recovery[:length] })
	}
}

func (a *attempt) sentSinceStrike() bool {
	return len(a.trial.Messages) > a.trial.Fed+max(1, a.trial.Fault.Messages)
}

// proved reports whether the running instance has had to do the work of a message since the strike.
func (a *attempt) proved() bool {
	latest := a.Supervisor.Latest()
	if !a.holds(func() bool { return latest.Used && !latest.Killed }) {
		return false
	}
	if a.Feeder.CallsProgram() { // a job that has come back shows nothing of the API
		return a.sentSinceStrike() && !a.holds(func() bool { return ledger.Last(a.trial).Optional })
	}
	if a.sentSinceStrike() || a.trial.FaultKind().Spoils() {
		return true
	}
	return slices.Contains(a.left, 0) && a.Prober.Done(a.trial)
}

// proveService is prove for a service. A failed request may leave no trace, so one that refuses every request would
// otherwise pass.
func (a *attempt) proveService(ctx context.Context) error {
	if a.followedUp {
		return nil
	}
	a.followedUp = true
	if send, err := a.BeforeFollowUp(ctx, a.trial); !send {
		return err
	}
	cut, recovered := a.markRecovery(), a.Prober.Done(a.trial)
	if err := a.callUntilAnswered(ctx); err != nil || a.trial.Stall != nil {
		return err
	}
	err := a.finish(ctx, timing.FollowUp(a.Profile))
	if recovered || !a.Prober.Done(a.trial) {
		cut()
	}
	return err
}

func (a *attempt) callUntilAnswered(ctx context.Context) error {
	t := a.trial
	for began, attempts := a.Clock.Now(), 1; ; attempts++ {
		failure, err := a.Feeder.Request(ctx, t)
		if failure == "" {
			return err
		}
		if waited := a.Clock.Since(began); waited > a.Patience {
			t.Stall = a.Waiter.Describe(a.Prober.State(), waited, t)
			t.Stall.Failure = failure
			return nil
		}
		a.Loop.Pause(ctx, "the answer to a request", timing.RetryPause(attempts))
	}
}
