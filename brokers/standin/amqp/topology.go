package amqp

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

func checkName(kind, name string) error {
	if strings.HasPrefix(name, "amq.") {
		return accessRefused("%s name '%s' contains reserved prefix 'amq.*'", kind, name)
	}
	return nil
}

func checkNotDefault(exchange string) error {
	if exchange == "" {
		return accessRefused("operation not permitted on the default exchange")
	}
	return nil
}

func (ch *channel) exchangeDeclare(m *wire.Command) error {
	if err := checkNotDefault(m.Exchange); err != nil {
		return err
	}
	if _, err := ch.conn.b.lookupExchange(m.Exchange); m.Passive && err != nil {
		return err
	}
	if !m.Passive {
		if err := ch.conn.b.declareExchange(m); err != nil {
			return err
		}
	}
	return ch.reply(m, wire.Method{ID: wire.ExchangeDeclareOk})
}

func (b *broker) declareExchange(m *wire.Command) error {
	kind, err := routingOf(m)
	if err != nil {
		return err
	}
	if _, ok := m.Arguments.Get(alternateExchange); ok {
		return notServed(alternateExchange)
	}
	r := resource("exchange", m.Exchange)
	if x := b.exchanges[m.Exchange]; x != nil {
		if x.declaredType() != m.Type {
			return inequivalent("type", r, quoted(m.Type), quoted(x.declaredType()))
		}
		return sameFlags(r, flag{"durable", x.durable, m.Durable}, flag{"auto_delete", x.autoDelete, m.AutoDelete}, flag{"internal", x.internal, m.Internal})
	}
	if err := checkName("exchange", m.Exchange); err != nil {
		return err
	}
	b.exchanges[m.Exchange] = &exchange{name: m.Exchange, kind: kind, delays: m.Type == delayedExchange,
		durable: m.Durable, autoDelete: m.AutoDelete, internal: m.Internal}
	return nil
}

// flag is the current and the requested value of a queue or exchange property.
type flag struct {
	name      string
	have, got bool
}

func sameFlags(r string, flags ...flag) error {
	for _, f := range flags {
		if f.have != f.got {
			return inequivalent(f.name, r, quoted(strconv.FormatBool(f.got)), quoted(strconv.FormatBool(f.have)))
		}
	}
	return nil
}

func inequivalent(name, r, received, current string) error {
	return preconditionFailed("inequivalent arg '%s' for %s: received %s but current is %s", name, r, received, current)
}

func quoted(v any) string { return fmt.Sprintf("'%v'", v) }

// exchangeDelete succeeds for a missing exchange.
func (ch *channel) exchangeDelete(m *wire.Command) error {
	x := ch.conn.b.exchanges[m.Exchange]
	r := resource("exchange", m.Exchange)
	inUse := x != nil && len(x.bindings) > 0
	switch {
	case m.Exchange == "":
		return checkNotDefault(m.Exchange)
	case strings.HasPrefix(m.Exchange, "amq."):
		return accessRefused("deletion of system %s not allowed", r)
	case m.IfUnused && inUse:
		return preconditionFailed("%s in use", r)
	}
	delete(ch.conn.b.exchanges, m.Exchange)
	return ch.reply(m, wire.Method{ID: wire.ExchangeDeleteOk})
}

// bound applies the defaults of queue.bind and queue.unbind. If both queue name and key
// are empty, both default to the last declared queue.
func (ch *channel) bound(m *wire.Command) error {
	if m.Queue == "" && m.RoutingKey == "" {
		m.RoutingKey = ch.lastQueue
	}
	if err := ch.nameQueue(m); err != nil {
		return err
	}
	return checkNotDefault(m.Exchange)
}

func (ch *channel) queueBind(m *wire.Command) error {
	if err := ch.bound(m); err != nil {
		return err
	}
	x, err := ch.conn.b.lookupExchange(m.Exchange)
	if err != nil {
		return err
	}
	q, err := ch.queue(m)
	if err != nil {
		return err
	}
	if bd := newBinding(q, m); !slices.ContainsFunc(x.bindings, bd.same) {
		x.bindings = append(x.bindings, bd)
	}
	return ch.reply(m, wire.Method{ID: wire.QueueBindOk})
}

// queueUnbind succeeds if the queue, exchange or binding is missing, as in RabbitMQ since 3.2.
func (ch *channel) queueUnbind(m *wire.Command) error {
	if err := ch.bound(m); err != nil {
		return err
	}
	if x := ch.conn.b.exchanges[m.Exchange]; x != nil && ch.conn.b.queues[m.Queue] != nil {
		q, err := ch.queue(m)
		if err != nil {
			return err
		}
		ch.conn.b.unbind(x, newBinding(q, m).same)
	}
	return ch.reply(m, wire.Method{ID: wire.QueueUnbindOk})
}
