package amqp

import (
	"math"
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// queue is a classic queue or a single-member quorum queue.
type queue struct {
	name       string
	durable    bool
	autoDelete bool
	owner      *conn // of an exclusive queue
	args       wire.Table

	// Parsed from args.
	kind       string // classic or quorum
	single     bool   // x-single-active-consumer
	idle       int64  // x-expires in milliseconds; -1 for never
	ttl        int64  // of a message, in milliseconds, -1 for none
	maxReturns int64  // x-delivery-limit of a quorum queue
	maxLength  int64
	maxBytes   int64
	deadLetter bool
	dlx, dlk   string // without dlk dead letters keep their routing key
	keepKey    bool

	ready        readyList
	unacked      int
	consumers    []*consumer // oldest first
	active       []*consumer // unparked consumers in round-robin order
	read         bool        // a client has consumed or fetched from the queue
	scheduled    bool
	deleted      bool
	idleDeadline int64 // when the queue expires if unused, on the broker's clock
}

func newQueue(m *wire.Command) *queue {
	q := &queue{name: m.Queue, durable: m.Durable && !m.Exclusive, autoDelete: m.AutoDelete, args: m.Arguments,
		kind: "classic", single: m.Arguments.Flag("x-single-active-consumer"),
		idle: -1, ttl: -1, maxReturns: math.MaxInt64, maxLength: math.MaxInt64, maxBytes: math.MaxInt64}
	if kind, ok := q.args.Text("x-queue-type"); ok {
		q.kind = kind
	}
	for name, to := range map[string]*int64{"x-expires": &q.idle, "x-message-ttl": &q.ttl, "x-delivery-limit": &q.maxReturns,
		"x-max-length": &q.maxLength, "x-max-length-bytes": &q.maxBytes} {
		v, _ := q.args.Get(name)
		if n, ok := integer(v); ok {
			*to = n
		}
	}
	q.dlx, q.deadLetter = q.args.Text("x-dead-letter-exchange")
	dlk, ok := q.args.Text("x-dead-letter-routing-key")
	q.dlk, q.keepKey = dlk, !ok
	return q
}

// nameQueue replaces an empty name with the channel's last declared queue.
func (ch *channel) nameQueue(m *wire.Command) error {
	if m.Queue == "" {
		m.Queue = ch.lastQueue
	}
	if m.Queue == "" {
		return wire.Errorf(wire.NotFound, "no previously declared queue")
	}
	return nil
}

// queue finds the queue that a method names, if this connection may use it.
func (ch *channel) queue(m *wire.Command) (*queue, error) {
	if err := ch.nameQueue(m); err != nil {
		return nil, err
	}
	q := ch.conn.b.queues[m.Queue]
	switch {
	case q == nil:
		return nil, notFound("queue", m.Queue)
	case q.owner != nil && q.owner != ch.conn:
		return nil, locked(q)
	}
	ch.conn.b.dropExpired(q)
	ch.conn.b.renew(q)
	return q, nil
}

func locked(q *queue) error {
	return wire.Errorf(wire.ResourceLocked, "cannot obtain exclusive access to locked %s. It could be originally "+
		"declared on another connection or the exclusive property value does not match that of the original declaration.",
		resource("queue", q.name))
}

func (ch *channel) queueDeclare(m *wire.Command) error {
	if !m.Passive {
		if err := ch.create(m); err != nil {
			return err
		}
	}
	q, err := ch.queue(m)
	if err != nil {
		return err
	}
	ch.lastQueue = q.name
	return ch.reply(m, wire.Method{ID: wire.QueueDeclareOk, Queue: q.name, MessageCount: uint32(q.ready.len()), ConsumerCount: uint32(len(q.consumers))})
}

// create creates the queue or checks that the existing queue is equivalent, including its
// exclusive owner.
func (ch *channel) create(m *wire.Command) error {
	b := ch.conn.b
	if m.Queue == "" {
		m.Queue = randomName("amq.gen-")
	} else if err := checkName("queue", m.Queue); err != nil {
		return err
	}
	r, want := resource("queue", m.Queue), newQueue(m)
	if m.Exclusive {
		want.owner = ch.conn
	}
	if q := b.queues[m.Queue]; q != nil {
		if q.owner != want.owner {
			return locked(q)
		}
		if err := sameFlags(r, flag{"durable", q.durable, want.durable}, flag{"auto_delete", q.autoDelete, want.autoDelete}); err != nil {
			return err
		}
		return sameArguments(r, q.args, want.args)
	}
	if err := checkArguments(r, want.kind, want.args); err != nil {
		return err
	}
	for _, f := range []flag{{"non-durable", false, !m.Durable}, {"auto-delete", false, m.AutoDelete}, {"exclusive-owner", false, m.Exclusive}} {
		if want.kind == "quorum" && f.got {
			return preconditionFailed("invalid property '%s' for %s", f.name, r)
		}
	}
	x := b.exchanges[want.dlx]
	isHeaders := x != nil && x.kind == "headers"
	if want.deadLetter && isHeaders {
		return notServed(headersExchange)
	}
	b.queues[m.Queue] = want
	return nil
}

// queuePurge drops the ready messages without dead lettering.
func (ch *channel) queuePurge(m *wire.Command) error {
	q, err := ch.queue(m)
	if err != nil {
		return err
	}
	n := q.ready.len()
	q.ready = readyList{}
	return ch.reply(m, wire.Method{ID: wire.QueuePurgeOk, MessageCount: uint32(n)})
}

// queueDelete succeeds for a missing queue.
func (ch *channel) queueDelete(m *wire.Command) error {
	if err := ch.nameQueue(m); err != nil {
		return err
	}
	n := 0
	if ch.conn.b.queues[m.Queue] != nil {
		q, err := ch.queue(m)
		if err != nil {
			return err
		}
		n = q.ready.len()
		switch {
		case m.IfEmpty && n > 0:
			return preconditionFailed("%s not empty", resource("queue", q.name))
		case m.IfUnused && len(q.consumers) > 0:
			return preconditionFailed("%s in use", resource("queue", q.name))
		}
		ch.conn.b.deleteQueue(q)
	}
	return ch.reply(m, wire.Method{ID: wire.QueueDeleteOk, MessageCount: uint32(n)})
}

// deleteQueue removes the queue and notifies its consumers. Outstanding deliveries are
// dropped, but their acks are still accepted.
func (b *broker) deleteQueue(q *queue) {
	delete(b.queues, q.name)
	q.deleted, q.ready = true, readyList{}
	for _, x := range b.exchanges {
		b.unbind(x, func(bd binding) bool { return bd.q == q })
	}
	for _, c := range q.consumers {
		delete(c.ch.consumers, c.tag)
		if c.ch.conn.cancelNotify {
			c.ch.send(wire.Method{ID: wire.BasicCancel, ConsumerTag: c.tag, NoWait: true})
		}
	}
	q.consumers, q.active = nil, nil
}

// enqueue appends a message. Delivery is attempted before the TTL check, so a TTL of 0
// means "now or never".
func (b *broker) enqueue(q *queue, m message, ttl int64) {
	b.seq++
	m.seq = b.seq
	queueTTLApplies := q.ttl >= 0 && (ttl < 0 || q.ttl < ttl)
	if queueTTLApplies {
		ttl = q.ttl
	}
	if ttl >= 0 {
		m.expires = b.now() + ttl*int64(time.Millisecond)
	}
	q.ready.push(&m)
	b.feed(q)
	b.run(q)
}

// run enforces the queue's limits and delivers ready messages.
func (b *broker) run(q *queue) {
	for int64(q.ready.len()) > q.maxLength || q.ready.bytes > q.maxBytes {
		b.discard(q, q.ready.pop(), "maxlen")
	}
	b.dropExpired(q)
	b.feed(q)
}

// feed delivers round-robin, like rabbit_queue_consumers, and parks blocked consumers.
func (b *broker) feed(q *queue) {
	for q.ready.len() > 0 && len(q.active) > 0 {
		c := q.active[0]
		q.active = q.active[1:]
		if c.parked = c.blocked(); c.parked {
			continue
		}
		q.active = append(q.active, c)
		c.deliver(q.ready.pop())
		b.dropExpired(q) // the new head may already have expired
	}
}

// dropExpired checks only the head of the queue, as RabbitMQ does, and sets the alarm for
// the next expiry.
func (b *broker) dropExpired(q *queue) {
	for q.ready.len() > 0 && q.ready.first().expires != 0 {
		if at := q.ready.first().expires; at > b.now() {
			b.wakeAt(at)
			return
		}
		b.discard(q, q.ready.pop(), "expired")
	}
}
