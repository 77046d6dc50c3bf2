package rabbitmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers"
)

// consumer returns pushed deliveries individually.
type consumer struct {
	s          *session
	queue      string
	name       string
	deliveries <-chan amqp.Delivery

	mu        sync.Mutex
	cancelled bool
}

const (
	// electionTimeout is how long a quorum queue may lack a leader after the broker starts.
	// Subscribing during that time closes the connection with code 541.
	electionTimeout  = 10 * time.Second
	resubscribeDelay = 100 * time.Millisecond
)

// OpenConsumer subscribes with manual acknowledgement.
func (Driver) OpenConsumer(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ConsumerOptions) (brokers.Consumer, error) {
	return elected(ctx, func() (brokers.Consumer, error) { return subscribe(ctx, at, d, o) })
}

// elected retries subscribe while the queue has no leader.
func elected(ctx context.Context, subscribe func() (brokers.Consumer, error)) (brokers.Consumer, error) {
	ctx, cancel := context.WithTimeout(ctx, electionTimeout)
	defer cancel()
	for {
		c, err := subscribe()
		if !errors.Is(err, errInternal) {
			return c, err
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(resubscribeDelay):
		}
	}
}

func subscribe(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ConsumerOptions) (brokers.Consumer, error) {
	s, err := open(ctx, at, options{name: o.ClientName, heartbeat: o.Duration("heartbeat")})
	if err != nil {
		return nil, err
	}
	// Always set a consumer tag: Cancel cannot know a tag that the library generates.
	c := &consumer{s: s, queue: d.OnWire(d.Queue), name: cmp.Or(o.Consumer, "mqlab")}
	err = s.call(ctx, func() error {
		if err := s.ch.Qos(max(1, o.Prefetch), 0, false); err != nil {
			return err
		}
		var err error
		c.deliveries, err = s.ch.Consume(c.queue, c.name, false, false, false, false, nil)
		return err
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("subscribe to queue %s: %w", d.Queue, err), s.close(ctx))
	}
	return c, nil
}

// Receive waits for the next delivery. After Cancel, buffered messages stay in the
// library until the channel closes and the broker requeues them.
func (c *consumer) Receive(ctx context.Context) (brokers.Delivery, error) {
	c.mu.Lock()
	cancelled := c.cancelled
	c.mu.Unlock()
	if cancelled {
		return nil, fmt.Errorf("receive: %w", brokers.ErrClosed)
	}
	select {
	case d, ok := <-c.deliveries:
		if !ok {
			return nil, fmt.Errorf("receive: %w", c.ended())
		}
		return &delivery{c: c, d: d}, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("receive: %w", ctx.Err())
	}
}

// ended returns the reason why deliveries have stopped.
func (c *consumer) ended() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.cancelled:
		return brokers.ErrClosed
	case !c.s.conn.IsClosed() && !c.s.ch.IsClosed():
		return fmt.Errorf("%w: the queue was deleted", brokers.ErrRefused)
	}
	return c.s.reason()
}

// Cancel ends the subscription. Messages already pushed stay with the channel until they
// are acked or nacked, or the channel closes.
func (c *consumer) Cancel(ctx context.Context) error {
	c.mu.Lock()
	c.cancelled = true
	c.mu.Unlock()
	if err := c.s.call(ctx, func() error { return c.s.ch.Cancel(c.name, false) }); err != nil {
		return fmt.Errorf("cancel the subscription: %w", err)
	}
	return nil
}

// Close disconnects. The broker requeues unacknowledged messages.
func (c *consumer) Close(ctx context.Context) error {
	c.mu.Lock()
	c.cancelled = true
	c.mu.Unlock()
	return c.s.close(ctx)
}

type delivery struct {
	c *consumer
	d amqp.Delivery
}

// Message returns the message as published.
func (d *delivery) Message() brokers.Message {
	headers := map[string]string{}
	for name, value := range d.d.Headers {
		if text, ok := value.(string); ok {
			headers[name] = text
		}
	}
	return brokers.Message{ID: d.d.MessageId, Key: headers["aggregateId"], Type: d.d.Type, CorrelationID: d.d.CorrelationId,
		TraceID: headers["traceId"], Headers: headers, Body: d.d.Body}
}

// Marks returns the redelivered flag and the attempts that the sender, dead lettering
// (x-death, reason rejected) and quorum queues (x-delivery-count) have counted.
func (d *delivery) Marks() brokers.Marks {
	m := brokers.Marks{Redelivered: brokers.No, Attempt: d.Message().Attempt(), Consumer: d.c.name}
	if d.d.Redelivered {
		m.Redelivered = brokers.Yes
	}
	deaths, _ := d.d.Headers["x-death"].([]any)
	for _, e := range deaths {
		if t, ok := e.(amqp.Table); ok && t["reason"] == "rejected" {
			n, _ := t["count"].(int64)
			m.Attempt += int(n)
		}
	}
	if n, ok := d.d.Headers["x-delivery-count"].(int64); ok {
		m.Attempt += int(n)
	}
	return m
}

// Ack waits until the broker has processed the ack. basic.ack has no response, so Ack
// follows up with a synchronous request on the same channel.
func (d *delivery) Ack(ctx context.Context) error {
	return d.settle(ctx, "ack", func() error { return d.d.Ack(false) })
}

// Nack sends basic.reject, because quorum queues do not count basic.nack as an attempt
// since RabbitMQ 4.3.
func (d *delivery) Nack(ctx context.Context, requeue bool) error {
	return d.settle(ctx, "reject", func() error { return d.d.Reject(requeue) })
}

func (d *delivery) settle(ctx context.Context, what string, f func() error) error {
	err := d.c.s.call(ctx, f)
	if err == nil {
		err = d.c.s.barrier(ctx, d.c.queue)
	}
	channelClosed := errors.Is(err, brokers.ErrConnectionLost) && d.c.s.ch.IsClosed()
	if ctx.Err() == nil && channelClosed {
		err = d.c.s.reason() // the broker may have closed only the channel
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", what, d.d.MessageId, brokers.AckError(err))
	}
	return nil
}
