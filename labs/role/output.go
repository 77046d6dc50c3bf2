package role

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario"
)

// backlogPoll is the interval between checks for remaining messages.
const backlogPoll = 20 * time.Millisecond

// readOutput acts as a downstream consumer and reads all messages that the lab's consumers published.
func (r *role) readOutput(ctx context.Context) (err error) {
	out, _ := r.dest.Output() // Lab.Check has verified that an output exists
	from, err := r.driver.OpenConsumer(ctx, r.o.Address, out, brokers.ConsumerOptions{ClientName: r.client, Consumer: r.step.Name, Pod: r.step.Name, Alone: true,
		Settings: brokers.Settings{"isolation": r.lab.Scenario.Consumer.Settings["isolation"]}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, from.Close(ctx)) }()
	close(r.connected)
	receiving, stop := context.WithCancel(ctx)
	empty := make(chan error, 1)
	go func() { // exits when the backlog is empty or reading stops
		defer stop()
		empty <- r.awaitEmpty(receiving, out)
	}()
	n, err := r.readAll(ctx, receiving, from)
	stop()
	if err := errors.Join(err, <-empty); err != nil {
		return err
	}
	r.log.line("done", scenario.Pair{Key: "destination", Value: out.Name()}, number("read", n))
	return nil
}

// awaitEmpty waits until d has no backlog. The last message cannot be recognised on delivery,
// because a transaction marker may follow.
func (r *role) awaitEmpty(ctx context.Context, d brokers.Destination) (err error) {
	i, err := r.driver.OpenInspector(ctx, r.o.Address)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, i.Close()) }()
	for {
		s, err := i.State(ctx, d)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return fmt.Errorf("read the backlog of %s: %w", d.Name(), err)
		case s.Left == 0:
			return nil
		}
		select {
		case <-ctx.Done():
		case <-time.After(backlogPoll):
		}
	}
}

func (r *role) readAll(ctx, receiving context.Context, from brokers.Consumer) (n int64, err error) {
	for {
		d, err := from.Receive(receiving)
		if receiving.Err() != nil && ctx.Err() == nil {
			return n, nil
		}
		if err != nil {
			return n, err
		}
		e, _ := envelopeOf(d.Message())
		r.log.line("read", append(e.Pairs(), words(d.Marks().Fields)...)...)
		if err := d.Ack(ctx); err != nil {
			return n, err
		}
		n++
	}
}
