package inject

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/read"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
)

// lasting is the fault.Platform for a trouble that lingers. Its steps skip the program's back-offs and timeouts.
type lasting struct{ *attempt }

// trouble returns a wait that skips in large steps, and ends with the program.
func (a lasting) trouble(why string, length time.Duration) wait.Trouble {
	return wait.Trouble{Why: why, Trial: a.trial, Length: length, Limit: a.RealOutage(), MostEnds: 1, Step: a.Waiter.Stride}
}

func (a lasting) attempts() int { return a.Waiter.Attempts(a.trial) }

func nothingOpen(st ledger.State) bool { return st.Owed == nil && st.Calling == nil }

// finished looks again if anything has moved, and reports whether some messages are done.
func (a lasting) finished(ctx context.Context, st ledger.State, t *ledger.Trial) bool {
	looked, took := a.Prober.LatestLook()
	if looked.Before(st.Moved.Add(timing.LeastQuiet)) || a.Clock.Since(looked) > timing.PeekPause(took) {
		a.Prober.Look(ctx)
	}
	return a.Profile.Guesses.Exclusive || a.Prober.Done(t)
}

func (a lasting) SitOut(ctx context.Context) error {
	switch kind := a.trial.FaultKind(); {
	case kind.Trouble == fault.Silence:
		return a.awaitTimeout(ctx)
	case kind == fault.ExtendedOutage:
		return a.outlastRetries(ctx)
	}
	return a.stayAway(ctx)
}

// awaitTimeout waits until the program has given up on a call that gets no answer.
func (a lasting) awaitTimeout(ctx context.Context) error {
	t, caller := a.trial, a.Supervisor.Latest()
	trouble := a.trouble("the timeout of a call", t.FaultKind().Lasts)
	trouble.Held = caller.ID
	trouble.Over = func(_ ledger.State, passed time.Duration) bool { return passed > time.Second && !caller.Ignored() }
	endured, err := a.Waiter.Endure(ctx, trouble)
	a.Ledger.With(func(*ledger.Records) { t.Outage = min(endured.Passed, trouble.Length) })
	if err != nil || !caller.Ignored() {
		return err
	}
	st := a.Prober.State()
	if abandoned, err := a.abandonedCall(ctx, st, trouble); abandoned || err != nil {
		return err
	}
	if endured.Passed >= trouble.Length {
		t.Stall = a.Waiter.Describe(st, trouble.Length, t)
		t.Stall.Unanswered = true
		return nil
	}
	a.miss(fmt.Sprintf("the call was still open after %s of real time; set --outage above its timeout", endured.Passed.Round(time.Second)))
	return a.Crash(ctx)
}

// abandonedCall reports whether the program has given up on a call without hanging up. A job that looks set aside must
// stay so, because a queue may list a running job as a suspect until its worker next renews the lease.
func (a lasting) abandonedCall(ctx context.Context, st ledger.State, hang wait.Trouble) (bool, error) {
	abandoned := nothingOpen(st) && a.accountedFor(ctx, a.trial.Messages...)
	if !abandoned || a.Prober.Done(a.trial) {
		return abandoned, nil
	}
	hang.Length = timing.SweeperWait
	hang.Over = func(ledger.State, time.Duration) bool {
		abandoned = a.accountedFor(ctx, a.trial.Messages...)
		return !abandoned
	}
	_, err := a.Waiter.Endure(ctx, hang)
	return abandoned, err
}

// accountedFor reports whether each of some messages is done, or has been given up in plain sight.
func (a lasting) accountedFor(ctx context.Context, messages ...*ledger.Message) bool {
	a.Prober.Look(ctx)
	a.Prober.Footprint.Refresh(ctx)
	return ledger.Read(a.Ledger, func(r *ledger.Records) bool {
		return !slices.ContainsFunc(messages, func(m *ledger.Message) bool {
			if refused := m.Ending.Discarded() || m.Call.Failure != ""; refused {
				return false
			}
			if place, _ := a.Source.Locate(read.Trace(r, a.Profile, m)); place.Name != "" {
				return false
			}
			return !a.Prober.Finished(m) && !a.Prober.Footprint.KeepsAside(m)
		})
	})
}

// Restore also ends the program's membership, as a broker does after a minute without a heartbeat.
func (a lasting) Restore(ctx context.Context) error {
	if a.Profile.Source.Commits && a.holds(a.trial.BrokerAway) {
		if err := a.Supervisor.Evict(ctx); err != nil {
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
		t.Stall = &history.Stall{Owed: read.Numbers(t.Messages[len(t.Messages)-1:]), Refuses: true}
	}
	return err
}

// offer sends a new message, and reports whether the program has refused it or set it aside.
func (a lasting) offer(ctx context.Context) (refused bool, _ error) {
	t := a.trial
	if send, err := a.World.BeforeFollowUp(ctx, t); !send {
		return false, err
	}
	if err := a.Feeder.SendBatch(ctx, t, 1); err != nil || t.Stall != nil {
		return false, err
	}
	m, latest := read.Last(t), a.latestOnly()
	if err := a.catchUp(ctx, latest, timing.SweeperWait); err != nil || t.Stall != nil {
		return false, err
	}
	done := a.finished(ctx, a.Prober.State(), latest)
	switch failed := a.holds(func() bool { return m.Optional }); {
	case failed:
	case done:
		a.followedUp = true
		return false, nil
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
	if a.Prober.Done(latest) && !a.Profile.Guesses.Deferred {
		a.trial.Stall = &history.Stall{Waited: timing.SweeperWait, Owed: read.Numbers(latest.Messages), UntilRestart: true}
	}
	return err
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
