package rocketmq

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// beatEvery is the pause between two heartbeats; after 120 s without one the broker
// takes a member for dead.
const beatEvery = 30 * time.Second

// consumer is a member of the group, on the driver's own connection. The official
// push consumer sends an ack when it likes and gets no answer, and its pulls undo
// acks: each carries the offset from before it.
type consumer struct {
	s    *session
	d    brokers.Destination
	n    names
	name string
	id   string    // the member's
	beat []byte    // its heartbeat
	sent time.Time // when the last one was

	offers  chan *delivery
	handing context.Context // ends when Receive has nothing to give any more; its cause says why
	end     context.CancelCauseFunc

	mu      sync.Mutex      // held over the question whose the queues are: answers must not overtake each other
	term    context.Context // ends when the queues go to another member
	lose    context.CancelCauseFunc
	readers sync.WaitGroup
}

// OpenConsumer joins the group and returns when the broker has the member; the
// queues may still be another member's. There is no prefetch: the broker hands out
// nothing that it would have to take back, and what was pulled ahead is nobody's
// until it is received.
func (Driver) OpenConsumer(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ConsumerOptions) (brokers.Consumer, error) {
	pod, err := Driver{}.Instance(o)
	if err != nil {
		return nil, err
	}
	s, err := open(ctx, at, onWire(d).topic)
	if err != nil {
		return nil, fmt.Errorf("subscribe group %s to topic %s: %w", d.Readers(), d.Topic, err)
	}
	host, _, _ := net.SplitHostPort(s.broker.nc.LocalAddr().String())
	c := &consumer{s: s, d: d, n: onWire(d), name: o.Consumer, id: host + "@" + cmp.Or(pod, instance(o.ClientName)), offers: make(chan *delivery)}
	c.n.tag = o.Settings["tag"]
	c.handing, c.end = context.WithCancelCause(s.broker.alive)
	c.term, c.lose = context.WithCancelCause(s.broker.alive)
	c.lose(errMoved)
	if _, err = s.route(ctx, c.n.retry); err != nil {
		err = fmt.Errorf("look for the group's retry topic: %w", err)
	} else if c.beat, err = heartbeat(c.id, c.n); err == nil {
		err = c.stay(ctx)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("subscribe group %s to topic %s: %w", d.Readers(), d.Topic, err), c.Close(ctx))
	}
	s.watch(c.stay)
	return c, nil
}

// heartbeat says who is here and what it reads
// (org.apache.rocketmq.remoting.protocol.heartbeat.HeartbeatData).
func heartbeat(id string, n names) ([]byte, error) {
	var reads []any
	for _, topic := range n.read() {
		reads = append(reads, fields{"topic": topic, "subString": n.wants(topic), "expressionType": "TAG"})
	}
	return json.Marshal(map[string]any{"clientID": id, "consumerDataSet": []any{map[string]any{
		"groupName": n.group, "consumeType": "CONSUME_PASSIVELY", "messageModel": "CLUSTERING",
		"consumeFromWhere": "CONSUME_FROM_FIRST_OFFSET", "subscriptionDataSet": reads,
	}}})
}

// stay keeps the membership, and up with what it is worth. A heartbeat makes a group
// that was deleted again, so there are no more than it takes.
func (c *consumer) stay(ctx context.Context) error {
	if time.Since(c.sent) > beatEvery {
		if _, err := c.s.broker.ask(ctx, wire.Heartbeat, nil, c.beat); err != nil {
			return err
		}
		c.sent = time.Now()
	}
	return c.share(ctx)
}

// share finds out whose the queues are, as the official clients do
// (AllocateMessageQueueAveragely): with one queue a topic they are those of the
// member whose id comes first.
func (c *consumer) share(ctx context.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	ids, err := c.s.consumers(ctx, c.n.group)
	switch {
	case err != nil:
		return err
	case !slices.Contains(ids, c.id):
		c.lose(errMoved)
		c.end(fmt.Errorf("%w: group %s has lost this member", brokers.ErrRefused, c.d.Readers()))
	case slices.Min(ids) != c.id:
		c.lose(errMoved)
	case c.term.Err() != nil:
		c.term, c.lose = context.WithCancelCause(c.s.broker.alive)
		for _, topic := range c.n.read() {
			term := c.term
			c.readers.Go(func() { c.read(term, topic) })
		}
	}
	return nil
}

// read hands out what lies in a topic, the next message when the one before it is
// settled, until its queue is lost or the broker refuses.
func (c *consumer) read(term context.Context, topic string) {
	var at int64
	from, err := c.s.committed(term, c.n.group, topic)
	if from != nil {
		at = *from
	}
	for err == nil {
		var found []*delivery
		found, at, err = c.pull(term, topic, at)
		for _, d := range found {
			select {
			case c.offers <- d:
			case <-term.Done():
				return
			}
			select {
			case <-d.settled:
			case <-term.Done():
				return
			}
		}
		if err == nil && c.n.tag != "" { // past what nobody here wants, as the official clients do
			err = c.s.commit(term, c.n.group, topic, at)
		}
	}
	if term.Err() == nil {
		c.end(fmt.Errorf("pull from %s: %w", topic, err))
	}
}

// pull waits until there is something at an offset.
func (c *consumer) pull(term context.Context, topic string, at int64) (found []*delivery, next int64, err error) {
	want := c.n.wants(topic)
	next, messages, err := c.s.pull(term, c.n.group, topic, want, at, true)
	for _, m := range messages {
		if want != "*" && m.Properties[propType] != want { // the broker compares hashes only
			continue
		}
		found = append(found, &delivery{c: c, m: &m, topic: topic, term: term, settled: make(chan struct{})})
	}
	return found, next, err
}

// Receive waits for the next delivery.
func (c *consumer) Receive(ctx context.Context) (brokers.Delivery, error) {
	if c.handing.Err() == nil {
		select {
		case d := <-c.offers:
			d.trace(ctx, taken, "")
			return d, nil
		case <-c.handing.Done():
		case <-ctx.Done():
			return nil, fmt.Errorf("receive: %w", ctx.Err())
		}
	}
	return nil, fmt.Errorf("receive: %w", context.Cause(c.handing))
}

// Cancel ends the handing-out. RocketMQ gives a queue to others only when its
// consumer leaves the group, and the acks of one that has left do not count: so the
// member stays until Close.
func (c *consumer) Cancel(context.Context) error {
	c.end(brokers.ErrClosed)
	return nil
}

// Close leaves the group, for which closeTimeout is its time. What was not settled
// comes again.
func (c *consumer) Close(ctx context.Context) error {
	c.end(brokers.ErrClosed)
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	stop := context.AfterFunc(ctx, c.s.broker.cut) // whatever holds the lock ends with it
	defer stop()
	c.mu.Lock()
	c.lose(brokers.ErrClosed)
	// A broker that does not answer misses the member when the connection ends.
	c.s.broker.ask(ctx, wire.Unregister, fields{"clientID": c.id, "consumerGroup": c.n.group}, nil) //nolint:errcheck // as above
	c.s.broker.cut()
	c.mu.Unlock()
	c.s.close()
	c.readers.Wait()
	return nil
}
