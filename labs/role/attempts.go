package role

import (
	"context"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
)

// forwarders are the producers for failed messages. A producer is nil if the broker handles
// that route itself.
type forwarders struct{ retry, dead brokers.Producer }

// openForwarders connects at start-up, so that a missing destination is reported before any
// message fails.
func (c *consumer) openForwarders(ctx context.Context) (err error) {
	if c.dest.Retry != nil {
		c.forwarders.retry, err = c.openForwarder(ctx, c.dest.Waiting())
	}
	if c.dest.DLQ != nil && err == nil {
		c.forwarders.dead, err = c.openForwarder(ctx, c.dest.Dead())
	}
	return err
}

func (c *consumer) openForwarder(ctx context.Context, d brokers.Destination) (brokers.Producer, error) {
	p, err := c.driver.OpenProducer(ctx, c.o.Address, d, brokers.ProducerOptions{ClientName: c.client + " to " + d.Name()})
	if err != nil {
		return nil, fmt.Errorf("open a producer to %s for failed messages: %w", d.Name(), err)
	}
	return p, nil
}

func (w *forwarders) close(ctx context.Context) error {
	var errs []error
	for _, p := range []brokers.Producer{w.retry, w.dead} {
		if p != nil {
			errs = append(errs, p.Close(ctx))
		}
	}
	return errors.Join(errs...)
}

// sendOn schedules a retry of a failed message, or sends the message to the dead letter queue.
// The original is acknowledged only after the broker has the copy, so a crash in between
// causes a duplicate but no loss.
func (h *handling) sendOn(ctx context.Context) error {
	m := h.d.Message()
	if h.marks.Attempt >= h.dest.Attempts() {
		if err := h.reach(ctx, gate.BeforeDLQ); err != nil {
			return err
		}
		if _, err := h.forwarders.dead.Send(ctx, m); err != nil {
			return fmt.Errorf("send the dead letter: %w", err)
		}
		h.logAttempt("poison_to_dlq")
		if err := h.reach(ctx, gate.AfterDLQ); err != nil {
			return err
		}
		return h.confirm(ctx)
	}
	if err := h.reach(ctx, gate.BeforeRetry); err != nil {
		return err
	}
	if h.forwarders.retry == nil { // the broker redelivers the message and counts the attempts
		h.logAttempt("retry")
		return h.giveBack(ctx, true)
	}
	if _, err := h.forwarders.retry.Send(ctx, m.ForAttempt(h.marks.Attempt+1)); err != nil {
		return fmt.Errorf("send the message for a retry: %w", err)
	}
	h.logAttempt("retry")
	return h.confirm(ctx)
}

func (h *handling) giveBack(ctx context.Context, again bool) error {
	if err := h.d.Nack(ctx, again); err != nil {
		return fmt.Errorf("nack the delivery: %w", err)
	}
	return nil
}
