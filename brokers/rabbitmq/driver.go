// Package rabbitmq is the driver for RabbitMQ: AMQP 0-9-1 for the messages, the
// management API for the numbers that AMQP does not tell.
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

// Name is the product's name.
func (Driver) Name() string { return "rabbitmq" }

// Scheme is that of RabbitMQ's URLs.
func (Driver) Scheme() string { return "amqp" }

// Check says what is missing in a destination. Only quorum queues count how often a
// message was given back, and make a dead letter of it when that was too often.
func (Driver) Check(d brokers.Destination) error {
	switch {
	case d.Buries() && !quorum(d):
		return errors.New("only a quorum queue makes dead letters by itself: add queue-type: quorum")
	case d.Buries() && d.Retry != nil:
		return errors.New("a queue that makes dead letters by itself takes messages back itself, too: leave retry out")
	case d.DLQ != nil && d.Retry == nil && d.Attempts() > 1 && !quorum(d):
		return errors.New("a classic queue does not count the attempts of what is given back: name a retry queue")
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
	case strings.HasPrefix(d.Queue, "amq."):
		return errors.New("destination.queue begins with amq., which RabbitMQ keeps for itself")
	case strings.ContainsFunc(d.Queue, unicode.IsControl):
		return errors.New("destination.queue has a control character")
	case len(d.Queue) > 180:
		return errors.New("destination.queue is longer than the 180 bytes that leave room for a run's suffix") // AMQP short strings have 255
	case quorum(d) && d.Is("transient"):
		return errors.New("a quorum queue is always durable")
	}
	return nil
}

func quorum(d brokers.Destination) bool { return d.Settings["queue-type"] == "quorum" }

// Prepare declares the queues. From a retry queue messages go back by themselves when
// their time has come.
func (Driver) Prepare(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	s, err := open(ctx, at, options{name: "mqlab setup"})
	if err != nil {
		return err
	}
	err = declare(ctx, s, d, arguments(d))
	if d.Retry != nil && err == nil {
		delay := cmp.Or(d.Retry.Duration("delay"), retryDelay)
		err = declare(ctx, s, d.Waiting(), lettersTo(d, amqp.Table{"x-message-ttl": delay.Milliseconds()}))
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
		args["x-delivery-limit"] = int64(d.Attempts() - 1) // it counts those beyond the first
		return lettersTo(d.Dead(), args)
	}
	return args
}

// lettersTo has a queue send its dead letters to another one.
func lettersTo(d brokers.Destination, args amqp.Table) amqp.Table {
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

// Remove deletes the queues, whatever is in them.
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

// Probe asks the broker for its version.
func (Driver) Probe(ctx context.Context, at brokers.Address) (string, error) {
	s, err := open(ctx, at, options{name: "mqlab probe"})
	if err != nil {
		return "", err
	}
	version, _ := s.conn.Properties["version"].(string)
	return version, s.close(ctx)
}
