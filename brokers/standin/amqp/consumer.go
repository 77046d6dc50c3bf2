package amqp

import (
	"slices"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// consumer is a subscription of a channel to a queue.
type consumer struct {
	ch        *channel
	q         *queue
	tag       string
	noAck     bool
	exclusive bool
	prefetch  int // 0 for no limit
	pending   int // delivered and not settled
	parked    bool
}

func (ch *channel) consume(m *wire.Command) error {
	if _, used := ch.consumers[m.ConsumerTag]; used {
		return wire.Errorf(wire.NotAllowed, "attempt to reuse consumer tag '%s'", m.ConsumerTag)
	}
	if m.Queue == replyQueue {
		if err := ch.openReplies(m); err != nil {
			return err
		}
	}
	q, err := ch.queue(m)
	if err != nil {
		return err
	}
	for _, a := range m.Arguments {
		switch a.Name {
		case "x-priority":
			return notServed(consumerPriority)
		case "x-credit":
			return notServed(consumerCredit)
		}
	}
	held := slices.ContainsFunc(q.consumers, func(o *consumer) bool { return o.exclusive })
	cannotHold := m.Exclusive && len(q.consumers) > 0
	if held || cannotHold {
		return accessRefused("%s in exclusive use", resource("queue", q.name))
	}
	if m.ConsumerTag == "" {
		m.ConsumerTag = randomName("amq.ctag-")
	}
	c := &consumer{ch: ch, q: q, tag: m.ConsumerTag, noAck: m.NoAck, exclusive: m.Exclusive, prefetch: ch.prefetch}
	q.read = true
	q.consumers = append(q.consumers, c)
	if !q.single || len(q.consumers) == 1 {
		q.active = append(q.active, c)
	}
	ch.consumers[c.tag] = c
	ch.conn.b.schedule(q)
	return ch.reply(m, wire.Method{ID: wire.BasicConsumeOk, ConsumerTag: c.tag})
}

// cancel leaves outstanding deliveries with the channel. An unknown tag is not an error.
func (ch *channel) cancel(m *wire.Command) error {
	if c := ch.consumers[m.ConsumerTag]; c != nil {
		ch.conn.b.removeConsumer(c)
	}
	return ch.reply(m, wire.Method{ID: wire.BasicCancelOk, ConsumerTag: m.ConsumerTag})
}

// removeConsumer ends a subscription. An auto-delete queue is deleted with its last consumer.
func (b *broker) removeConsumer(c *consumer) {
	gone := func(o *consumer) bool { return o == c }
	delete(c.ch.consumers, c.tag)
	next := c.q.single && len(c.q.consumers) > 1 && c.q.consumers[0] == c
	c.q.consumers = slices.DeleteFunc(c.q.consumers, gone)
	c.q.active = slices.DeleteFunc(c.q.active, gone)
	if next {
		c.q.active = append(c.q.active, c.q.consumers[0])
		b.schedule(c.q)
	}
	b.renew(c.q)
	c.parked = false // a late ack must not reactivate the consumer
	if c.q.autoDelete && len(c.q.consumers) == 0 {
		b.deleteQueue(c.q)
	}
}

// blocked reports whether the consumer or its channel has reached the prefetch limit, or
// the client has stopped reading.
func (c *consumer) blocked() bool {
	return !c.noAck && c.prefetch > 0 && c.pending >= c.prefetch ||
		c.ch.limit > 0 && c.ch.pending >= c.ch.limit || c.ch.conn.out.Full(outboxHigh, c.ch.conn.resume)
}

// unpark reactivates the channel's consumers. The next dispatch parks consumers that are
// still blocked.
func (ch *channel) unpark() {
	for _, c := range ch.consumers {
		if c.parked {
			c.parked = false
			c.q.active = append(c.q.active, c)
			ch.conn.b.schedule(c.q)
		}
	}
}

func (c *consumer) deliver(m *message) {
	tag := c.ch.track(delivery{q: c.q, m: m, c: c}, !c.noAck)
	c.ch.pass(m, wire.Method{ID: wire.BasicDeliver, ConsumerTag: c.tag, DeliveryTag: tag})
}
