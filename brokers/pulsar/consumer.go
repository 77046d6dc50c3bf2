package pulsar

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/apache/pulsar-client-go/pulsar"

	"github.com/mqlab/mqlab/brokers"
)

const (
	// patience is how long a consumer keeps trying to reconnect. An unresponsive broker may
	// only be busy, so each attempt may take attemptTimeout.
	patience       = time.Second
	attemptTimeout = 5 * time.Second
	// firstRetryDelay precedes the first attempt. A broker closes consumers before deleting
	// their topic, and an immediate reconnect would recreate the topic.
	firstRetryDelay = 250 * time.Millisecond
	// retryDelay separates later attempts.
	retryDelay = 50 * time.Millisecond
	// nackDelay is how long the library batches nacks.
	nackDelay = 200 * time.Millisecond
)

// consumer returns pushed messages individually and reconnects after a lost connection.
// Unlike the library, the consumer gives up after patience and never creates a topic.
type consumer struct {
	at   brokers.Address
	d    brokers.Destination
	o    brokers.ConsumerOptions
	kind pulsar.SubscriptionType

	stop      context.CancelFunc // stops keep and cancels receiving
	keeping   sync.WaitGroup     // the keep goroutine
	receiving context.Context    // cancelled by Cancel and Close
	cancel    context.CancelFunc
	rewind    rewind

	mu      sync.Mutex
	sub     *subscription // the current subscription
	ended   error         // why the consumer has stopped
	changed chan struct{} // closed when sub or ended changes
}

// subscription is a library consumer bound to a single connection.
type subscription struct {
	*link
	c        pulsar.Consumer
	messages chan pulsar.ConsumerMessage
}

// OpenConsumer subscribes to an existing topic. A new subscription starts at the first
// message. The broker pushes Prefetch messages, and another for each message received.
func (Driver) OpenConsumer(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ConsumerOptions) (brokers.Consumer, error) {
	kind, err := subscriptionType(o)
	if err != nil {
		return nil, err
	}
	c := &consumer{at: at, d: d, o: o, kind: kind, changed: make(chan struct{}), rewind: rewind{unacked: map[position]bool{}}}
	if c.sub, err = c.subscribe(ctx); err != nil {
		return nil, err
	}
	kept, stop := context.WithCancel(context.WithoutCancel(ctx))
	c.stop = stop
	c.receiving, c.cancel = context.WithCancel(kept)
	c.keeping.Go(func() { c.keep(kept) })
	return c, nil
}

func subscriptionType(o brokers.ConsumerOptions) (pulsar.SubscriptionType, error) {
	word := o.Settings["subscription-type"]
	switch {
	case word == "" && o.Attempts > 1:
		return pulsar.Shared, nil
	case word == "":
		return pulsar.Exclusive, nil
	}
	switch word {
	case "exclusive":
		return pulsar.Exclusive, nil
	case "shared":
		return pulsar.Shared, nil
	case "failover":
		return pulsar.Failover, nil
	case "key-shared":
		return pulsar.KeyShared, nil
	}
	return 0, fmt.Errorf("consumer.subscription-type must be exclusive, shared, failover or key-shared, not %q", word)
}

// isShared reports whether several consumers of a subscription receive messages at once.
func isShared(kind pulsar.SubscriptionType) bool {
	return kind == pulsar.Shared || kind == pulsar.KeyShared
}

