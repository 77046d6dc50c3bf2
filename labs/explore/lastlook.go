package explore

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// lastLook starts the program once more, waits until nothing moves, and reads the probes. It
// returns how long it has waited for late work.
func (in *injector) lastLook(ctx context.Context, trials []*ledger.Trial) (waited time.Duration, err error) {
	in.progress(Progress{Phase: LastLook})
	if err := in.waiter.retire(ctx); err != nil {
		return 0, err
	}
	if in.course.Stuck { // the program has had its time
		in.waiter.patience = min(in.waiter.patience, timing.ShortPatience(in.profile))
	}
	w := timing.Last(in.profile)
	stall, err := in.waiter.await(ctx, w, trials...)
	if err != nil {
		return 0, err
	}
	if stall != nil && !in.course.Stuck {
		stall.LastLook = true
		in.ledger.With(func(r *ledger.Records) { r.Current.Stall = stall })
	}
	in.course.Stuck = stall != nil
	swept, err := in.awaitSweeper(ctx, trials)
	if err != nil {
		return 0, err
	}
	if waited = swept + w.Missing; in.prober.done(trials...) {
		waited = swept + w.Complete
	}
	if _, err := in.source.Pending(ctx); err != nil {
		return 0, err
	}
	return waited, in.prober.lookAtLast(ctx)
}

// awaitSweeper gives a polling program the time to take up work that a fault has left half
// done. A sweeper waits for a lease to expire, and then finishes the work or does it twice. A relay
// may pause for long after a failed publish.
func (in *injector) awaitSweeper(ctx context.Context, trials []*ledger.Trial) (waited time.Duration, err error) {
	guesses := &in.profile.Guesses
	// A repeated fault gets the same time.
	guesses.Abandons = guesses.Abandons || slices.ContainsFunc(trials, in.halfDone)
	if in.course.Stuck || in.profile.Settle > 0 || in.profile.Source.Jobs {
		return 0, nil
	}
	backsOff := in.profile.Source.Requests || slices.ContainsFunc(trials, in.awaitsRetry)
	open := func() bool {
		unfinished := !in.prober.done(trials...)
		return guesses.Abandons && (guesses.Polls && !in.decided(trials) || unfinished) || backsOff && unfinished
	}
	if in.waiter.skipper.review(); in.profile.Clock.Skips { // skipped time is cheap, so any missing message gets it
		before, program := in.course.Ahead, in.supervisor.program
		_, err = in.waiter.fastForward(ctx, func() bool { return open() || !in.prober.done(trials...) }, trials)
		if err != nil || in.supervisor.program == program && in.profile.Clock.Skips { // a restart resets the program's timers
			return in.course.Ahead - before, err
		}
	}
	err = in.waiter.skipper.excursion(func() (err error) {
		waited, err = in.awaitInRealTime(ctx, open, trials)
		return err
	})
	return waited, err
}

// awaitInRealTime is awaitSweeper for a lease that may run on a server's clock. Skips only show a slow
// sweeper, and make that sweeper look more often.
func (in *injector) awaitInRealTime(
	ctx context.Context, open func() bool, trials []*ledger.Trial,
) (waited time.Duration, err error) {
	guesses, patience, s := &in.profile.Guesses, in.waiter.patience, in.waiter.skipper
	if open() && !guesses.Polls && !guesses.SlowPolls && s.movable() {
		guesses.SlowPolls, err = in.waiter.fastForward(ctx, open, trials)
	}
	if open() && s.averted() { // the program has a slow timer that changes data
		guesses.SlowPolls = true
	}
	polls := guesses.Polls || guesses.SlowPolls
	for began := in.clock.Now(); err == nil && polls && waited < patience && open(); waited = in.since(began) {
		if in.progress(Progress{Phase: Sweeping, Left: patience - waited}); guesses.SlowPolls {
			s.skip(ctx, timing.Stride(in.profile, timing.SweeperWait))
		}
		_, err = in.waiter.await(ctx, timing.Settled(), trials...)
	}
	return waited, err
}

// awaitsRetry reports whether a trial is unfinished after an outage or a failed publish.
func (in *injector) awaitsRetry(t *ledger.Trial) bool {
	return !in.prober.done(t) && ledger.Read(in.ledger, func(*ledger.Records) bool {
		return t.Outage > 0 || slices.ContainsFunc(t.Messages, func(m *ledger.Message) bool { return m.Unsent != nil })
	})
}

// decided reports whether no further wait can change the verdict.
func (in *injector) decided(trials []*ledger.Trial) bool {
	choice := &in.recorder.setup.Choice
	strict := len(choice.Allow)+len(choice.Accept) == 0
	rows := slices.DeleteFunc(slices.Clone(in.recorder.setup.Probes), func(p history.Probe) bool { return p.Events })
	duplicated := func(m *ledger.Message) bool { return slices.Max(in.prober.times(m)[:len(rows)]) > 1 }
	return strict && in.prober.done(trials...) && slices.ContainsFunc(ledger.MessagesOf(trials), duplicated)
}

// halfDone reports whether a kill before a moment has left work unfinished. Such kills cover the other faults.
func (in *injector) halfDone(t *ledger.Trial) bool {
	return ledger.Read(in.ledger, func(*ledger.Records) bool {
		killedBefore := t.Struck() && t.Messages != nil && t.FaultKind().Hazard == fault.Crash && t.Fault.Halt.After == ""
		return killedBefore && !in.prober.work().Void(t.Messages[min(t.Fed, len(t.Messages)-1)]) && plan.HalfDone(in.profile.One, t.Line, t.Recovery)
	})
}
