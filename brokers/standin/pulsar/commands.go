package pulsar

import wire "github.com/mqlab/mqlab/brokers/wire/pulsar"

// handle runs a command under the broker's lock. For an unknown command handle returns
// false, which closes the connection, as Pulsar does.
func (c *conn) handle(f wire.Frame) bool {
	q, known := c.b.requests[f.Kind]
	if !known {
		return false
	}
	c.b.mu.Lock()
	defer c.b.mu.Unlock()
	var r *refusal
	if q.serve == nil {
		r = notServed(feature(q.name))
	} else {
		r = q.serve(c, f)
	}
	if r != nil {
		c.fail(f.Number(q.id, 0), r)
	}
	return true
}

const (
	lookupConnect = 1 // CommandLookupTopicResponse.Connect
	// maxPermits is more than any client asks for at once.
	maxPermits = 1 << 20
)

func (c *conn) ping(wire.Frame) *refusal {
	c.tell(wire.Pong, nil)
	return nil
}

func (c *conn) ignore(wire.Frame) *refusal { return nil }

// partitions reports every existing topic as non-partitioned.
func (c *conn) partitions(f wire.Frame) *refusal {
	b := wire.Body(nil).Number(2, f.Number(2, 0))
	if _, r := c.b.topic(f.Text(1)); r != nil {
		b = b.Number(3, 1).Number(4, r.code).Text(5, r.text)
	} else {
		b = b.Number(1, 0).Number(3, 0)
	}
	c.tell(wire.PartitionsResponse, b)
	return nil
}

// lookup directs the client to this server for every topic.
func (c *conn) lookup(f wire.Frame) *refusal {
	c.tell(wire.LookupResponse, wire.Body(nil).Text(1, c.b.url).Number(3, lookupConnect).Number(4, f.Number(2, 0)).Number(5, 1))
	return nil
}

// toConsumer adapts a consumer's handler. Commands for an unknown consumer are ignored.
func toConsumer(serve func(*consumer, wire.Frame)) func(*conn, wire.Frame) *refusal {
	return func(c *conn, f wire.Frame) *refusal {
		if co := c.consumers[f.Number(1, 0)]; co != nil {
			serve(co, f)
		}
		return nil
	}
}

func (c *conn) closeProducer(f wire.Frame) *refusal {
	if p := c.producers[f.Number(1, 0)]; p != nil {
		delete(c.producers, p.id)
		p.leave()
	}
	c.succeed(f.Number(2, 0))
	return nil
}

func (c *conn) closeConsumer(f wire.Frame) *refusal {
	if co := c.consumers[f.Number(1, 0)]; co != nil {
		delete(c.consumers, co.id)
		co.leave()
	}
	c.succeed(f.Number(2, 0))
	return nil
}

func (c *conn) unsubscribe(f wire.Frame) *refusal {
	co := c.consumers[f.Number(1, 0)]
	if co == nil {
		return refuse(codeMetadata, "Consumer not found")
	}
	if len(co.sub.consumers) > 1 && !f.Flag(3) {
		return refuse(codeMetadata, "Unconnected or shared consumer attempting to unsubscribe")
	}
	delete(co.sub.t.subs, co.sub.name)
	return c.closeConsumer(f)
}
