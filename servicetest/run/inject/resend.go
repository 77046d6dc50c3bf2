package inject

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func (a *attempt) Resend(ctx context.Context) error { return a.resend(ctx, false) }

func (a *attempt) ResendAsNew(ctx context.Context) error { return a.resend(ctx, true) }

func (a *attempt) resend(ctx context.Context, asNew bool) error {
	if err := a.await(ctx, timing.Recovery(a.Profile)); err != nil {
		return err
	}
	for _, m := range a.trial.Messages {
		if part := a.trial.Fault.Part; part > 0 {
			a.Ledger.With(func(*ledger.Records) { m.Parcel.Fixture = m.Parts[part-1] })
		}
		err := a.Feeder.SendAgain(ctx, m, asNew)
		if errors.As(err, &history.Obstacle{}) { // a producer may refuse a second order with the same number
			a.miss(history.SentOnce + ": " + err.Error())
			a.Ledger.With(func(*ledger.Records) { m.Abandon(history.Acked) })
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (a *attempt) LoseConfirm(ctx context.Context) error {
	return a.Feeder.SendLosingConfirm(ctx, a.trial)
}

func (a *attempt) Rewind(ctx context.Context) error {
	rewinder, err := able[sources.Rewinder](a.Source, "rewind a group")
	if err != nil {
		return err
	}
	if err := a.await(ctx, timing.Armed(a.Profile)); err != nil {
		return err
	}
	if err := a.Supervisor.Stop(ctx); err != nil {
		return err
	}
	return rewinder.Rewind(ctx, a.trial.Span.Began)
}

func (a *attempt) Repeat(ctx context.Context) error {
	a.sendCopy(ctx)
	a.release()
	return ctx.Err()
}

// sendCopy repeats the trial's open request, and waits until the copy has ended or stands still. The
// result is false if no request is open.
func (a *attempt) sendCopy(ctx context.Context) bool {
	m := ledger.Last(a.trial)
	if a.openCalls(m) == 0 {
		return false
	}
	a.Client.Repeat(ctx, m)
	a.awaitArrival(ctx, m)
	a.awaitTurn(ctx, func() bool { return a.openCalls(m) < 2 })
	return true
}

func (a *attempt) openCalls(m *ledger.Message) (open int) {
	a.Ledger.With(func(*ledger.Records) { open, _ = m.Calls() })
	return open
}

func (a *attempt) awaitArrival(ctx context.Context, m *ledger.Message) {
	a.until(ctx, forTurn, timing.ShortPatience(a.Profile), func() bool {
		open, arrived := m.Calls()
		return open == arrived
	})
}
