package amqp

import wire "github.com/mqlab/mqlab/brokers/wire/amqp"

// qos sets the prefetch per consumer or, with global, per channel. A per-consumer call
// clears the channel's limit, as on RabbitMQ.
func (ch *channel) qos(m *wire.Command) error {
	if m.PrefetchSize != 0 {
		return wire.Errorf(wire.NotImplemented, "prefetch_size!=0 (%d)", m.PrefetchSize)
	}
	ch.limit = 0
	if m.Global {
		ch.limit = int(m.PrefetchCount)
	} else {
		ch.prefetch = int(m.PrefetchCount)
	}
	ch.unpark()
	return ch.reply(m, wire.Method{ID: wire.BasicQosOk})
}

func (ch *channel) get(m *wire.Command) error {
	q, err := ch.queue(m)
	if err != nil {
		return err
	}
	q.read = true
	if q.ready.len() == 0 {
		return ch.reply(m, wire.Method{ID: wire.BasicGetEmpty})
	}
	first := q.ready.pop()
	ch.conn.b.dropExpired(q) // exclude expired messages from MessageCount
	tag := ch.track(delivery{q: q, m: first}, !m.NoAck)
	ch.pass(first, wire.Method{ID: wire.BasicGetOk, DeliveryTag: tag, MessageCount: uint32(q.ready.len())})
	return nil
}

// track assigns a delivery tag and records deliveries that need an ack.
func (ch *channel) track(d delivery, ack bool) uint64 {
	ch.lastTag++
	if ack {
		d.tag = ch.lastTag
		ch.unacked = append(ch.unacked, d)
		d.q.unacked++
		if d.c != nil {
			d.c.pending++
			ch.pending++
		}
	}
	return ch.lastTag
}

// pass sends a message with basic.deliver or basic.get-ok.
func (ch *channel) pass(m *message, by wire.Method) {
	by.Exchange, by.RoutingKey, by.Redelivered = m.Exchange, m.RoutingKey, m.redelivered
	properties := m.Message
	if m.returns > 0 {
		properties = properties.With(properties.Headers.With("x-delivery-count", m.returns))
	}
	ch.conn.send(ch.id, wire.Command{Method: by, Message: properties, Body: m.Body})
}

// settle handles ack, reject and nack. Tag 0 with multiple means all; any other tag must
// be outstanding.
func (ch *channel) settle(m *wire.Command) error {
	var ds []delivery
	switch {
	case m.Multiple && m.DeliveryTag == 0:
		ds = ch.unacked.through(ch.lastTag)
	default:
		last := ch.unacked.take(m.DeliveryTag)
		if last == nil {
			return preconditionFailed("unknown delivery tag %d", m.DeliveryTag)
		}
		if m.Multiple {
			ds = ch.unacked.through(m.DeliveryTag)
		}
		ds = append(ds, last...)
	}
	if ch.tx != nil {
		ch.tx.settlements = append(ch.tx.settlements, settlement{m, ds})
	} else {
		ch.apply(settlement{m, ds})
	}
	return nil
}

// apply removes, requeues or dead-letters the deliveries of a settlement.
func (ch *channel) apply(s settlement) {
	ds := ch.settled(s.deliveries)
	switch {
	case s.by.ID == wire.BasicAck:
	case s.by.Requeue:
		ch.requeue(ds)
	default:
		for _, d := range ds {
			ch.conn.b.discard(d.q, d.m, "rejected")
		}
	}
}

// settled releases the deliveries' prefetch slots and resumes blocked consumers.
func (ch *channel) settled(ds []delivery) []delivery {
	for _, d := range ds {
		d.q.unacked--
		if d.c != nil {
			d.c.pending--
			ch.pending--
		}
	}
	ch.unpark()
	return ds
}

// requeue returns messages to their original positions, marked as redelivered.
func (ch *channel) requeue(ds []delivery) {
	back := map[*queue][]*message{}
	for _, d := range ds {
		if d.q.kind == "quorum" {
			d.m.returns++
		}
		switch {
		case d.q.deleted:
		case d.m.returns > d.q.maxReturns:
			ch.conn.b.discard(d.q, d.m, "delivery_limit")
		default:
			d.m.redelivered = true
			back[d.q] = append(back[d.q], d.m)
		}
	}
	for q, ms := range back {
		q.ready.putBack(ms...)
		ch.conn.b.schedule(q)
	}
}
