package feed

import (
	"bytes"
	"cmp"
	"context"
	"errors"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/sources"
)

// Exhausted reports whether a test with fixed messages has sent them all.
func (f *Feeder) Exhausted() bool {
	supply := f.Scenario.Supply()
	return supply > 0 && len(ledger.MessagesOf(ledger.Trials(f.Ledger))) >= supply
}

// Send sends a new message to each of some partitions, as long as there are any.
func (f *Feeder) Send(ctx context.Context, t *ledger.Trial, lanes ...int) error {
	for _, lane := range lanes {
		if f.Exhausted() {
			return nil
		}
		m, err := f.add(t, lane)
		if err != nil {
			return err
		}
		if err := f.dispatch(ctx, m, parcelOf(m)); err != nil {
			return err
		}
		if !f.crowded(t) {
			continue
		}
		if err := f.flush(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

// crowded reports whether the life cycles of a trial are sent whole, without waiting for the program.
func (f *Feeder) crowded(t *ledger.Trial) bool {
	if t.Fault.Messages > 1 && t.Fault.Part <= 1 {
		return true
	}
	return t.FaultKind().Doubles && ledger.Struck(f.Ledger, t)
}

// add makes a new message, which is about to be sent.
func (f *Feeder) add(t *ledger.Trial, lane int) (m *ledger.Message, err error) {
	number, err := f.Reserve(1)
	if err != nil {
		return nil, err
	}
	parts := f.Scenario.Cycle(number)
	parts = parts[:cmp.Or(f.parts, len(parts))]
	for i := range parts {
		parts[i] = parts[i].At(f.Now())
	}
	parts[0] = f.Scenario.WithSample(parts[0], number-f.First)
	f.Ledger.With(func(r *ledger.Records) {
		m = r.Sent(t, ledger.Parcel{Fixture: parts[0], Lane: lane}, f.SentWord, f.Profile.Source.Name)
		m.Begin(parts, turnOf(t, 0))
	})
	f.Prober.Expect(m.Number)
	return m, nil
}

func parcelOf(m *ledger.Message) sources.Parcel {
	return sources.Parcel{Fixture: m.Parcel.Fixture, Lane: m.Parcel.Lane}
}

func (f *Feeder) dispatch(ctx context.Context, m *ledger.Message, p sources.Parcel) error {
	defer f.Loop.Book("messages to be seeded and sent")()
	if f.unseeded {
		p.Seed = ""
	}
	if f.seeded != nil && p.Seed != "" {
		if err := probe.Write(ctx, p.Seed); err != nil {
			return history.Obstacle{Err: err}
		}
		p.Seed = ""
		f.seeded()
	}
	p.Observe = func(sent wire.Publication) {
		f.Ledger.With(func(r *ledger.Records) { r.SentByCommand(m, sent) })
	}
	var err error
	if f.Profile.Source.Jobs {
		err = f.addJob(ctx, m, p)
	} else {
		err = f.send(ctx, p)
	}
	switch {
	case errors.Is(err, sources.ErrGone):
		f.Ledger.With(func(*ledger.Records) { m.Abandon(history.Dropped) })
	case err != nil:
		return err
	case p.Request != "":
		f.Client.Begin(ctx, m, p.Fixture, p.Lane)
	}
	return nil
}

func (f *Feeder) send(ctx context.Context, p sources.Parcel) error {
	began := f.Clock.Now()
	defer func() { f.took = f.Clock.Since(began) }()
	return f.Source.Send(ctx, p)
}

// SendAgain sends another copy of a message, with the same ID or a new one.
func (f *Feeder) SendAgain(ctx context.Context, m *ledger.Message, asNew bool) error {
	p := parcelOf(m)
	p.Again = true
	if asNew {
		p.Fixture = p.AsNewAttempt()
	}
	if p.Request == "" {
		f.Ledger.With(func(r *ledger.Records) { r.SentAgain(m, p.Envelope.MessageID, f.SentWord) })
	}
	return f.dispatch(ctx, m, p)
}

// SendLosingConfirm sends a message whose producer does not get the broker's first confirm.
func (f *Feeder) SendLosingConfirm(ctx context.Context, t *ledger.Trial) error {
	m, err := f.add(t, 0)
	if err != nil {
		return err
	}
	p := parcelOf(m)
	p.LoseConfirm = true
	switch err = f.dispatch(ctx, m, p); {
	case errors.Is(err, sources.ErrNoConfirm), errors.Is(err, sources.ErrConfirmed):
		f.Ledger.With(func(*ledger.Records) { t.Missed = err.Error() })
	case errors.Is(err, sources.ErrGaveUp):
		f.Ledger.With(func(*ledger.Records) { m.Optional = true })
	default:
		return err
	}
	return nil
}

// sendSpoiled sends a message that the program can never finish.
func (f *Feeder) sendSpoiled(ctx context.Context, t *ledger.Trial) error {
	m, err := f.add(t, 0)
	switch {
	case err != nil:
		return err
	case !t.FaultKind().Truncates:
		f.Ledger.With(func(*ledger.Records) { m.Poison(plan.Refusable(f.Profile)) })
		return f.dispatch(ctx, m, parcelOf(m))
	case f.Profile.Source.Jobs:
		return f.sendTruncatedJob(ctx, t, m)
	}
	return f.sendTruncated(ctx, m)
}

// sendTruncated sends the first half of a body. The body of the user's command is known from a delivery.
func (f *Feeder) sendTruncated(ctx context.Context, m *ledger.Message) error {
	byCommand := f.Scenario.Send != ""
	f.Ledger.With(func(r *ledger.Records) {
		body := m.Parcel.Body
		if model := r.Trials[0].Messages[0]; byCommand {
			body = bytes.ReplaceAll(model.Body(), []byte(model.Number), []byte(m.Number))
		}
		m.Truncate(body)
	})
	p := parcelOf(m)
	p.Raw = byCommand
	return f.dispatch(ctx, m, p)
}

func (f *Feeder) sendTruncatedJob(ctx context.Context, t *ledger.Trial, m *ledger.Message) error {
	p := parcelOf(m)
	p.Truncate, p.Queue = true, f.Profile.Jobs.Server
	f.Ledger.With(func(*ledger.Records) { m.Malformed = true })
	err := f.dispatch(ctx, m, p)
	if !errors.Is(err, sources.ErrWhole) && !errors.Is(err, sources.ErrRefused) && !errors.Is(err, sources.ErrUnsent) {
		return err
	}
	f.Ledger.With(func(*ledger.Records) { t.Missed = err.Error() })
	return nil
}