func (c *consumer) subscribe(ctx context.Context) (*subscription, error) {
	a, err := enter(ctx, c.at)
	if err != nil {
		return nil, err
	}
	what := fmt.Sprintf("subscribe to topic %s as %s", c.d.Topic, c.d.Readers())
	if err := a.find(ctx, c.d); err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	l, err := newLink(a.site, c.o.ClientName)
	if err != nil {
		return nil, err
	}
	// The channel is unbuffered, so messages stay in the library's queue until Receive.
	s := &subscription{link: l, messages: make(chan pulsar.ConsumerMessage)}
	err = l.call(ctx, func() (err error) {
		s.c, err = l.client.Subscribe(pulsar.ConsumerOptions{
			Topic: a.site.topic(c.d), SubscriptionName: c.d.OnWire(c.d.Readers()), Name: c.o.Consumer, Type: c.kind,
			SubscriptionInitialPosition: pulsar.SubscriptionPositionEarliest,
			MessageChannel:              s.messages, ReceiverQueueSize: max(1, c.o.Prefetch),
			AckWithResponse: true, // otherwise the library buffers an ack for 100 ms, and a crash loses it
			// The default rounds a nack's time to 256 ms.
			NackRedeliveryDelay: nackDelay, NackPrecisionBit: new(int64),
			MaxReconnectToBroker: noReconnect(), BackOffPolicyFunc: l.reconnecting,
			AutoDiscoveryPeriod: never, DLQ: deadLetters(a.site, c.d),
		})
		return err
	})
	if err != nil {
		s.close(ctx)
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	return s, nil
}

// deadLetters returns the policy under which the library diverts a message that arrives
// after its last attempt, or nil unless d.Buries().
func deadLetters(s site, d brokers.Destination) *pulsar.DLQPolicy {
	if !d.Buries() {
		return nil
	}
	return &pulsar.DLQPolicy{MaxDeliveries: uint32(d.Attempts()), DeadLetterTopic: s.topic(d.Dead()),
		ProducerOptions: pulsar.ProducerOptions{DisableBatching: true, SendTimeout: -1}} // a timeout leaks a goroutine
}

// close returns unacknowledged messages to the broker.
func (s *subscription) close(ctx context.Context) {
	s.link.close(ctx, func() {
		if s.c != nil {
			s.c.Close()
		}
	})
}

// keep reconnects after each lost connection, until reconnecting fails or ctx is done.
func (c *consumer) keep(ctx context.Context) {
	s, _, err := c.now()
	for err == nil {
		select {
		case <-ctx.Done():
			return
		case <-s.lost:
		}
		s.close(ctx)
		var next *subscription
		if next, err = c.reconnect(ctx); err == nil {
			s = next
		}
		c.set(s, err)
	}
}

// reconnect subscribes again. Refusals are retried too, because the broker may not have
// noticed the disconnect yet. After patience the error is ErrConnectionLost and quotes
// the last failure without wrapping it.
func (c *consumer) reconnect(ctx context.Context) (*subscription, error) {
	lost := time.Now()
	for pause := firstRetryDelay; ; pause = retryDelay {
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: %w", brokers.ErrConnectionLost, ctx.Err())
		case <-time.After(pause):
		}
		asking, cancel := context.WithTimeout(ctx, attemptTimeout)
		s, err := c.subscribe(asking)
		cancel()
		if err == nil || errors.Is(err, brokers.ErrNotFound) {
			return s, err
		}
		if gone := time.Since(lost); gone > patience {
			return nil, fmt.Errorf("%w and did not come back in %v: %s", brokers.ErrConnectionLost, gone.Round(time.Millisecond), err.Error())
		}
	}
}

// now returns the current subscription and a channel that is closed on the next change.
func (c *consumer) now() (s *subscription, changed <-chan struct{}, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sub, c.changed, c.ended
}

func (c *consumer) set(s *subscription, ended error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sub, c.ended = s, ended
	close(c.changed)
	c.changed = make(chan struct{})
}

// Receive waits for the next delivery. After Cancel, buffered messages stay in the
// library until Close returns them to the broker.
func (c *consumer) Receive(ctx context.Context) (brokers.Delivery, error) {
	for {
		s, changed, err := c.now()
		if c.receiving.Err() != nil {
			err = brokers.ErrClosed
		}
		if err != nil {
			return nil, fmt.Errorf("receive: %w", err)
		}
		select {
		case m := <-s.messages:
			if !s.alive() {
				continue // the broker will redeliver the message
			}
			c.rewind.received(m.ID())
			return &delivery{c: c, m: m.Message}, nil
		case <-c.rewind.due():
			if !isShared(c.kind) && c.skipped(ctx) {
				s.lose() // resubscribing resumes at the skipped message, without duplicates
			}
		case <-changed:
		case <-c.receiving.Done():
		case <-ctx.Done():
			return nil, fmt.Errorf("receive: %w", ctx.Err())
		}
	}
}

// Cancel stops Receive. Pulsar has no cancel command, so the broker still pushes the
// messages that the library has requested; Close returns them.
func (c *consumer) Cancel(context.Context) error {
	c.cancel()
	return nil
}

// Close disconnects. Unacknowledged messages return to the broker.
func (c *consumer) Close(ctx context.Context) error {
	c.stop()
	c.keeping.Wait()
	s, _, _ := c.now()
	c.set(s, brokers.ErrClosed)
	s.close(ctx)
	return nil
}
