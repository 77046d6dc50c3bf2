package inject

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func (a *attempt) Reap(ctx context.Context) error {
	if err := a.Supervisor.Reap(ctx); err != nil {
		return err
	}
	a.Prober.Look(ctx)
	a.left = a.Prober.Times(ledger.Last(a.trial))
	return nil
}

func (a *attempt) StayDown(ctx context.Context) error {
	if !a.Clock.Facts().InStep {
		a.miss("time cannot skip, because " + a.Profile.Clock.Why)
		return nil
	}
	down := a.Clock.Horizon()
	a.Ledger.With(func(*ledger.Records) { a.trial.Outage = down })
	return a.Loop.Step(ctx, "a late restart", clock.Horizon, down)
}

func (a *attempt) Resume(ctx context.Context) error {
	requests := a.Profile.Source.Requests
	if !requests { // a request cannot wait for the restart
		if err := a.sendMeanwhile(ctx); err != nil {
			return err
		}
	}
	if a.trial.Stall != nil {
		return nil
	}
	if err := a.recover(ctx); err != nil || !requests {
		return err
	}
	return a.prove(ctx)
}

func (a *attempt) sendMeanwhile(ctx context.Context) error {
	return a.Feeder.Send(ctx, a.trial, make([]int, a.trial.Fault.Meanwhile)...)
}

// recover restarts an ended program and waits for rest.
func (a *attempt) recover(ctx context.Context) error {
	return a.recoverIn(ctx, timing.Recovery(a.Profile))
}

func (a *attempt) recoverIn(ctx context.Context, w timing.Window) error {
	if stalled, err := a.introduce(ctx); stalled || err != nil {
		return err
	}
	// A program that skips a message commits it only with a later one, so mqlab sends more if necessary.
	if a.Profile.Source.Commits {
		if recovered, err := a.recoversAlone(ctx, w); recovered || err != nil {
			return err
		}
		if err := a.Feeder.Send(ctx, a.trial, a.unfinishedLanes()...); err != nil {
			return err
		}
		w.Hasty = false
	}
	if err := a.finish(ctx, w); err != nil {
		return err
	}
	if a.Profile.Source.Jobs && a.trial.Stall != nil {
		return a.tryAnotherJob(ctx, w)
	}
	return nil
}

// introduce sends a request if the broker wants to ask about a half message. The broker can ask only
// a producer that it knows, and a client may connect with its first message.
func (a *attempt) introduce(ctx context.Context) (stalled bool, _ error) {
	if !a.Profile.Source.Requests {
		return false, nil
	}
	for range timing.Introductions {
		if pending, err := a.Source.Pending(ctx); err != nil || !pending.Undecided {
			return false, err
		}
		if failure, err := a.Feeder.Request(ctx, a.trial); err != nil || failure == "" {
			return a.trial.Stall != nil, err
		}
	}
	return false, nil
}

// unfinishedLanes returns the partitions that need a further message. The user's command and the
// program choose their partitions themselves, so they send a batch.
func (a *attempt) unfinishedLanes() []int {
	if !a.Feeder.ChoosesLanes() && a.Profile.Subscription.Partitions > 1 {
		return make([]int, timing.TwinMessages)
	}
	lanes := []int{0}
	a.Ledger.With(func(*ledger.Records) {
		for _, m := range a.trial.Messages {
			if !a.Prober.Finished(m) && !slices.Contains(lanes, m.Parcel.Lane) {
				lanes = append(lanes, m.Parcel.Lane)
			}
		}
	})
	return lanes
}

// recoversAlone reports whether the program comes to rest soon, without having skipped a message.
func (a *attempt) recoversAlone(ctx context.Context, w timing.Window) (bool, error) {
	w.Patience = timing.ShortPatience(a.Profile) + a.Profile.Rhythm.Period
	stall, err := a.Feeder.Await(ctx, w, a.trial)
	skipped := ledger.Locked(a.Ledger, func() bool {
		return slices.ContainsFunc(a.trial.Messages, func(m *ledger.Message) bool {
			return m.Ending == history.PassedOver && !a.Prober.Finished(m)
		})
	})
	return stall == nil && !skipped, err
}

// tryAnotherJob tells a stuck worker from a lost job. A queue may have sent a job to a worker that died before reading it.
func (a *attempt) tryAnotherJob(ctx context.Context, w timing.Window) error {
	t, stall := a.trial, a.trial.Stall
	if stall.CrashLoop != "" || stall.Restarted {
		return nil
	}
	if a.sentSinceStrike() && slices.Contains(stall.Owed, ledger.Last(t).Number) {
		return nil
	}
	a.Ledger.With(func(*ledger.Records) {
		for _, m := range t.Messages {
			m.Owed = 0
		}
	})
	if err := a.Feeder.Send(ctx, t, 0); err != nil {
		return err
	}
	return a.finish(ctx, w)
}

// Renew restarts at once only if the fault has left work undone. A start is the largest cost of a fault.
func (a *attempt) Renew(ctx context.Context) error {
	t := a.trial
	a.noteSurvivors()
	if replaced := a.holds(func() bool { return t.Timeline.Restart > 0 }); replaced {
		return nil
	}
	a.Ledger.With(func(r *ledger.Records) { r.Latest().Worn = t.FaultKind().Hazard })
	if t.Stall != nil || a.Prober.Done(t) {
		return nil
	}
	if err := a.Waiter.Retire(ctx); err != nil {
		return err
	}
	return a.finish(ctx, timing.Recovery(a.Profile))
}

func (a *attempt) RestartBroker(ctx context.Context) error {
	restarter, err := able[sources.Restarter](a.Source, "inject a restart")
	if err != nil {
		return err
	}
	return restarter.Restart(ctx)
}
