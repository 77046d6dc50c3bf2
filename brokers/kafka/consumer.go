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

// consumer is a group member that returns polled records individually.
type consumer struct {
	s        *session
	d        brokers.Destination
	name     string
	prefetch int
	dynamic  bool
	txn      *transaction    // nil without an output topic
	ended    context.Context // cancelled by Cancel and Close
	end      context.CancelFunc

	mu        sync.Mutex
	polled    []*kgo.Record             // not yet returned by Receive
	unacked   int                       // received but not yet acked or nacked
	refused   bool                      // the group has rebalanced without this member
	committed map[topicPartition]int64  // offsets committed since the last poll with unacked == 0
	passed    map[topicPartition]passed // control records that follow the last unacked record

	awaySince, awayLast time.Time // first and latest report that the coordinator is unavailable
}

type topicPartition struct {
	topic     string
	partition int32
}

func partitionOf(r *kgo.Record) topicPartition { return topicPartition{r.Topic, r.Partition} }

// passed is a range of control records, committed together with the preceding record.
type passed struct{ from, to int64 }

// OpenConsumer joins the group. A consumer with an instance ID is a static member and
// replaces its predecessor immediately. A dynamic member must wait for a crashed
// predecessor's session to expire.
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
		// A commit must use the generation in which the record was polled. Otherwise the broker
		// would accept a late commit and move the group's offset back.
		kgo.BlockRebalanceOnPoll(),
		// Receive hides control records, but must see them to commit past them.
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
	c := &consumer{d: d, name: o.Consumer, prefetch: max(1, o.Prefetch), dynamic: instance == "", committed: map[topicPartition]int64{}, passed: map[topicPartition]passed{}}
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

// Receive returns a buffered record or polls for more. After a refused commit Receive
// always fails, and the caller must open a new consumer.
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

// next returns the next data record, or nil when a poll is due. Control records, which
// end transactions, are committed immediately, or together with the preceding message if
// that is still unacked.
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
			c.unacked++
			return r, nil
		}
		if c.unacked == 0 {
			if err := c.commit(ctx, r, r.Offset+1); err != nil {
				return nil, err
			}
			continue
		}
		p, ok := c.passed[partitionOf(r)]
		if !ok || p.to != r.Offset {
			p.from = r.Offset
		}
		p.to = r.Offset + 1
		c.passed[partitionOf(r)] = p
	}
	return nil, nil
}

// poll waits for records. Rebalances are allowed only while no record is unacked.
func (c *consumer) poll(ctx context.Context) error {
	c.mu.Lock()
	if c.unacked == 0 {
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
	if len(c.polled) == 0 && c.unacked == 0 {
		c.s.client.AllowRebalance() // an interrupted poll also blocks rebalances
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
		if !c.recoversFrom(e.Err) {
			return c.s.reason(ctx, e.Err)
		}
	}
	return nil
}

// recoversFrom reports whether the client library recovers from a fetch error, by
// resetting its offset or by rejoining the group. The caller holds the lock.
func (c *consumer) recoversFrom(err error) bool {
	var lost *kgo.ErrDataLoss
	var session *kgo.ErrGroupSession
	switch {
	case errors.As(err, &lost):
		return true
	case !errors.As(err, &session) || c.unacked != 0:
		return false
	case errors.Is(err, kerr.UnknownMemberID):
		return true
	}
	return kerr.IsRetriable(err) && c.coordinatorMayReturn(time.Now())
}

// coordinatorMayReturn records that the coordinator is unavailable and reports whether to
// keep waiting. A gap of recoveryTimeout between two reports starts a new outage.
func (c *consumer) coordinatorMayReturn(now time.Time) bool {
	if now.Sub(c.awayLast) > recoveryTimeout {
		c.awaySince = now
	}
	c.awayLast = now
	return now.Sub(c.awaySince) < recoveryTimeout
}

// Cancel stops polling. The member stays in the group so that pending deliveries can
// still be committed.
func (c *consumer) Cancel(context.Context) error {
	c.end()
	return nil
}

// Close closes the client. A dynamic member leaves the group. A static member keeps its
// partitions until it rejoins or its session expires.
func (c *consumer) Close(ctx context.Context) error {
	c.end()
	c.s.once.Do(func() {
		if c.txn != nil && c.unacked > 0 {
			ending, cancel := context.WithTimeout(ctx, closeTimeout)
			c.endTransaction(ending, kgo.TryAbort) //nolint:errcheck // the next consumer aborts a transaction left open
			cancel()
		}
		if c.dynamic {
			leaving, cancel := context.WithTimeout(ctx, closeTimeout)
			leaving, stop := c.s.during(leaving)
			c.s.client.AllowRebalance()
			// A member that cannot leave the group is removed when its session times out.
			c.s.client.LeaveGroupContext(leaving) //nolint:errcheck // as above
			stop()
			cancel()
		}
		c.s.stop()
		c.s.client.CloseAllowingRebalance()
		// The client ends with a poll of its own, which would block its second attempt to leave the group for ever.
		c.s.client.AllowRebalance()
		<-c.s.watched
	})
	return nil
}
