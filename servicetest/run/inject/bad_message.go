package inject

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func (a *attempt) Endure(ctx context.Context) error { return a.getPast(ctx, a.awaitOthers) }

// getPast waits until the program has got past the bad message. If that message is a request or stays uncommitted,
// it may have been the last of its batch, so only further messages show whether the program is stuck on it.
func (a *attempt) getPast(ctx context.Context, await func(context.Context) error) error {
	if err := await(ctx); err != nil || a.trial.Stall != nil {
		return err
	}
	uncommitted := a.Profile.Source.Commits && a.owesBadMessage()
	if !uncommitted && !a.Profile.Source.Requests {
		return nil
	}
	if err := a.Feeder.Send(ctx, a.trial, make([]int, timing.Several)...); err != nil {
		return err
	}
	return await(ctx)
}

func (a *attempt) awaitOthers(ctx context.Context) error {
	w := timing.Malformed(a.Profile, a.Counts(a.trial))
	if err := a.finish(ctx, w); err != nil {
		return err
	}
	if w.Patience == 0 || !a.onlyAcksAreLate(ctx) {
		return nil
	}
	w.Patience = 0
	return a.finish(ctx, w)
}

// onlyAcksAreLate reports whether a stalled program has settled the malformed message, and has done the
// work of all others.
func (a *attempt) onlyAcksAreLate(ctx context.Context) bool {
	t := a.trial
	if t.Stall == nil || a.Profile.Source.Jobs {
		return false
	}
	a.Prober.Look(ctx)
	return a.Prober.Done(t) && !a.owesBadMessage()
}

func (a *attempt) owesBadMessage() bool {
	return ledger.Any(a.Ledger, a.trial.Messages, func(m *ledger.Message) bool { return m.Malformed && m.Owed > 0 })
}

// Endure first lets the retries of the failing message run out.
func (a lasting) Endure(ctx context.Context) error {
	await := a.exhaustRetries
	if a.Profile.Source.Jobs { // a worker's waits skip by themselves
		await = a.awaitOthers
	}
	err := a.getPast(ctx, await)
	if a.attempts() == 0 {
		a.miss("the program has sent no write for the message that mqlab could make fail")
	}
	return err
}

func (a lasting) exhaustRetries(ctx context.Context) error {
	t, w, passedBy := a.trial, timing.Malformed(a.Profile, a.Counts(a.trial)), false
	trouble := a.trouble("the retries of a bad message", t.FaultKind().Lasts)
	trouble.MostEnds, trouble.Healthy = w.Ends, true
	trouble.Over = func(st ledger.State, passed time.Duration) bool {
		passedBy = a.passedBy(ctx, st, passed)
		return passedBy || a.attempts() >= w.Deliveries
	}
	endured, err := a.Waiter.Endure(ctx, trouble)
	a.Ledger.With(func(*ledger.Records) { t.Outage += endured.Passed })
	switch {
	case err != nil, passedBy:
		return err
	case endured.Down:
		t.Stall = a.Waiter.Describe(a.Prober.State(), endured.Passed, t)
		t.Stall.CrashLoop = a.Supervisor.LastEnd()
	case a.Profile.Source.Requests:
		t.Stall = a.heldUp(endured.Passed)
	case a.attempts() < history.ManyAttempts: // the program may be waiting for its broker
		return a.awaitOthers(ctx)
	default:
		t.Stall = a.Waiter.Describe(a.Prober.State(), endured.Passed, t)
	}
	return nil
}

// passedBy reports whether the other messages no longer wait behind the bad one.
func (a lasting) passedBy(ctx context.Context, st ledger.State, passed time.Duration) bool {
	othersDone := a.finished(ctx, st, a.trial) && a.attempts() > 0
	if !nothingOpen(st) {
		return false
	}
	// No queue owes the work that waits in a service's outbox, so only the probes show whether it is held up.
	mayBeLost := passed > fault.LongOutage.Lasts && !a.Profile.Source.Requests
	return othersDone || mayBeLost
}

// heldUp describes the requests whose work waits behind a call that keeps failing, or returns nil.
func (a lasting) heldUp(waited time.Duration) *history.Stall {
	waiting := ledger.Locked(a.Ledger, func() []string {
		return ledger.Numbers(slices.DeleteFunc(slices.Clone(a.trial.Messages), a.Prober.Finished))
	})
	if waiting == nil || a.attempts() == 0 {
		return nil
	}
	return &history.Stall{Waited: waited, Owed: waiting}
}
