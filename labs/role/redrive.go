package role

import (
	"context"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// redrive moves the current dead letters back to the consumer's destination and resets their
// attempt counts. Each dead letter is acknowledged only after the broker has the copy, so a
// crash in between causes a duplicate but no loss.
func (r *role) redrive(ctx context.Context) (err error) {
	left, err := r.deadLetters(ctx)
	if err != nil {
		return err
	}
	// Use a fixed identity, so that a redrive after a crash need not wait for its predecessor's
	// session to expire.
	from, err := r.driver.OpenConsumer(ctx, r.o.Address, r.dest.Dead(), brokers.ConsumerOptions{ClientName: r.client, Consumer: scenario.RoleRedrive, Pod: scenario.RoleRedrive, Alone: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, from.Close(ctx)) }()
	to, err := r.driver.OpenProducer(ctx, r.o.Address, r.dest, brokers.ProducerOptions{ClientName: r.client + " back"})
	if err != nil {
		return err
	}
	close(r.connected)
	defer func() { err = errors.Join(err, to.Close(ctx)) }()
	for range left {
		d, err := from.Receive(ctx)
		if err != nil {
			return err
		}
		if err := r.putBack(ctx, d, to); err != nil {
			return err
		}
	}
	r.log.line("done", scenario.Pair{Key: "destination", Value: r.dest.Name()}, number("redriven", left))
	return nil
}

// deadLetters counts the unread dead letters.
func (r *role) deadLetters(ctx context.Context) (n int64, err error) {
	i, err := r.driver.OpenInspector(ctx, r.o.Address)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, i.Close()) }()
	s, err := i.State(ctx, r.dest.Dead())
	if err != nil {
		return 0, fmt.Errorf("count the dead letters: %w", err)
	}
	return s.Left, nil
}

func (r *role) putBack(ctx context.Context, d brokers.Delivery, to brokers.Producer) error {
	m := d.Message().ForAttempt(1)
	e, _ := envelopeOf(m)
	if err := r.publish(ctx, to, m, e, "redriven"); err != nil {
		return err
	}
	if err := r.passing(ctx, gate.BeforeAck, e); err != nil {
		return err
	}
	if err := d.Ack(ctx); err != nil {
		return err
	}
	return r.passing(ctx, gate.AfterAck, e)
}
