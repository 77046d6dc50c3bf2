package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/brokers"
)

// delivery is one handing-over of a record.
type delivery struct {
	c       *consumer
	r       *kgo.Record
	settled bool
}

// Message is the message as it was sent.
func (d *delivery) Message() brokers.Message {
	m := brokers.Message{Key: string(d.r.Key), Body: d.r.Value, Headers: map[string]string{}}
	for _, h := range d.r.Headers {
		m.Headers[h.Key] = string(h.Value)
		switch h.Key {
		case headerMessage:
			m.ID = string(h.Value)
		case headerType:
			m.Type = string(h.Value)
		case headerCorrelation:
			m.CorrelationID = string(h.Value)
		case headerTrace:
			m.TraceID = string(h.Value)
		}
	}
	return m
}

// Marks hold the record's place. Kafka knows positions only: it neither marks
// nor counts what it hands over again. Who sends a message on may have counted.
func (d *delivery) Marks() brokers.Marks {
	return brokers.Marks{Redelivered: brokers.Unknown, Attempt: d.Message().Attempt(), Consumer: d.c.name,
		Fields: append(place(d.r), brokers.Field{Key: "consumerGroup", Value: d.c.d.Readers()})}
}

// Ack commits the position behind the record: everything before it in the
// partition counts as done, too. It returns with the broker's answer.
func (d *delivery) Ack(ctx context.Context) error {
	return d.settle("ack", func() error {
		if d.c.txn != nil {
			return d.c.endTransaction(ctx, kgo.TryCommit)
		}
		to := d.r.Offset + 1
		if p, ok := d.c.passed[spotOf(d.r)]; ok && p.from == to {
			to = p.to
		}
		return d.c.commit(ctx, d.r, to)
	})
}

// Nack goes back to the record, so that it and what lies behind it in the
// partition are polled again; Kafka itself has no word for it. Without requeue
// the record is passed by: Kafka has no dead letters.
func (d *delivery) Nack(ctx context.Context, requeue bool) error {
	if !requeue {
		return d.Ack(ctx)
	}
	return d.settle("nack", func() error {
		if d.c.txn != nil {
			if err := d.c.endTransaction(ctx, kgo.TryAbort); err != nil {
				return err
			}
		}
		d.c.polled = slices.DeleteFunc(d.c.polled, func(r *kgo.Record) bool { return spotOf(r) == spotOf(d.r) })
		delete(d.c.passed, spotOf(d.r))
		d.c.s.client.SetOffsets(map[string]map[int32]kgo.EpochOffset{
			d.r.Topic: {d.r.Partition: {Epoch: d.r.LeaderEpoch, Offset: d.r.Offset}}})
		return nil
	})
}

// settle does it once: a second commit could move the group back over what was
// committed since.
func (d *delivery) settle(what string, f func() error) error {
	d.c.mu.Lock()
	defer d.c.mu.Unlock()
	if d.settled {
		return fmt.Errorf("%s offset %d: %w: it is settled already", what, d.r.Offset, brokers.ErrAckRefused)
	}
	if err := f(); err != nil {
		return fmt.Errorf("%s offset %d: %w", what, d.r.Offset, brokers.AckError(err))
	}
	d.settled = true
	d.c.inHand--
	return nil
}

// commit moves the group's position behind a record, on the word of the member that polled. A
// refusal means that the group has gone on without it: what was polled belongs
// to somebody else by now. The caller holds the lock.
func (c *consumer) commit(ctx context.Context, behind *kgo.Record, to int64) error {
	if c.refused {
		return errGone
	}
	if to <= c.committed[spotOf(behind)] {
		return nil // a later one was acknowledged before; a commit would take that back
	}
	committing, cancel := c.s.during(ctx)
	defer cancel()
	r := &kgo.Record{Topic: behind.Topic, Partition: behind.Partition, LeaderEpoch: behind.LeaderEpoch, Offset: to - 1}
	err := again(ctx, func() error { return c.s.reason(ctx, c.s.client.CommitRecords(committing, r)) })
	switch {
	case err == nil:
		c.committed[spotOf(r)] = to
	case errors.Is(err, brokers.ErrRefused):
		c.refused = true
	}
	return err
}

var errGone = fmt.Errorf("%w: the group went on without this member", brokers.ErrRefused)
