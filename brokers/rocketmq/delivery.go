package rocketmq

import (
	"context"
	"fmt"
	"strconv"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// Delay levels for a nacked message.
const (
	retrySoon  = "1"  // 1 s on every broker
	deadLetter = "-1" // no retry: send to the dead-letter topic
)

// Reasons for which the driver itself refuses an ack.
var (
	errSettled = fmt.Errorf("%w: already acked or nacked", brokers.ErrRefused)
	errMoved   = fmt.Errorf("%w: another consumer now owns the queue", brokers.ErrRefused)
)

type delivery struct {
	c       *consumer
	m       *wire.Message
	topic   string          // the source: the main topic or the group's retry topic
	term    context.Context // cancelled when the consumer loses the queue
	settled chan struct{}   // closed after Ack or Nack
}

// Message returns the message as published.
func (d *delivery) Message() brokers.Message { return fromWire(d.m) }

// Marks reports the nack count. RocketMQ does not flag redeliveries after a crash.
func (d *delivery) Marks() brokers.Marks {
	m := brokers.Marks{Redelivered: brokers.Unknown, Attempt: 1 + int(d.m.Reconsumed), Consumer: d.c.name, Fields: []brokers.Field{
		{Key: "partitionOrQueue", Value: strconv.Itoa(int(d.m.Queue))},
		{Key: "offset", Value: strconv.FormatInt(d.m.Offset, 10)},
		{Key: "consumerGroup", Value: d.c.d.Readers()},
	}}
	if d.m.Reconsumed > 0 {
		m.Redelivered = brokers.Yes
	}
	return m
}

// Ack commits the offset after the message.
func (d *delivery) Ack(ctx context.Context) error {
	return d.settle(ctx, "ack", func() error { return nil })
}

// Nack asks the broker to copy the message, then commits the offset. With requeue the
// copy is delivered after a second, following earlier retries; otherwise the copy goes to
// the dead-letter topic. A crash between the two steps duplicates the message but loses
// nothing.
func (d *delivery) Nack(ctx context.Context, requeue bool) error {
	level, retries := deadLetter, max(maxRetries, d.c.d.Attempts())
	if requeue {
		level = retrySoon
	}
	if d.c.d.Buries() {
		retries = d.c.d.Attempts() - 1
	}
	return d.settle(ctx, "nack", func() error {
		_, err := d.c.s.broker.ask(ctx, wire.SendBack, fields{
			"group": d.c.n.group, "offset": strconv.FormatInt(d.m.Place, 10), "delayLevel": level,
			"originTopic": d.m.Topic, "maxReconsumeTimes": strconv.Itoa(retries),
		}, nil)
		if err == nil {
			d.c.s.awaitIndexed(ctx)
		}
		return err
	})
}

// settle runs first and then commits the offset. The broker accepts commits from any
// client, so settle must check queue ownership beforehand.
func (d *delivery) settle(ctx context.Context, what string, first func() error) error {
	var err error
	select {
	case <-d.settled:
		err = errSettled
	default:
		err = d.c.rebalance(ctx)
	}
	if err == nil {
		err = context.Cause(d.term)
	}
	if err == nil { // a paused consumer may have missed a temporary takeover
		var at *int64
		if at, err = d.c.s.committed(ctx, d.c.n.group, d.topic); at != nil && *at > d.m.Offset {
			err = errMoved
		}
	}
	if err == nil {
		err = first()
	}
	if err == nil {
		err = d.c.s.commit(ctx, d.c.n.group, d.topic, d.m.Offset+1)
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", what, d.Message().ID, brokers.AckError(err))
	}
	d.trace(ctx, handled, strconv.FormatBool(what == "ack"))
	close(d.settled)
	return nil
}
