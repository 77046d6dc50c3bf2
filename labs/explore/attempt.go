package explore

import (
	"context"
	"errors"
	"slices"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// attempt is a fault in progress. It has the steps of fault.Platform that need a single handler.
type attempt struct {
	*injector
	trial      *ledger.Trial
	left       []int // how often each probe showed the last message right after the crash
	followedUp bool
}

// platform returns the steps that suit the fault's kind.
func (a *attempt) platform() fault.Platform {
	switch kind := a.trial.FaultKind(); {
	case kind.Lingers():
		return lasting{overlap{a}}
	case kind.Hazard == fault.Order:
		return reordering{overlap{a}}
	}
	return overlap{a}
}

func (a *attempt) Reap(ctx context.Context) error {
	if err := a.supervisor.reap(ctx); err != nil {
		return err
	}
	a.prober.look(ctx)
	a.left = a.prober.times(a.trial.Messages[len(a.trial.Messages)-1])
	return nil
}

func (a *attempt) Resume(ctx context.Context) error { return a.mode.resume(ctx, a) }

// proved reports whether the running instance has had to do the work of a message since the strike.
func (a *attempt) proved() bool {
	t := a.trial
	sentSince := len(t.Messages) > t.Fed+max(1, t.Fault.Messages) || t.FaultKind().Spoils()
	finishedSince := slices.Contains(a.left, 0) && a.prober.done(t)
	return (sentSince || finishedSince) && ledger.Read(a.ledger, func(r *ledger.Records) bool {
		return r.Latest().Used && !r.Latest().Killed
	})
}

// recover restarts an ended program and waits for rest.
func (a *attempt) recover(ctx context.Context) error {
	return a.recoverIn(ctx, timing.Recovery(a.profile))
}

func (a *attempt) recoverIn(ctx context.Context, w timing.Window) (err error) {
	t := a.trial
	if stalled, err := a.introduce(ctx); stalled || err != nil {
		return err
	}
	// A program that skips a message commits that message only with a later message, so mqlab
	// sends more if necessary.
	if a.profile.Source.Commits {
		if recovered, err := a.recoversAlone(ctx, w); recovered || err != nil {
			return err
		}
		if err := a.feeder.send(ctx, t, a.unfinishedLanes()...); err != nil {
			return err
		}
		w.Hasty = false
	}
	if t.Stall, err = a.waiter.await(ctx, w, t); err != nil || t.Stall == nil {
		return err
	}
	return a.mode.stalled(ctx, a, w)
}

// unfinishedLanes returns the partitions that need a further message. The user's command and the
// program choose their partitions themselves, so they send a batch.
func (a *attempt) unfinishedLanes() []int {
	if !a.feeder.choosesLanes() && a.profile.Subscription.Partitions > 1 {
		return make([]int, timing.TwinMessages)
	}
	lanes := []int{0}
	a.ledger.With(func(*ledger.Records) {
		for _, m := range a.trial.Messages {
			if !a.prober.work().Finished(m) && !slices.Contains(lanes, m.Parcel.Lane) {
				lanes = append(lanes, m.Parcel.Lane)
			}
		}
	})
	return lanes
}

// recoversAlone reports whether the program comes to rest soon, without having skipped a message.
func (a *attempt) recoversAlone(ctx context.Context, w timing.Window) (bool, error) {
	w.Patience = timing.ShortPatience(a.profile) + a.profile.Rhythm.Period
	stall, err := a.waiter.await(ctx, w, a.trial)
	skipped := ledger.Read(a.ledger, func(*ledger.Records) bool {
		return slices.ContainsFunc(a.trial.Messages, func(m *ledger.Message) bool {
			return m.Ending == history.PassedOver && !a.prober.work().Finished(m)
		})
	})
	return stall == nil && !skipped, err
}

// Renew restarts at once only if the fault has left work undone. A start is the largest cost of a fault.
func (a *attempt) Renew(ctx context.Context) (err error) {
	t := a.trial
	replaced := ledger.Read(a.ledger, func(r *ledger.Records) bool {
		if t.Timeline.Restart == 0 {
			r.Latest().Worn = t.FaultKind().Hazard
		}
		return t.Timeline.Restart > 0
	})
	a.noteSurvivors(t)
	if replaced || t.Stall != nil || a.prober.done(t) {
		return nil
	}
	if err = a.waiter.retire(ctx); err == nil {
		t.Stall, err = a.waiter.await(ctx, timing.Recovery(a.profile), t)
	}
	return err
}

func (a *attempt) Resend(ctx context.Context) error      { return a.resend(ctx, false) }
func (a *attempt) ResendAsNew(ctx context.Context) error { return a.resend(ctx, true) }

func (a *attempt) resend(ctx context.Context, asNew bool) error {
	if _, err := a.waiter.await(ctx, timing.Recovery(a.profile), a.trial); err != nil {
		return err
	}
	for _, m := range a.trial.Messages {
		if part := a.trial.Fault.Part; part > 0 {
			a.ledger.With(func(*ledger.Records) { m.Parcel.Fixture = m.Parts[part-1] })
		}
		err := a.feeder.sendAgain(ctx, m, asNew)
		if errors.As(err, &history.Obstacle{}) { // a producer may refuse a second order with the same number
			a.miss(history.SentOnce + ": " + err.Error())
			a.ledger.With(func(*ledger.Records) { m.Abandon(history.Acked) })
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (a *attempt) miss(why string) { a.ledger.With(func(*ledger.Records) { a.trial.Missed = why }) }

func (a *attempt) LoseConfirm(ctx context.Context) error {
	m, err := a.feeder.add(a.trial, 0)
	if err != nil {
		return err
	}
	p := parcelOf(m)
	p.LoseConfirm = true
	switch err = a.feeder.dispatch(ctx, m, p); {
	case errors.Is(err, sources.ErrNoConfirm):
		a.miss(err.Error())
	case errors.Is(err, sources.ErrGaveUp):
		a.ledger.With(func(*ledger.Records) { m.Optional = true })
	default:
		return err
	}
	return nil
}

func (a *attempt) Endure(ctx context.Context) error { return a.getPast(ctx, a.awaitOthers) }

// getPast waits until the program has got past the bad message. If that message is a request or stays uncommitted,
// it may have been the last of its batch, so only further messages show whether the program is stuck on it.
func (a *attempt) getPast(ctx context.Context, wait func(context.Context) error) error {
	if err := wait(ctx); err != nil || a.trial.Stall != nil {
		return err
	}
	if mayBeLast := a.profile.Source.Requests || a.profile.Source.Commits && a.owesBadMessage(); !mayBeLast {
		return nil
	}
	for range timing.Several {
		if err := a.feeder.send(ctx, a.trial, 0); err != nil {
			return err
		}
	}
	return wait(ctx)
}

func (a *attempt) awaitOthers(ctx context.Context) (err error) {
	t, w := a.trial, timing.Malformed(a.profile, a.counts(a.trial))
	if t.Stall, err = a.waiter.await(ctx, w, t); err == nil && w.Patience > 0 && a.onlyAcksAreLate(ctx) {
		w.Patience = 0
		t.Stall, err = a.waiter.await(ctx, w, t)
	}
	return err
}

// onlyAcksAreLate reports whether a stalled program has settled the malformed message, and has done the
// work of all others.
func (a *attempt) onlyAcksAreLate(ctx context.Context) bool {
	t := a.trial
	if t.Stall == nil || a.profile.Source.Jobs {
		return false
	}
	a.prober.look(ctx)
	return a.prober.done(t) && !a.owesBadMessage()
}

func (a *attempt) owesBadMessage() bool {
	return ledger.Read(a.ledger, func(*ledger.Records) bool {
		return slices.ContainsFunc(a.trial.Messages, func(m *ledger.Message) bool { return m.Malformed && m.Owed > 0 })
	})
}

func (a *attempt) Rewind(ctx context.Context) error {
	rewinder, err := able[sources.Rewinder](a.source, "rewind a group")
	if err != nil {
		return err
	}
	if _, err := a.waiter.await(ctx, timing.Armed(a.profile), a.trial); err != nil {
		return err
	}
	if err := a.supervisor.stop(ctx); err != nil {
		return err
	}
	return rewinder.Rewind(ctx, a.trial.Span.Began)
}

func (a *attempt) RestartBroker(ctx context.Context) error {
	restarter, err := able[sources.Restarter](a.source, "inject a restart")
	if err != nil {
		return err
	}
	return restarter.Restart(ctx)
}
