package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/brokers"
)

type delivery struct {
	c       *consumer
	r       *kgo.Record
	settled bool
}

// Message returns the message as sent.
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

// Marks returns the record's position. Kafka neither flags nor counts redeliveries, so
// the attempt comes from the header that a republishing consumer sets.
func (d *delivery) Marks() brokers.Marks {
	return brokers.Marks{Redelivered: brokers.Unknown, Attempt: d.Message().Attempt(), Consumer: d.c.name,
		Fields: append(positionFields(d.r), brokers.Field{Key: "consumerGroup", Value: d.c.d.Readers()})}
}

// Ack commits the offset after the record and waits for the response. The commit also
// covers all earlier records of the partition.
func (d *delivery) Ack(ctx context.Context) error {
	return d.settle("ack", func() error {
		if d.c.txn != nil {
			return d.c.endTransaction(ctx, kgo.TryCommit)
		}
		to := d.r.Offset + 1
		if p, ok := d.c.passed[partitionOf(d.r)]; ok && p.from == to {
			to = p.to
		}
		return d.c.commit(ctx, d.r, to)
	})
}

// Nack with requeue seeks back to the record, because Kafka has no nack; later records of
// the partition are polled again too. Without requeue Nack skips the record, because
// Kafka has no dead-lettering.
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
		d.c.polled = slices.DeleteFunc(d.c.polled, func(r *kgo.Record) bool { return partitionOf(r) == partitionOf(d.r) })
		delete(d.c.passed, partitionOf(d.r))
		d.c.s.client.SetOffsets(map[string]map[int32]kgo.EpochOffset{
			d.r.Topic: {d.r.Partition: {Epoch: d.r.LeaderEpoch, Offset: d.r.Offset}}})
		return nil
	})
}

// settle refuses a second ack or nack, which could undo later commits.
func (d *delivery) settle(what string, f func() error) error {
	d.c.mu.Lock()
	defer d.c.mu.Unlock()
	if d.settled {
		return fmt.Errorf("%s offset %d: %w: already acked or nacked", what, d.r.Offset, brokers.ErrAckRefused)
	}
	if err := f(); err != nil {
		return fmt.Errorf("%s offset %d: %w", what, d.r.Offset, brokers.AckError(err))
	}
	d.settled = true
	d.c.unacked--
	return nil
}

// commit sets the group's offset as the member that polled the record. A refusal means
// that the group has rebalanced and another member owns the polled records. The caller
// holds the lock.
func (c *consumer) commit(ctx context.Context, behind *kgo.Record, to int64) error {
	if c.refused {
		return errGone
	}
	if to <= c.committed[partitionOf(behind)] {
		return nil // a later record is already committed
	}
	committing, cancel := c.s.during(ctx)
	defer cancel()
	r := &kgo.Record{Topic: behind.Topic, Partition: behind.Partition, LeaderEpoch: behind.LeaderEpoch, Offset: to - 1}
	err := retry(ctx, func() error { return c.s.reason(ctx, c.s.client.CommitRecords(committing, r)) })
	switch {
	case err == nil:
		c.committed[partitionOf(r)] = to
	case errors.Is(err, brokers.ErrRefused):
		c.refused = true
	}
	return err
}

var errGone = fmt.Errorf("%w: the group rebalanced without this member", brokers.ErrRefused)
