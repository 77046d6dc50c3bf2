package amqp

import (
	"errors"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// withCause records the failed method in an AMQP error.
func withCause(m wire.ID, err error) error {
	var e *wire.Error
	if errors.As(err, &e) && e.Cause == 0 {
		e.Cause = m
	}
	return err
}

// resource names a queue or exchange as RabbitMQ's texts do.
func resource(kind, name string) string { return kind + " '" + name + "' in vhost '/'" }

func notFound(kind, name string) error {
	return wire.Errorf(wire.NotFound, "no %s", resource(kind, name))
}

func accessRefused(format string, args ...any) error {
	return wire.Errorf(wire.AccessRefused, format, args...)
}

func preconditionFailed(format string, args ...any) error {
	return wire.Errorf(wire.PreconditionFailed, format, args...)
}
