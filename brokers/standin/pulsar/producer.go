package pulsar

import (
	"cmp"
	"fmt"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// none is the protocol's -1, meaning absent.
const none = ^uint64(0)

type producer struct {
	c    *conn
	id   uint64
	name string
	t    *topic
}

func (c *conn) openProducer(f wire.Frame) *refusal {
	t, r := c.b.topic(f.Text(1))
	switch {
	case r != nil:
		return r
	case f.Number(10, 0) != 0:
		return notServed(featureAccessMode)
	case f.Flag(12):
		return notServed(featureTransactions)
	case c.producers[f.Number(2, 0)] != nil:
		return refuse(codeProducerBusy, "the producer's id is in use on this connection")
	}
	p := &producer{c: c, id: f.Number(2, 0), name: f.Text(4), t: t}
	for o := range t.producers {
		if p.name != "" && o.name == p.name {
			return refuse(codeProducerBusy, "Producer with name '%s' is already connected to topic", p.name)
		}
	}
	c.b.names++
	p.name = cmp.Or(p.name, fmt.Sprint("mqlab-", c.b.names))
	if s := f.Text(13); s != "" {
		t.subscribe(s, true)
	}
	c.producers[p.id], t.producers[p] = p, struct{}{}
	last, known := t.last[p.name]
	if !known {
		last = none
	}
	c.tell(wire.ProducerSuccess, wire.Body(nil).Number(1, f.Number(3, 0)).Text(2, p.name).Number(3, last).Blob(4, t.register(f.Blob(7))).Number(6, 1))
	return nil
}

func (p *producer) leave() { delete(p.t.producers, p) }

// send stores a message and responds with a receipt. As on Pulsar, a message from a
// closed producer is dropped without a response; the client was already notified.
func (c *conn) send(f wire.Frame) *refusal {
	p := c.producers[f.Number(1, 0)]
	if p == nil {
		return nil
	}
	e, r := stored(f)
	if r != nil {
		c.tell(wire.SendError, wire.Body(nil).Number(1, p.id).Number(2, f.Number(2, 0)).Number(3, r.code).Text(4, r.text))
		return nil
	}
	id := wire.Body(nil).Number(1, none).Number(2, none)
	if p.t.fresh(p.name, f.Number(2, 0), f.Number(6, 0)) {
		c.b.delayNext(p.t, e.delay)
		id = p.t.id(p.t.add(e))
	}
	c.tell(wire.SendReceipt, wire.Body(nil).Number(1, p.id).Number(2, f.Number(2, 0)).Blob(3, id).Number(4, f.Number(6, 0)))
	return nil
}

// stored converts a SEND to an entry.
func stored(f wire.Frame) (entry, *refusal) {
	m, ok := wire.Metadata(f.Payload)
	switch {
	case !ok:
		return entry{}, refuse(codeChecksum, "Checksum failed on the broker")
	case f.Number(4, 0) != 0 || f.Number(5, 0) != 0:
		return entry{}, notServed(featureTransactions)
	case m.Number(27, 0) > 1:
		return entry{}, notServed(featureChunks)
	}
	return entry{payload: f.Payload, published: m.Number(3, 0), messages: int64(max(1, min(m.Number(11, 1), maxPermits))),
		delay: delayOf(m.Number(3, 0), m.Number(19, 0)),
		key:   cmp.Or(m.Text(18), m.Text(6), fmt.Sprint(m.Text(1), "-", m.Number(2, 0)))}, nil
}
