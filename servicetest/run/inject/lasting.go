package inject

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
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
	a.Done.Refresh(ctx)
	return ledger.Read(a.Ledger, func(r *ledger.Records) bool {
		return !slices.ContainsFunc(messages, func(m *ledger.Message) bool {
			if refused := m.Ending.Discarded() || m.Call.Failure != ""; refused {
				return false
			}
			if place, _ := a.Source.Locate(ledger.Trace(r, a.Profile, m)); place.Name != "" {
				return false
			}
			return !a.Prober.Finished(m) && !a.Done.KeepsAside(m)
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
