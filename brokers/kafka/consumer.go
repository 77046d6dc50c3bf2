package kafka

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/brokers"
)

// consumer is one member of a group that hands out the polled records one by
// one.
type consumer struct {
	s        *session
	d        brokers.Destination
	name     string
	prefetch int
	dynamic  bool
	txn      *transaction    // nil: nothing is sent on
	ended    context.Context // ends with Cancel and Close
	end      context.CancelFunc

	mu        sync.Mutex
	polled    []*kgo.Record   // not handed out yet
	inHand    int             // handed out and not settled
	refused   bool            // the group has gone on without this member
	committed map[spot]int64  // how far, since nothing was in hand
	passed    map[spot]passed // control records behind the last one in hand

	awaySince, awayLast time.Time // when the group's coordinator was first and last heard to be away
}

// spot is a partition of one of the topics that are read.
type spot struct {
	topic     string
	partition int32
}

func spotOf(r *kgo.Record) spot { return spot{r.Topic, r.Partition} }

// passed is a row of control records from one offset on, to be committed past
// with the record before it.
type passed struct{ from, to int64 }

// OpenConsumer joins the group: as a static member when it has an instance,
// which takes the place of the one before it at once, otherwise as a dynamic
// one, which a crashed one keeps waiting until its session has ended.
func (Driver) OpenConsumer(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ConsumerOptions) (brokers.Consumer, error) {
	instance, err := Driver{}.Instance(o)
	if err != nil {
		return nil, fmt.Errorf("join group %s: %w", d.Readers(), err)
	}
	reads := []brokers.Destination{d}
	if d.Retry != nil {
		reads = append(reads, d.Waiting())
	}
	var topics []string
	for _, r := range reads {
		topics = append(topics, r.OnWire(r.Topic))
	}
	opts := []kgo.Opt{kgo.ConsumerGroup(d.OnWire(d.Readers())), kgo.ConsumeTopics(topics...),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.DisableAutoCommit(), kgo.FetchMaxWait(500 * time.Millisecond),
		// A commit must meet the generation that the record was polled in: without
		// the block a late one is taken and moves the group back.
		kgo.BlockRebalanceOnPoll(),
		// They are never handed out, but only who sees them can commit past them.
		kgo.KeepControlRecords()}
	if instance != "" {
		opts = append(opts, kgo.InstanceID(d.OnWire(instance)))
	}
	if session := o.Duration("session"); session > 0 {
		opts = append(opts, kgo.SessionTimeout(session), kgo.HeartbeatInterval(session/4))
	}
	if o.Settings["isolation"] == "read-committed" {
		opts = append(opts, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	if o.Settings["protocol"] == nextProtocol {
		opts = append(opts, kgo.ServerSideBalancer())
	}
	c := &consumer{d: d, name: o.Consumer, prefetch: max(1, o.Prefetch), dynamic: instance == "", committed: map[spot]int64{}, passed: map[spot]passed{}}
	dial, opts := c.transact(opts, o, instance)
	s, err := openWith(dial, at, o.ClientName, opts...)
	if err != nil {
		return nil, err
	}
	for _, r := range reads {
		if _, err := s.topic(ctx, r); err != nil {
			s.close()
			return nil, err
		}
	}
	c.s = s
	c.ended, c.end = context.WithCancel(context.Background())
	return c, nil
}

// Receive polls when nothing is left of the poll before. A consumer whose commit was
// refused has nothing to give any more: a new one has to join the group.
func (c *consumer) Receive(ctx context.Context) (brokers.Delivery, error) {
	for {
		if c.ended.Err() != nil {
			return nil, fmt.Errorf("receive: %w", brokers.ErrClosed)
		}
		r, err := c.next(ctx)
		if err != nil {
			return nil, fmt.Errorf("receive: %w", err)
		}
		if r != nil && c.txn != nil {
			err = c.begin(ctx, r)
		}
		if r != nil {
			return &delivery{c: c, r: r}, err
		}
		if err := c.poll(ctx); err != nil {
			return nil, fmt.Errorf("receive: %w", err)
		}
	}
}

// next takes the next record that is a message, or nil when a poll is due.
// Control records, which end transactions, are committed past: at once, or
// with the message before them when that is still in hand.
func (c *consumer) next(ctx context.Context) (*kgo.Record, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.refused {
		return nil, brokers.AckError(errGone)
	}
	for len(c.polled) > 0 {
		r := c.polled[0]
		c.polled = c.polled[1:]
		if !r.Attrs.IsControl() {
			c.inHand++
			return r, nil
		}
		if c.inHand == 0 {
			if err := c.commit(ctx, r, r.Offset+1); err != nil {
				return nil, err
			}
			continue
		}
		p, ok := c.passed[spotOf(r)]
		if !ok || p.to != r.Offset {
			p.from = r.Offset
		}
		p.to = r.Offset + 1
		c.passed[spotOf(r)] = p
	}
	return nil, nil
}

// poll waits for records. A rebalance may go on only while nothing is in hand.
func (c *consumer) poll(ctx context.Context) error {
	c.mu.Lock()
	if c.inHand == 0 {
		c.s.client.AllowRebalance()
		clear(c.committed)
	}
	c.mu.Unlock()
	polling, cancel := c.s.during(ctx)
	defer cancel()
	stop := context.AfterFunc(c.ended, cancel)
	defer stop()
	fetches := c.s.client.PollRecords(polling, c.prefetch)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.polled = append(c.polled, fetches.Records()...)
	if len(c.polled) == 0 && c.inHand == 0 {
		c.s.client.AllowRebalance() // a poll that was cut short blocks it, too
	}
	switch {
	case len(c.polled) > 0:
		return nil
	case c.ended.Err() != nil:
		return brokers.ErrClosed
	case polling.Err() != nil:
		return c.s.reason(ctx, polling.Err())
	}
	for _, e := range fetches.Errors() {
		var lost *kgo.ErrDataLoss
		var session *kgo.ErrGroupSession
		switch {
		case errors.As(e.Err, &lost): // the client goes on from where the log begins
			continue
		case errors.As(e.Err, &session) && errors.Is(e.Err, kerr.UnknownMemberID) && c.inHand == 0: // and joins again
			continue
		case errors.As(e.Err, &session) && kerr.IsRetriable(e.Err) && c.inHand == 0 && c.bears(time.Now()): // as above
			continue
		}
		return c.s.reason(ctx, e.Err)
	}
	return nil
}

// bears reports whether a coordinator that is away may still come back. One that was
// not heard to be away for as long was there in between.
func (c *consumer) bears(now time.Time) bool {
	if now.Sub(c.awayLast) > returns {
		c.awaySince = now
	}
	c.awayLast = now
	return now.Sub(c.awaySince) < returns
}

// Cancel ends the polling. The member stays in the group, or the commits of
// what is in hand would be refused.
func (c *consumer) Cancel(context.Context) error {
	c.end()
	return nil
}

// Close leaves the group: a dynamic member says goodbye, the place of a static
// one stays taken until its session ends or it comes back.
func (c *consumer) Close(ctx context.Context) error {
	c.end()
	c.s.once.Do(func() {
		if c.txn != nil && c.inHand > 0 {
			ending, cancel := context.WithTimeout(ctx, closeTimeout)
			c.endTransaction(ending, kgo.TryAbort) //nolint:errcheck // what stays open ends with who comes next
			cancel()
		}
		if c.dynamic {
			leaving, cancel := context.WithTimeout(ctx, closeTimeout)
			leaving, stop := c.s.during(leaving)
			c.s.client.AllowRebalance()
			// Whoever cannot say goodbye is missed after its session.
			c.s.client.LeaveGroupContext(leaving) //nolint:errcheck // as above
			stop()
			cancel()
		}
		c.s.stop()
		c.s.client.CloseAllowingRebalance()
		<-c.s.watched
	})
	return nil
}
