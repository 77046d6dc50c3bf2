package pulsar

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/apache/pulsar-client-go/pulsar"

	"github.com/mqlab/mqlab/brokers"
)

type delivery struct {
	c *consumer
	m pulsar.Message
}

// Message returns the message as sent.
func (d *delivery) Message() brokers.Message {
	p := d.m.Properties()
	return brokers.Message{ID: p["messageId"], Key: d.m.Key(), Type: p["eventType"],
		CorrelationID: p["correlationId"], TraceID: p["traceId"], Headers: p, Body: d.m.Payload()}
}

// Marks reports the redelivery count, which only nacks on shared and key-shared
// subscriptions raise. A redelivery after a crash has count 0, so 0 means Unknown.
func (d *delivery) Marks() brokers.Marks {
	m := brokers.Marks{Redelivered: brokers.Unknown, Attempt: 1 + int(d.m.RedeliveryCount()), Consumer: d.c.o.Consumer,
		Fields: []brokers.Field{idField(d.m.ID()), {Key: "subscription", Value: d.c.d.Readers()}}}
	if m.Attempt > 1 {
		m.Redelivered = brokers.Yes
	}
	return m
}

// Ack waits for the broker's response. The broker accepts repeated acks, and acks for
// messages that another consumer now holds.
func (d *delivery) Ack(ctx context.Context) error {
	return d.settle(ctx, "ack", false)
}

// Nack with requeue returns immediately, because an unacknowledged message is always
// redelivered: within nackDelay at the library's request, or earlier if the consumer
// exits, which does not count as an attempt. Exclusive and failover subscriptions
// redeliver all unacknowledged messages and count no attempts.
//
// Without requeue Nack acknowledges the message, because the Pulsar broker has no dead-lettering.
func (d *delivery) Nack(ctx context.Context, requeue bool) error {
	if !requeue {
		return d.settle(ctx, "drop", false)
	}
	return d.settle(ctx, "nack", true)
}

// id returns a message ID that is not tied to a connection, so an ack also works after a reconnect.
func (d *delivery) id() pulsar.MessageID {
	id := d.m.ID()
	return pulsar.NewMessageID(id.LedgerID(), id.EntryID(), id.BatchIdx(), id.PartitionIdx())
}

// settle acks or nacks the message, waiting for a reconnect if necessary.
func (d *delivery) settle(ctx context.Context, what string, back bool) error {
	for {
		s, changed, err := d.c.now()
		if err == nil {
			err = s.call(ctx, func() error {
				if back {
					s.c.NackID(d.id())
					return nil
				}
				return s.c.AckID(d.id())
			})
			if err == nil {
				d.c.rewind.settled(d.m.ID(), back)
				return nil
			}
			// The library fails a call just before reporting the lost connection, and reconnecting takes time.
			if errors.Is(err, brokers.ErrConnectionLost) {
				select {
				case <-changed:
					continue
				case <-ctx.Done():
					err = ctx.Err()
				case <-time.After(answerTimeout):
					err = errors.New("no response although the connection is open")
				}
			}
		}
		return fmt.Errorf("%s %s: %w", what, d.m.Properties()["messageId"], brokers.AckError(err))
	}
}
