package rabbitmq

import (
	"bytes"
	"context"
	"errors"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// Redeclare repeats the declarations and the bindings in all that a client has sent on a connection. It leaves out
// the queues that end with their client, and whatever the broker refuses.
func (Driver) Redeclare(ctx context.Context, at brokers.Address, requests []byte) error {
	s, err := open(ctx, at, options{name: "mqlab setup"})
	if err != nil {
		return err
	}
	in := wire.NewReader(bytes.NewReader(bytes.TrimPrefix(requests, []byte(wire.Greeting))))
	in.Max = len(requests)
	for f, end := in.Next(); end == nil && err == nil; f, end = in.Next() {
		if f.Kind != wire.FrameMethod {
			continue
		}
		if m, wrong := wire.ParseMethod(f.Payload); wrong == nil && !m.Passive {
			err = s.call(ctx, func() error { return redeclare(s.ch, m) })
		}
		if errors.Is(err, brokers.ErrRefused) {
			err = s.reopen(ctx)
		}
	}
	return errors.Join(err, s.close(ctx))
}

func redeclare(ch *amqp.Channel, m wire.Method) (err error) {
	args := fieldValue(m.Arguments).(amqp.Table)
	switch m.ID {
	case wire.ExchangeDeclare:
		return ch.ExchangeDeclare(m.Exchange, m.Type, m.Durable, m.AutoDelete, m.Internal, false, args)
	case wire.ExchangeDelete:
		return ch.ExchangeDelete(m.Exchange, m.IfUnused, false)
	case wire.ExchangeBind:
		return ch.ExchangeBind(m.Exchange, m.RoutingKey, m.Source, false, args)
	case wire.ExchangeUnbind:
		return ch.ExchangeUnbind(m.Exchange, m.RoutingKey, m.Source, false, args)
	}
	switch {
	case m.Queue == "", m.Exclusive, m.AutoDelete:
	case m.ID == wire.QueueDeclare:
		_, err = ch.QueueDeclare(m.Queue, m.Durable, false, false, false, args)
	case m.ID == wire.QueueDelete:
		_, err = ch.QueueDelete(m.Queue, false, false, false)
	case m.ID == wire.QueueBind:
		err = ch.QueueBind(m.Queue, m.RoutingKey, m.Exchange, false, args)
	case m.ID == wire.QueueUnbind:
		err = ch.QueueUnbind(m.Queue, m.RoutingKey, m.Exchange, args)
	}
	return err
}

// fieldValue returns a value of the codec in the library's types.
func fieldValue(value any) any {
	switch v := value.(type) {
	case wire.Table:
		table := amqp.Table{}
		for _, f := range v {
			table[f.Name] = fieldValue(f.Value)
		}
		return table
	case wire.Array:
		var array []any
		for _, element := range v {
			array = append(array, fieldValue(element))
		}
		return array
	case wire.Timestamp:
		return time.Unix(int64(v), 0)
	case wire.Decimal:
		return amqp.Decimal{Scale: v.Scale, Value: int32(v.Value)}
	case uint16:
		return int32(v)
	case uint32:
		return int64(v)
	}
	return value
}
