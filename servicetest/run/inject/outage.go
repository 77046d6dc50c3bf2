package inject

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

const forOutage = "the end of an outage"

// SitOut keeps the destination of the events away. It skips in small steps, so that a loop of short retries runs out as
// it would in real time. It ends early only if the requests have failed and left no trace, because a silent relay may
// be pausing.
func (a *attempt) SitOut(ctx context.Context) error {
	var calling, looked, void bool
	result, err := a.Loop.Run(ctx, loop.Goal{
		Why:      forOutage,
		Within:   a.RealOutage(),
		Patience: func(loop.State) time.Duration { return timing.NextStep },
		Update: func(ctx context.Context, now loop.State) error {
			calling = a.Prober.State().Calling != nil
			if !calling && !looked {
				looked, void = true, a.leftNoTrace(ctx)
			}
			return a.restartInOutage(ctx, now)
		},
		Next: func(now loop.State) loop.Action {
			if void || now.Ended {
				return loop.StopIf(void)
			}
			return loop.Hurry(clock.Outage, timing.NextStep)
		},
	})
	a.Ledger.With(func(*ledger.Records) { a.trial.Outage, a.trial.Outlasted = result.Passed, calling && !result.Ended })
	return err
}

// restartInOutage skips the pause between two starts of a program that ends without its server.
func (a *attempt) restartInOutage(ctx context.Context, now loop.State) error {
	stalled := now.Passed
	if now.Ended && now.Clock.Skips(clock.Outage) {
		pause := timing.RestartPause(stalled) - a.Clock.Since(a.Supervisor.Latest().Started)
		if err := a.Loop.Step(ctx, forOutage, clock.Outage, max(0, pause)); err != nil {
			return err
		}
		stalled = 0
	}
	_, err := a.Supervisor.KeepRunning(ctx, stalled)
	return err
}

func (a *attempt) leftNoTrace(ctx context.Context) bool {
	a.Prober.Look(ctx)
	leftTrace := func(m *ledger.Message) bool { return !a.Prober.Work().Void(m) }
	return !a.Prober.Broken() && !ledger.Any(a.Ledger, a.trial.Messages, leftTrace)
}

func (a *attempt) Crash(ctx context.Context) error {
	a.Ledger.With((*ledger.Records).KillInOutage)
	return a.Supervisor.Reap(ctx)
}

func (a *attempt) Restore(context.Context) error {
	a.Ledger.With((*ledger.Records).Restore)
	return nil
}

// stayAway keeps a server away for a minute, or for as long as the user says. A program that ends is restarted at
// once, as a platform would do, so its start meets the outage too.
func (a lasting) stayAway(ctx context.Context) error {
	t, idle := a.trial, a.trial.FaultKind().WhenIdle
	if idle {
		if err := a.finish(ctx, timing.Armed(a.Profile)); err != nil || t.Stall != nil {
			return err
		}
		a.Ledger.With((*ledger.Records).Disturb)
	}
	trouble, before := a.trouble(forOutage, max(t.FaultKind().Lasts, a.Outage)), a.attempts()
	first := a.Supervisor.Latest()
	trouble.MostEnds = 2
	trouble.Step = func(passed time.Duration) time.Duration {
		return timing.OutageStep(a.Profile, passed, !idle, a.attempts() > before)
	}
	endured, err := a.Waiter.Endure(ctx, trouble)
	if endured.Down { // nothing runs that could notice the rest
		endured.Passed = trouble.Length
	}
	last := a.Supervisor.Latest()
	a.Ledger.With(func(*ledger.Records) {
		t.Outage, t.StartedInOutage = min(endured.Passed, trouble.Length), last != first && !last.Ended()
	})
	return err
}

// CanExtend reports whether an extended outage would last longer than the user's, and could be skipped.
func CanExtend(outage time.Duration, c clock.Facts) bool {
	return outage < fault.ExtendedOutage.Lasts && c.Skips(clock.Outage)
}

// RetriedThroughout reports whether the program has lived through an outage, and then finished its message. It needs the lock.
func RetriedThroughout(t *ledger.Trial) bool {
	if t.Outage < t.FaultKind().Lasts || t.Timeline.Restart > 0 {
		return false
	}
	if t.Unfinished || t.Stall != nil {
		return false
	}
	return !t.Messages[t.Fed].Optional
}

// outlastRetries keeps a server away until the program ends or sets its message aside, or else for the kind's whole time.
func (a lasting) outlastRetries(ctx context.Context) error {
	t, pace := a.trial, retryPace{attempts: a.attempts()}
	trouble := a.trouble("the retries in an outage", t.FaultKind().Lasts)
	trouble.Step = func(passed time.Duration) time.Duration { return pace.step(passed, a.Waiter.Stride(passed)) }
	trouble.Over = func(_ ledger.State, passed time.Duration) bool {
		pace.note(passed, a.attempts(), a.lastWorkedOn())
		return a.setAside()
	}
	endured, err := a.Waiter.Endure(ctx, trouble)
	a.Ledger.With(func(*ledger.Records) {
		t.Outage = min(endured.Passed, trouble.Length)
		t.Retried = pace.retried(t.Outage)
	})
	return err
}

// lastWorkedOn returns when the program last changed something for the trial's message, or settled it.
func (a lasting) lastWorkedOn() time.Time {
	return ledger.Locked(a.Ledger, func() time.Time {
		for _, m := range slices.Backward(a.trial.Recovery) {
			if !m.Reads && slices.Contains(m.Numbers, a.trial.Messages[a.trial.Fed].Number) {
				return m.Time
			}
		}
		return time.Time{}
	})
}

// setAside reports whether the trial's message has come to a place from which it does not return.
func (a lasting) setAside() bool {
	place := ledger.Read(a.Ledger, func(r *ledger.Records) history.Place {
		place, _ := a.Source.Locate(ledger.Trace(r, a.Profile, a.trial.Messages[a.trial.Fed]))
		return place
	})
	return place.Name != "" && !place.Returns
}
