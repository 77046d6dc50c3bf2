package state

import (
	"context"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/internal/run/read"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
)

// StartAgain prepares the program for the first fault.
func (l *Footprint) StartAgain(ctx context.Context) error {
	if err := l.replace(ctx); err != nil {
		return err
	}
	return l.Waiter.HurryLateWork(ctx, l.Profiler.WarmUp)
}

// replace replaces the instance that has settled. A program with uncommitted messages is left to the first
// fault, which must get the blame for their duplicates.
func (l *Footprint) replace(ctx context.Context) error {
	if l.Profile.Rhythm.Lags || l.Profile.Rhythm.Silent {
		l.Ledger.With(func(r *ledger.Records) { r.Latest().Ahead = false })
		return nil
	}
	if l.first == nil && l.Course.Ahead == 0 {
		return nil
	}
	if err := l.Waiter.Retire(ctx); err != nil {
		return err
	}
	err := l.Feeder.Finish(ctx, l.trial, timing.Window{Hasty: true})
	if l.Profiler.GoesOn(err) {
		err = l.confirm(ctx)
	}
	l.Course.Stuck = l.trial.Stall != nil
	if l.Course.Stuck {
		l.trial.Stall.LastLook = true // the set-up has worked before
	}
	return err
}

// ConfirmAfterCrash lets a new instance confirm the footprint, if none has so far.
func (l *Footprint) ConfirmAfterCrash(ctx context.Context) error {
	if l.first == nil || l.first == l.Supervisor.Latest() {
		return nil
	}
	return l.confirm(ctx)
}

// confirm gives a second instance a message without a fault.
func (l *Footprint) confirm(ctx context.Context) error {
	if err := l.Profiler.WarmUp(ctx, timing.Armed(l.Profile)); err != nil {
		return err
	}
	if l.Clock.WasSetBack() && !l.Prober.Done(l.trial) { // the first instance may have left a lease that begins in the future
		l.Clock.StayAhead()
		if _, err := l.Waiter.Settle(ctx, wait.Settling{Trials: []*ledger.Trial{l.trial}}); err != nil {
			return err
		}
	}
	if l.Confirm(ctx, read.Last(l.trial)) {
		l.first = nil
	}
	return nil
}

// MayHaveDrifted reports whether the latest message differs from the footprint. A value may have changed for good,
// which only a further message without a fault can show.
func (l *Footprint) MayHaveDrifted() bool {
	all := ledger.MessagesOf(read.Trials(l.Ledger))
	return l.Differs(all[len(all)-1])
}
