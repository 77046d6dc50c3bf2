package inject

import (
	"context"

	"github.com/mqlab/mqlab/servicetest/timing"
)

// reordering is the fault.Platform for the hazard order.
type reordering struct{ *attempt }

// Overtake gives the later of two neighbours its turn first. That turn is bounded, because a right program
// may keep retrying a message until its predecessor has come.
func (a reordering) Overtake(ctx context.Context) error {
	m := a.trial.Messages[a.trial.Fed]
	defer a.release()
	if !a.trial.FaultKind().Holds {
		a.awaitTurn(ctx, never)
		a.Loop.Pause(ctx, "late work", timing.Armed(a.Profile).Complete)
		a.Prober.Look(ctx)
	}
	if !a.holds(m.Midway) {
		return nil
	}
	if err := a.Feeder.SendNext(ctx, m); err != nil {
		return err
	}
	a.awaitArrival(ctx, m)
	a.awaitTurn(ctx, never)
	return ctx.Err()
}
