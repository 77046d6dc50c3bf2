package pulsar

import (
	"slices"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

type consumer struct {
	c       *conn
	id      uint64
	name    string
	sub     *subscription
	permits int64
	epoch   uint64 // lets the client drop deliveries older than its last redelivery request
}

func (c *conn) subscribe(f wire.Frame) *refusal {
	t, r := c.b.topic(f.Text(1))
	if r == nil {
		r = c.servable(f)
	}
	if r != nil {
		return r
	}
	s, k := t.subs[f.Text(2)], kind(f.Number(3, 0))
	switch {
	case s == nil || len(s.consumers) == 0:
	case k != s.kind:
		return refuse(codeConsumerBusy, "Subscription is of different type")
	case k == exclusive:
		return refuse(codeConsumerBusy, "Exclusive consumer is already connected")
	}
	if len(t.schemas) == 0 {
		t.register(f.Blob(12))
	}
	s = t.subscribe(f.Text(2), f.Number(13, 0) == 1)
	if s.kind != k {
		s.kind = k
		s.rewind()
	}
	co := &consumer{c: c, id: f.Number(4, 0), name: f.Text(6), sub: s, epoch: f.Number(19, none)}
	c.consumers[co.id] = co
	s.consumers = append(s.consumers, co)
	c.succeed(f.Number(5, 0))
	s.elect()
	s.dispatch()
	return nil
}

// servable refuses an invalid or unsupported SUBSCRIBE.
func (c *conn) servable(f wire.Frame) *refusal {
	var sticky bool
	if m, err := wire.Decode(f.Blob(17)); err == nil {
		sticky = m.Number(1, 0) != 0
	}
	switch {
	case f.Text(2) == "":
		return refuse(codeInvalidName, "Empty subscription name")
	case f.Number(3, 0) > uint64(keyShared):
		return refuse(codeNotAllowed, "unknown subscription type")
	case f.Number(8, 1) == 0 || f.Has(9):
		return notServed(featureReader)
	case f.Flag(11):
		return notServed(featureCompacted)
	case sticky:
		return notServed(featureSticky)
	case c.consumers[f.Number(4, 0)] != nil:
		return refuse(codeConsumerBusy, "the consumer's id is in use on this connection")
	}
	return nil
}

// announce tells each consumer of a failover subscription whether it is active.
func (s *subscription) announce() {
	if s.kind != failover {
		return
	}
	for _, co := range s.consumers {
		active := uint64(0)
		if co == s.active {
			active = 1
		}
		co.c.tell(wire.ActiveConsumer, wire.Body(nil).Number(1, co.id).Number(2, active))
	}
}

// leave requeues the consumer's messages without counting a redelivery. The counts are
// reset when the last consumer leaves.
func (co *consumer) leave() {
	s := co.sub
	i := slices.Index(s.consumers, co)
	if i < 0 {
		return
	}
	s.consumers = slices.Delete(s.consumers, i, i+1)
	for n, h := range s.held {
		if h == co {
			s.requeue(n)
		}
	}
	if len(s.consumers) == 0 {
		s.rewind()
	}
	s.elect()
	s.dispatch()
}

func (co *consumer) flow(f wire.Frame) {
	co.permits += int64(min(f.Number(2, 0), maxPermits))
	co.sub.dispatch()
}

// ack acknowledges messages even if another consumer now holds them, as Pulsar does.
func (co *consumer) ack(f wire.Frame) {
	r := co.settle(f)
	if !f.Has(8) {
		return
	}
	b := wire.Body(nil).Number(1, co.id)
	if r != nil {
		b = b.Number(4, r.code).Text(5, r.text)
	}
	co.c.tell(wire.AckResponse, b.Number(6, f.Number(8, 0)))
}

// settle applies an individual or cumulative ack.
func (co *consumer) settle(f wire.Frame) *refusal {
	s, cumulative := co.sub, f.Number(2, 0) == 1
	if cumulative && !s.kind.single() {
		return refuse(codeNotAllowed, "cumulative acknowledgement is not allowed on %v", s.kind)
	}
	if f.Number(6, 0) != 0 || f.Number(7, 0) != 0 {
		return notServed(featureTransactions)
	}
	for _, raw := range f.Blobs[3] {
		id, err := wire.Decode(raw)
		if err != nil || id.Number(1, 0) != s.t.ledger {
			continue // Pulsar also accepts acks for unknown messages
		}
		n := id.Number(2, 0)
		if cumulative {
			for k := s.mark; k < min(n, s.t.end()); k++ {
				s.settle(k)
			}
		}
		s.settle(n, id.Numbers[5]...)
	}
	s.dispatch() // a key may be free now
	return nil
}

// redeliver requeues unacknowledged entries. A shared subscription requeues the named
// entries (by default all that the consumer holds) and counts each redelivery. Other
// types rewind without counting.
func (co *consumer) redeliver(f wire.Frame) {
	s, ids := co.sub, f.Blobs[2]
	switch {
	case s.kind.single():
		co.epoch = f.Number(3, co.epoch)
		if s.active == co {
			s.rewind()
		}
	case len(ids) == 0:
		for n, h := range s.held {
			if h == co {
				s.requeue(n)
				s.count[n]++
			}
		}
	default:
		for _, raw := range ids {
			id, err := wire.Decode(raw)
			n := id.Number(2, 0)
			if err == nil && s.held[n] == co {
				s.requeue(n)
				s.count[n]++
			}
		}
	}
	s.dispatch()
}

// unacknowledged counts the messages that the consumer holds.
func (co *consumer) unacknowledged() (n int64) {
	for e, h := range co.sub.held {
		if h == co {
			n += co.sub.unacknowledged(e)
		}
	}
	return n
}
