package inject

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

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
	if t.Stall == nil && !t.FaultKind().Spoils() && !a.Feeder.Exhausted() {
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
	if _, err := a.Waiter.Settle(ctx, wait.Settling{}); err != nil { // a circuit breaker may still be open
		return err
	}
	refused, err := a.offer(ctx)
	if t := a.trial; refused && !a.Profile.Source.Requests { // prove keeps calling a service
		t.Stall = &history.Stall{Owed: ledger.Numbers(t.Messages[len(t.Messages)-1:]), Refuses: true}
	}
	return err
}

// offer sends a new message, and reports whether the program has refused it or set it aside.
func (a lasting) offer(ctx context.Context) (refused bool, _ error) {
	t := a.trial
	if send, err := a.BeforeFollowUp(ctx, t); !send {
		return false, err
	}
	if err := a.Feeder.SendBatch(ctx, t, 1); err != nil || t.Stall != nil {
		return false, err
	}
	m, latest := ledger.Last(t), a.latestOnly()
	if err := a.catchUp(ctx, latest, timing.SweeperWait); err != nil || t.Stall != nil {
		return false, err
	}
	done := a.finished(ctx, a.Prober.State(), latest)
	switch failed := a.holds(func() bool { return m.Optional }); {
	case failed:
	case done:
		a.followedUp = true
		return false, a.checkTransit(ctx)
	case !a.accountedFor(ctx, m):
		return false, a.tryRestart(ctx, latest)
	}
	a.Ledger.With(func(*ledger.Records) { m.Work.Erred = true })
	return true, nil
}

// tryRestart tells a lost message from a background loop that the trouble has ended for good.
func (a lasting) tryRestart(ctx context.Context, latest *ledger.Trial) error {
	w := timing.Recovery(a.Profile)
	w.Missing = a.RealOutage()
	if !a.Profile.Clock.Skips { // the loop may wait for a server's clock
		if _, err := a.Feeder.Await(ctx, w, latest); err != nil || a.Prober.Done(latest) {
			return err
		}
	}
	if err := a.Waiter.Retire(ctx); err != nil {
		return err
	}
	_, err := a.Feeder.Await(ctx, timing.Armed(a.Profile), latest)
	if a.Prober.Done(latest) {
		a.noteDeadLoop(latest)
	}
	return err
}

// noteDeadLoop records a stall for a message that only a restart has finished.
func (a lasting) noteDeadLoop(latest *ledger.Trial) {
	if !a.Profile.Guesses.Deferred {
		a.trial.Stall = &history.Stall{Waited: timing.SweeperWait, Owed: ledger.Numbers(latest.Messages), UntilRestart: true}
	}
}

// catchUp waits for rest, and skips the back-offs that have grown during the trouble. It gives up on work that no
// queue owes once a time has passed.
func (a lasting) catchUp(ctx context.Context, awaited *ledger.Trial, forMissing time.Duration) (err error) {
	w := timing.Recovery(a.Profile)
	if !a.Profile.Source.Jobs { // a worker's waits skip by themselves
		endured, err := a.Waiter.Endure(ctx, a.backOffs(ctx, awaited, forMissing))
		if err != nil {
			return err
		}
		if endured.Passed >= timing.SweeperWait && !a.Counts(a.trial) {
			w.Patience = timing.AfterSkips(a.Profile)
		}
	}
	if awaited == a.trial {
		return a.recoverIn(ctx, w)
	}
	a.trial.Stall, err = a.Feeder.Await(ctx, w, awaited)
	return err
}

func (a lasting) backOffs(ctx context.Context, awaited *ledger.Trial, forMissing time.Duration) wait.Trouble {
	var searched time.Time
	trouble := a.trouble("the program to catch up", timing.SweeperWait)
	trouble.MostEnds, trouble.Healthy = timing.CrashLoop, true
	trouble.Over = func(st ledger.State, passed time.Duration) bool {
		a.Client.Retry(ctx, st)
		switch done := a.finished(ctx, st, awaited); {
		case !st.Serving, !st.Subscribed, len(st.Owed)+len(st.Calling)+len(st.Failed) > 0:
			return false
		case done, passed > forMissing:
			return true
		}
		news := st.Moved.After(searched)
		searched = st.Moved
		return news && a.accountedFor(ctx, awaited.Messages...)
	}
	return trouble
}
