package rocketmq

import (
	"context"
	"fmt"
	"strconv"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// The delay levels of a message that is given back.
const (
	retrySoon  = "1"  // a second on every broker
	deadLetter = "-1" // none: it goes to the dead-letter topic
)

// errSettled and errMoved say why the driver knows that an ack does not count.
var (
	errSettled = fmt.Errorf("%w: it is settled already", brokers.ErrRefused)
	errMoved   = fmt.Errorf("%w: the queue is another consumer's now", brokers.ErrRefused)
)

// delivery is one handing-over.
type delivery struct {
	c       *consumer
	m       *wire.Message
	topic   string          // where it lay: the topic or the group's retry topic
	term    context.Context // the consumer's term with that topic's queue
	settled chan struct{}   // closed when the next one may come
}

// Message is the message as it was published.
func (d *delivery) Message() brokers.Message { return fromWire(d.m) }

// Marks: RocketMQ counts how often a message was given back. It has no word for
// a consumer that died.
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

// Ack commits the offset behind the message.
func (d *delivery) Ack(ctx context.Context) error {
	return d.settle(ctx, "ack", func() error { return nil })
}

// Nack has the broker copy the message, to come again after a second, behind those
// that wait already, or to the dead-letter topic, and then commits the offset: a
// crash between the two gives the message twice, but loses nothing.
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

// settle commits the offset, after what has to come first. The broker takes one
// from anybody, so whose the queue is has to be asked just before.
func (d *delivery) settle(ctx context.Context, what string, first func() error) error {
	var err error
	select {
	case <-d.settled:
		err = errSettled
	default:
		err = d.c.share(ctx)
	}
	if err == nil {
		err = context.Cause(d.term)
	}
	if err == nil { // one that stood still for a while has not seen who came and went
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
