package explore

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// lasting is the fault.Platform for a trouble that lingers. Its steps skip the program's back-offs and timeouts.
type lasting struct{ overlap }

// vigil returns a vigil that skips in large steps, and ends with the program.
func (a lasting) vigil(length time.Duration, over func(ledger.State, time.Duration) bool) *vigil {
	stride := func(passed time.Duration) time.Duration { return a.mode.stride(a.profile, passed) }
	return &vigil{attempt: a.attempt, length: length, limit: a.outage, mostEnds: 1, step: stride, over: over}
}

// finished looks again if anything has moved, and reports whether some messages are done.
func (a lasting) finished(ctx context.Context, st ledger.State, t *ledger.Trial) bool {
	if a.prober.at.Before(st.Moved.Add(timing.LeastQuiet)) || a.since(a.prober.at) > timing.PeekPause(a.prober.took) {
		a.prober.look(ctx)
	}
	return a.profile.Guesses.Exclusive || a.prober.done(t)
}

func (a lasting) SitOut(ctx context.Context) (err error) {
	t, kind := a.trial, a.trial.FaultKind()
	if kind.Trouble == fault.Silence {
		return a.awaitTimeout(ctx)
	}
	if kind.WhenIdle {
		if t.Stall, err = a.waiter.await(ctx, timing.Armed(a.profile), t); err != nil || t.Stall != nil {
			return err
		}
		a.ledger.With((*ledger.Records).Disturb)
	}
	v, before := a.vigil(kind.Lasts, func(ledger.State, time.Duration) bool { return false }), a.attempts()
	v.step = func(passed time.Duration) time.Duration {
		return timing.OutageStep(a.profile, passed, !kind.WhenIdle, a.attempts() > before)
	}
	passed, err := v.keep(ctx)
	if v.ends >= v.mostEnds { // nothing runs that could notice the rest
		passed = kind.Lasts
	}
	a.ledger.With(func(*ledger.Records) { t.Outage = min(passed, kind.Lasts) })
	return err
}

// awaitTimeout waits until the program has given up on a call that gets no answer.
func (a lasting) awaitTimeout(ctx context.Context) error {
	t, caller := a.trial, a.supervisor.program
	gaveUp := func(_ ledger.State, passed time.Duration) bool { return passed > 0 && !caller.Ignored() }
	v := a.vigil(t.FaultKind().Lasts, gaveUp)
	passed, err := v.keep(ctx)
	a.ledger.With(func(*ledger.Records) { t.Outage = min(passed, v.length) })
	if err != nil || !caller.Ignored() {
		return err
	}
	// The program may have abandoned the call without hanging up.
	if st := a.prober.state(); st.Owed == nil && st.Calling == nil && a.accountedFor(ctx, t.Messages...) {
		return nil
	} else if passed >= v.length {
		t.Stall = a.waiter.describe(st, v.length, t)
		t.Stall.Unanswered = true
		return nil
	}
	a.miss(fmt.Sprintf("the call was still open after %s of real time; set --outage above its timeout", passed.Round(time.Second)))
	return a.Crash(ctx)
}

// accountedFor reports whether each of some messages is done, or has been given up in plain sight.
func (a lasting) accountedFor(ctx context.Context, messages ...*ledger.Message) bool {
	a.prober.look(ctx)
	a.prober.auditor.look(ctx, false)
	return ledger.Read(a.ledger, func(r *ledger.Records) bool {
		return !slices.ContainsFunc(messages, func(m *ledger.Message) bool {
			refused := m.Ending.Discarded() || m.Call.Failure != ""
			return !a.prober.work().Finished(m) && !refused && a.recorder.message(r, m, nil).Place.Name == ""
		})
	})
}

// Endure first lets the retries of the failing message run out.
func (a lasting) Endure(ctx context.Context) (err error) {
	if a.mode.ownClock() { // a worker's waits skip by themselves
		err = a.getPast(ctx, a.exhaustRetries)
	} else {
		err = a.attempt.Endure(ctx)
	}
	if a.attempts() == 0 {
		a.miss("the program has sent no write for the message that mqlab could make fail")
	}
	return err
}

func (a lasting) exhaustRetries(ctx context.Context) error {
	t, w, passedBy := a.trial, timing.Malformed(a.profile, a.counts(a.trial)), false
	v := a.vigil(t.FaultKind().Lasts, func(st ledger.State, passed time.Duration) bool {
		// No queue owes the work that waits in a service's outbox, so only the probes show whether it is held up.
		mayBeLost := passed > fault.LongOutage.Lasts && !a.profile.Source.Requests
		othersDone := a.finished(ctx, st, t) && a.attempts() > 0
		nothingOpen := st.Owed == nil && st.Calling == nil
		passedBy = (othersDone || mayBeLost) && nothingOpen
		return passedBy || a.attempts() >= w.Deliveries
	})
	v.mostEnds, v.healthy = w.Ends, true
	passed, err := v.keep(ctx)
	a.ledger.With(func(*ledger.Records) { t.Outage += passed })
	switch {
	case err != nil, passedBy:
		return err
	case a.profile.Source.Requests && v.ends < v.mostEnds:
		t.Stall = a.heldUp(passed)
		return nil
	case v.ends < v.mostEnds && a.attempts() < history.ManyAttempts: // the program may be waiting for its broker
		return a.awaitOthers(ctx)
	}
	if t.Stall = a.waiter.describe(a.prober.state(), passed, t); v.ends >= v.mostEnds {
		t.Stall.CrashLoop = a.supervisor.lastEnd
	}
	return nil
}

