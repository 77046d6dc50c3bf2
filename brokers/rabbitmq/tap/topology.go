package tap

import (
	"cmp"
	"context"
	"strings"

	"github.com/mqlab/mqlab/brokers/wire/amqp"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
)

// mention reports the exchanges and the queues that a command names, apart from the broker's own.
func mention(ctx context.Context, m *amqp.Command) {
	report := func(use wire.Use, kind, name string) {
		if name != "" && !strings.HasPrefix(name, "amq.") {
			wire.Mention(ctx, use, kind, name)
		}
	}
	use := wire.Needs
	switch m.ID {
	case amqp.ExchangeDeclare, amqp.QueueDeclare:
		use = wire.Declares
		if m.Passive {
			use = wire.AsksFor
		}
	case amqp.BasicPublish:
		use = wire.Publishes
		if m.Exchange == "" {
			report(use, wire.Queue, m.RoutingKey)
		}
	case amqp.QueueBind, amqp.ExchangeBind, amqp.BasicConsume, amqp.BasicGet:
	default:
		return
	}
	report(use, wire.Exchange, m.Exchange)
	report(use, wire.Exchange, m.Source)
	report(use, wire.Queue, m.Queue)
}

// declares follows a declaration or a binding. The caller holds the lock.
func (t *tap) declares(c *channel, m *amqp.Command) {
	t.routes.note(m.Method, c.lastQueue)
	switch {
	case m.ID == amqp.QueueDeclare && !m.Passive:
		t.declared[m.Queue] = m.Method
	case m.ID == amqp.QueueBind:
		t.bound(c, m.Method)
	}
}

// bound gives a server-named queue its alias. The caller holds the lock.
func (t *tap) bound(c *channel, m amqp.Method) {
	if queue := cmp.Or(m.Queue, c.lastQueue); message.Generated(queue) && t.aliases[queue] == "" {
		t.aliases[queue] = message.Alias(message.Route{Exchange: m.Exchange, RoutingKey: m.RoutingKey})
	}
}

// reading returns a basic.consume or basic.get with the name by which the watcher knows the queue. The caller holds the lock.
func (t *tap) reading(c *channel, m amqp.Method) amqp.Method {
	if alias := t.aliases[cmp.Or(m.Queue, c.lastQueue)]; alias != "" {
		m.Queue = alias
		t.declared[alias] = amqp.Method{ID: amqp.QueueDeclare, Exclusive: true} // the next start cannot find the queue, even if it stays
	}
	return m
}
