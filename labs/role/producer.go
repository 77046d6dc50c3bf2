package role

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
)

// produce handles the messages sequentially, following the producer's design.
func (r *role) produce(ctx context.Context) (err error) {
	settings := r.lab.Scenario.ProducerOf(r.step)
	if r.lab.Scenario.Send != "" {
		return r.program.Send(ctx, settings.Messages)
	}
	s := &service{role: r, design: settings.Design}
	if scenario.Producers()[s.design].Stores {
		if s.store, err = r.openStore(ctx, settings.Store, false); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, s.store.Close()) }()
	}
	if s.design == scenario.TransactionalProducer {
		return s.transact(ctx, settings)
	}
	return r.sending(ctx, func(p brokers.Producer) (_ int64, err error) {
		s.p = p
		defer func() { err = errors.Join(err, s.p.Close(ctx)) }()
		for i, name := range settings.Messages {
			if err := s.serve(ctx, r.lab.Fixtures[name], s.handle); err != nil {
				return int64(i), err
			}
		}
		return int64(len(settings.Messages)), nil
	})
}

// sending opens a producer, calls f and logs the done line with the count that f returns.
func (r *role) sending(ctx context.Context, f func(brokers.Producer) (int64, error)) (err error) {
	p, err := r.open(ctx, false)
	if err != nil {
		return err
	}
	close(r.connected)
	defer func() { err = errors.Join(err, p.Close(ctx)) }()
	n, err := f(p)
	if err == nil {
		r.done(n)
	}
	return err
}

// open connects the step's producer. again marks a reconnect.
func (r *role) open(ctx context.Context, again bool) (brokers.Producer, error) {
	return r.driver.OpenProducer(ctx, r.o.Address, r.dest, brokers.ProducerOptions{ClientName: r.client, Again: again, Settings: r.lab.Scenario.ProducerOf(r.step).Settings})
}

// done logs the last line of a sending role.
func (r *role) done(sent int64) {
	r.log.line("done", scenario.Pair{Key: "destination", Value: r.dest.Name()}, number(r.driver.SentWord(), sent))
}

// send runs a fixture's seed and publishes the fixture.
func (r *role) send(ctx context.Context, p brokers.Producer, f scenario.Fixture) error {
	if err := probe.Write(ctx, f.Seed); err != nil {
		return err
	}
	return r.publish(ctx, p, f.Message(), f.Envelope, r.driver.SentWord())
}

// publish sends a message, and logs the message after handling the confirm.
func (r *role) publish(ctx context.Context, p brokers.Producer, m brokers.Message, e scenario.Envelope, word string) error {
	if err := r.passing(ctx, gate.BeforePublish, e); err != nil {
		return err
	}
	receipt, err := p.Send(ctx, m)
	if errors.Is(err, brokers.ErrUnroutable) {
		r.log.line("returned", append(append(e.Pairs(), scenario.Pair{Key: "destination", Value: r.dest.Name()}), words(receipt.Fields)...)...)
	}
	if err != nil {
		return err
	}
	return r.confirmed(ctx, e, receipt, word)
}

// confirmed handles the broker's confirm.
func (r *role) confirmed(ctx context.Context, e scenario.Envelope, receipt brokers.Receipt, word string) error {
	if err := r.passing(ctx, gate.BeforeConfirm, e); err != nil {
		return err
	}
	r.stored(e, receipt, word)
	return r.passing(ctx, gate.AfterConfirm, e)
}

// stored logs a message that the sender believes the broker has stored.
func (r *role) stored(e scenario.Envelope, receipt brokers.Receipt, word string) {
	if receipt.Unconfirmed {
		word = "unconfirmed"
	}
	pairs := append(append(e.Pairs(), scenario.Pair{Key: "destination", Value: r.dest.Name()}), words(receipt.Fields)...)
	r.log.line(word, append(pairs, number("durationMs", receipt.Took.Milliseconds()))...)
}

// passing reports a checkpoint of a sending role.
func (r *role) passing(ctx context.Context, cp gate.Checkpoint, e scenario.Envelope) error {
	return r.reach(ctx, cp, e.MessageID, e.AggregateID, func() {
		r.log.line("crash_injected", append(e.Pairs(), scenario.Pair{Key: "destination", Value: r.dest.Name()})...)
	})
}
