package role

import (
	"context"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
)

// ways lead to where a consumer sends what it could not handle; a nil one means that
// the broker sees to that.
type ways struct{ retry, dead brokers.Producer }

// openWays connects when the consumer does, so that a place that does not exist is
// named before a message needs it.
func (c *consumer) openWays(ctx context.Context) (err error) {
	if c.dest.Retry != nil {
		c.ways.retry, err = c.wayTo(ctx, c.dest.Waiting())
	}
	if c.dest.DLQ != nil && err == nil {
		c.ways.dead, err = c.wayTo(ctx, c.dest.Dead())
	}
	return err
}

func (c *consumer) wayTo(ctx context.Context, d brokers.Destination) (brokers.Producer, error) {
	p, err := c.driver.OpenProducer(ctx, c.o.Address, d, brokers.ProducerOptions{ClientName: c.client + " to " + d.Name()})
	if err != nil {
		return nil, fmt.Errorf("find the way to %s for messages that fail: %w", d.Name(), err)
	}
	return p, nil
}

func (w *ways) close(ctx context.Context) error {
	var errs []error
	for _, p := range []brokers.Producer{w.retry, w.dead} {
		if p != nil {
			errs = append(errs, p.Close(ctx))
		}
	}
	return errors.Join(errs...)
}

// sendOn gives a message whose handling has failed another attempt, or makes it a dead
// letter. It is acknowledged when the broker has the copy: a crash in between leaves
// two of them and loses none.
func (h *handling) sendOn(ctx context.Context) error {
	m := h.d.Message()
	if h.marks.Attempt >= h.dest.Attempts() {
		if err := h.reach(ctx, gate.BeforeDLQ); err != nil {
			return err
		}
		if _, err := h.ways.dead.Send(ctx, m); err != nil {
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
	if h.ways.retry == nil { // the broker keeps it, and counts
		h.logAttempt("retry")
		return h.giveBack(ctx, true)
	}
	if _, err := h.ways.retry.Send(ctx, m.ForAttempt(h.marks.Attempt+1)); err != nil {
		return fmt.Errorf("send the message on for another attempt: %w", err)
	}
	h.logAttempt("retry")
	return h.confirm(ctx)
}

func (h *handling) giveBack(ctx context.Context, again bool) error {
	if err := h.d.Nack(ctx, again); err != nil {
		return fmt.Errorf("give the delivery back: %w", err)
	}
	return nil
}
