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

// heartbeatInterval is well below the 120 s after which the broker drops a silent member.
const heartbeatInterval = 30 * time.Second

// consumer is a group member on the driver's own connection. The official push consumer
// is unsuitable: its acks are deferred and unconfirmed, and its pulls carry stale offsets
// that undo acks.
type consumer struct {
	s    *session
	d    brokers.Destination
	n    names
	name string
	id   string    // client ID
	beat []byte    // heartbeat body
	sent time.Time // time of the last heartbeat

	offers    chan *delivery
	receiving context.Context // cancelled with the error that Receive must return
	end       context.CancelCauseFunc

	mu      sync.Mutex      // serializes rebalance so that responses apply in order
	term    context.Context // ends when the queues go to another member
	lose    context.CancelCauseFunc
	readers sync.WaitGroup
}

// OpenConsumer joins the group and returns once the broker lists the member; another
// member may still own the queues. Prefetch does not apply, because the broker does not
// reserve pulled messages for a consumer.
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
	c.receiving, c.end = context.WithCancelCause(s.broker.alive)
	c.term, c.lose = context.WithCancelCause(s.broker.alive)
	c.lose(errMoved)
	if _, err = s.route(ctx, c.n.retry); err != nil {
		err = fmt.Errorf("look for the group's retry topic: %w", err)
	} else if c.beat, err = heartbeat(c.id, c.n); err == nil {
		err = c.keepAlive(ctx)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("subscribe group %s to topic %s: %w", d.Readers(), d.Topic, err), c.Close(ctx))
	}
	s.watch(c.keepAlive)
	return c, nil
}

// heartbeat encodes the client ID and subscriptions
// (org.apache.rocketmq.remoting.protocol.heartbeat.HeartbeatData).
func heartbeat(id string, n names) ([]byte, error) {
	var reads []any
	for _, topic := range n.read() {
		reads = append(reads, fields{"topic": topic, "subString": n.tagFor(topic), "expressionType": "TAG"})
	}
	return json.Marshal(map[string]any{"clientID": id, "consumerDataSet": []any{map[string]any{
		"groupName": n.group, "consumeType": "CONSUME_PASSIVELY", "messageModel": "CLUSTERING",
		"consumeFromWhere": "CONSUME_FROM_FIRST_OFFSET", "subscriptionDataSet": reads,
	}}})
}

// keepAlive renews the membership and rebalances. A heartbeat recreates a deleted group,
// so heartbeats are sent only when due.
func (c *consumer) keepAlive(ctx context.Context) error {
	if time.Since(c.sent) > heartbeatInterval {
		if _, err := c.s.broker.ask(ctx, wire.Heartbeat, nil, c.beat); err != nil {
			return err
		}
		c.sent = time.Now()
	}
	return c.rebalance(ctx)
}

// rebalance assigns queues like the official clients (AllocateMessageQueueAveragely).
// Each topic has a single queue, so the member with the lowest ID owns all queues.
func (c *consumer) rebalance(ctx context.Context) error {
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

// read delivers a topic's messages, each after the previous message was acked or nacked.
// read stops when the queue is reassigned or a request fails.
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
		if err == nil && c.n.tag != "" { // commit past filtered messages, like the official clients
			err = c.s.commit(term, c.n.group, topic, at)
		}
	}
	if term.Err() == nil {
		c.end(fmt.Errorf("pull from %s: %w", topic, err))
	}
}

// pull long-polls for messages at an offset.
func (c *consumer) pull(term context.Context, topic string, at int64) (found []*delivery, next int64, err error) {
	want := c.n.tagFor(topic)
	next, messages, err := c.s.pull(term, c.n.group, topic, 0, want, at, true)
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
	if c.receiving.Err() == nil {
		select {
		case d := <-c.offers:
			d.trace(ctx, taken, "")
			return d, nil
		case <-c.receiving.Done():
		case <-ctx.Done():
			return nil, fmt.Errorf("receive: %w", ctx.Err())
		}
	}
	return nil, fmt.Errorf("receive: %w", context.Cause(c.receiving))
}

// Cancel stops deliveries but keeps the membership until Close. RocketMQ reassigns a
// queue only when its consumer leaves the group, and acks after leaving do not count.
func (c *consumer) Cancel(context.Context) error {
	c.end(brokers.ErrClosed)
	return nil
}

// Close leaves the group within closeTimeout. Unacknowledged messages are redelivered.
func (c *consumer) Close(ctx context.Context) error {
	c.end(brokers.ErrClosed)
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	stop := context.AfterFunc(ctx, c.s.broker.cut) // unblocks any request that holds the lock
	defer stop()
	c.mu.Lock()
	c.lose(brokers.ErrClosed)
	// If this request fails, the broker drops the member when the connection closes.
	c.s.broker.ask(ctx, wire.Unregister, fields{"clientID": c.id, "consumerGroup": c.n.group}, nil) //nolint:errcheck // as above
	c.s.broker.cut()
	c.mu.Unlock()
	c.s.close()
	c.readers.Wait()
	return nil
}