// heldUp describes the requests whose work waits behind a call that keeps failing, or returns nil.
func (a lasting) heldUp(waited time.Duration) *history.Stall {
	waiting := ledger.Read(a.ledger, func(*ledger.Records) []string {
		return numbersOf(slices.DeleteFunc(slices.Clone(a.trial.Messages), a.prober.work().Finished))
	})
	if waiting == nil || a.attempts() == 0 {
		return nil
	}
	return &history.Stall{Waited: waited, Owed: waiting}
}

// Restore also ends the program's membership, as a broker does after a minute without a heartbeat.
func (a lasting) Restore(ctx context.Context) error {
	if a.profile.Source.Commits && a.until(ctx, 0, a.trial.BrokerAway) {
		if err := a.supervisor.evict(ctx); err != nil {
			return err
		}
	}
	return a.attempt.Restore(ctx)
}

// Resume lets the program finish the fault's messages, and then gives it new ones. A pool may hand out its broken
// connections one by one, so all but the last of those may be set aside.
func (a lasting) Resume(ctx context.Context) error {
	t := a.trial
	if t.Stall != nil {
		return nil
	}
	if err := a.catchUp(ctx, t, fault.LongOutage.Lasts); err != nil {
		return err
	}
	if t.Stall == nil && !t.FaultKind().Spoils() {
		if err := a.takeNewWork(ctx); err != nil {
			return err
		}
	}
	return a.Renew(ctx)
}

func (a lasting) takeNewWork(ctx context.Context) error {
	for range timing.StaleConnections {
		if refused, err := a.offer(ctx); !refused || err != nil {
			return err
		}
	}
	if _, err := a.waiter.settle(ctx, a.course.Ahead, func() {}); err != nil { // a circuit breaker may still be open
		return err
	}
	refused, err := a.offer(ctx)
	if t := a.trial; refused && !a.profile.Source.Requests { // prove keeps calling a service
		t.Stall = &history.Stall{Owed: numbersOf(t.Messages[len(t.Messages)-1:]), Refuses: true}
	}
	return err
}

// offer sends a new message, and reports whether the program has refused it or set it aside.
func (a lasting) offer(ctx context.Context) (refused bool, _ error) {
	t := a.trial
	if err := a.mode.sendBatch(ctx, a.feeder, t, 1); err != nil || t.Stall != nil {
		return false, err
	}
	latest := &ledger.Trial{Messages: t.Messages[len(t.Messages)-1:]}
	if err := a.catchUp(ctx, latest, timing.SweeperWait); err != nil || t.Stall != nil {
		return false, err
	}
	m, done := latest.Messages[0], a.finished(ctx, a.prober.state(), latest)
	switch failed := a.until(ctx, 0, func() bool { return m.Optional }); {
	case done && !failed:
		a.followedUp = true
		return false, nil
	case !failed && !a.accountedFor(ctx, m):
		return false, a.tryRestart(ctx, latest)
	}
	a.ledger.With(func(*ledger.Records) { m.Work.Erred = true })
	return true, nil
}

// tryRestart tells a lost message from a background loop that the trouble has ended for good.
func (a lasting) tryRestart(ctx context.Context, latest *ledger.Trial) error {
	w := timing.Recovery(a.profile)
	if w.Missing = a.outage; !a.profile.Clock.Skips { // the loop may wait for a server's clock
		if _, err := a.waiter.await(ctx, w, latest); err != nil || a.prober.done(latest) {
			return err
		}
	}
	if err := a.waiter.retire(ctx); err != nil {
		return err
	}
	_, err := a.waiter.await(ctx, timing.Armed(a.profile), latest)
	if a.prober.done(latest) && !a.profile.Guesses.Deferred {
		a.trial.Stall = &history.Stall{Waited: timing.SweeperWait, Owed: numbersOf(latest.Messages), UntilRestart: true}
	}
	return err
}

// catchUp waits for rest, and skips the back-offs that have grown during the trouble. It gives up on work that no
// queue owes once a time has passed.
func (a lasting) catchUp(ctx context.Context, awaited *ledger.Trial, forMissing time.Duration) (err error) {
	w := timing.Recovery(a.profile)
	if a.mode.ownClock() { // a worker's waits skip by themselves
		var searched time.Time
		v := a.vigil(timing.SweeperWait, func(st ledger.State, passed time.Duration) bool {
			a.waiter.client.retry(ctx, st)
			switch done := a.finished(ctx, st, awaited); {
			case !st.Serving, !st.Subscribed, len(st.Owed)+len(st.Calling)+len(st.Failed) > 0:
				return false
			case done, passed > forMissing:
				return true
			}
			news := st.Moved.After(searched)
			searched = st.Moved
			return news && a.accountedFor(ctx, awaited.Messages...)
		})
		v.mostEnds, v.healthy = timing.CrashLoop, true
		passed, err := v.keep(ctx)
		if err != nil {
			return err
		}
		if passed >= v.length && !a.counts(a.trial) {
			w.Patience = timing.AfterSkips(a.profile)
		}
	}
	if awaited == a.trial {
		return a.recoverIn(ctx, w)
	}
	a.trial.Stall, err = a.waiter.await(ctx, w, awaited)
	return err
}
