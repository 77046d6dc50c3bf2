// Package rabbitmq is the driver for RabbitMQ. The driver uses AMQP 0-9-1 for messages
// and the management API for metrics that AMQP lacks.
package rabbitmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers"
)

// Driver implements brokers.Driver; the zero value is ready.
type Driver struct{}

// Name returns the product name.
func (Driver) Name() string { return "rabbitmq" }

// Scheme returns the scheme of RabbitMQ URLs.
func (Driver) Scheme() string { return "amqp" }

// Check validates a destination. Only quorum queues count requeues and dead-letter a
// message at a delivery limit.
func (Driver) Check(d brokers.Destination) error {
	retriesByRequeue := d.DLQ != nil && d.Retry == nil && d.Attempts() > 1
	switch {
	case d.Buries() && !quorum(d):
		return errors.New("only a quorum queue can dead-letter automatically: add queue-type: quorum")
	case d.Buries() && d.Retry != nil:
		return errors.New("retry cannot be combined with dlq.by: broker, because the queue requeues failed messages itself")
	case retriesByRequeue && !quorum(d):
		return errors.New("a classic queue does not count attempts: add a retry queue")
	}
	for _, p := range d.Parts() {
		if err := checkQueue(p); err != nil {
			return err
		}
	}
	return nil
}

func checkQueue(d brokers.Destination) error {
	switch {
	case d.Queue == "":
		return errors.New("destination.queue is missing")
	case strings.HasPrefix(d.Queue, "amq.") && !isAlias(d):
		return errors.New("destination.queue must not begin with amq., which RabbitMQ reserves")
	case strings.ContainsFunc(d.Queue, unicode.IsControl):
		return errors.New("destination.queue has a control character")
	case len(d.Queue) > 180:
		return errors.New("destination.queue must be at most 180 bytes, to leave room for a run's suffix") // AMQP short strings hold 255 bytes
	case quorum(d) && d.Is("transient"):
		return errors.New("a quorum queue is always durable")
	}
	return nil
}

func quorum(d brokers.Destination) bool { return d.Settings["queue-type"] == "quorum" }

// Prepare declares the queues. The retry queue dead-letters expired messages back to the
// main queue.
func (Driver) Prepare(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	s, err := open(ctx, at, options{name: "mqlab setup"})
	if err != nil {
		return err
	}
	err = declare(ctx, s, d, arguments(d))
	if d.Retry != nil && err == nil {
		delay := cmp.Or(d.Retry.Duration("delay"), retryDelay)
		err = declare(ctx, s, d.Waiting(), deadLetterTo(d, amqp.Table{"x-message-ttl": delay.Milliseconds()}))
	}
	if d.DLQ != nil && err == nil {
		err = declare(ctx, s, d.Dead(), nil)
	}
	return errors.Join(err, s.close(ctx))
}

// retryDelay is how long a message waits for another attempt by default.
const retryDelay = time.Second

func arguments(d brokers.Destination) amqp.Table {
	args := amqp.Table{}
	if quorum(d) {
		args["x-queue-type"] = "quorum"
	}
	if ttl := d.Retention(); ttl > 0 {
		args["x-message-ttl"] = ttl
	}
	if d.Buries() {
		args["x-delivery-limit"] = int64(d.Attempts() - 1) // the limit excludes the first delivery
		return deadLetterTo(d.Dead(), args)
	}
	return args
}

// deadLetterTo adds the arguments that route a queue's dead letters to d.
func deadLetterTo(d brokers.Destination, args amqp.Table) amqp.Table {
	args["x-dead-letter-exchange"], args["x-dead-letter-routing-key"] = "", d.OnWire(d.Queue)
	return args
}

func declare(ctx context.Context, s *session, d brokers.Destination, args amqp.Table) error {
	err := s.call(ctx, func() error {
		_, err := s.ch.QueueDeclare(d.OnWire(d.Queue), !d.Is("transient"), false, false, false, args)
		return err
	})
	if err != nil {
		return fmt.Errorf("declare queue %s: %w", d.Queue, err)
	}
	return nil
}

// Remove deletes the queues, even if they hold messages.
func (Driver) Remove(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	s, err := open(ctx, at, options{name: "mqlab cleanup"})
	if err != nil {
		return err
	}
	for _, p := range d.Parts() {
		err = s.call(ctx, func() error {
			_, err := s.ch.QueueDelete(p.OnWire(p.Queue), false, false, false)
			return err
		})
		if err != nil && !errors.Is(err, brokers.ErrNotFound) {
			return errors.Join(fmt.Errorf("delete queue %s: %w", p.Queue, err), s.close(ctx))
		}
	}
	return s.close(ctx)
}

// Purge implements brokers.Purger.
func (Driver) Purge(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	s, err := open(ctx, at, options{name: "mqlab cleanup"})
	if err != nil {
		return err
	}
	err = s.call(ctx, func() error {
		_, err := s.ch.QueuePurge(d.OnWire(d.Queue), false)
		return err
	})
	if err != nil && !errors.Is(err, brokers.ErrNotFound) {
		return errors.Join(fmt.Errorf("purge queue %s: %w", d.Queue, err), s.close(ctx))
	}
	return s.close(ctx)
}

// Probe asks the broker for its version.
func (Driver) Probe(ctx context.Context, at brokers.Address) (string, error) {
	s, err := open(ctx, at, options{name: "mqlab probe"})
	if err != nil {
		return "", err
	}
	version, _ := s.conn.Properties["version"].(string)
	return version, s.close(ctx)
}
