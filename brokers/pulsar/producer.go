package pulsar

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/apache/pulsar-client-go/pulsar"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
)

// producer sends messages sequentially, without batching. The producer never reconnects:
// the library would resend unconfirmed messages without the role's knowledge.
type producer struct {
	l *link
	p pulsar.Producer
}

// OpenProducer finds the topic and connects.
func (Driver) OpenProducer(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ProducerOptions) (brokers.Producer, error) {
	a, err := enter(ctx, at)
	if err != nil {
		return nil, err
	}
	if err := a.find(ctx, d); err != nil {
		return nil, fmt.Errorf("open a producer for topic %s: %w", d.Topic, err)
	}
	l, err := newLink(a.site, o.ClientName)
	if err != nil {
		return nil, err
	}
	p := &producer{l: l}
	options := pulsar.ProducerOptions{
		Topic:           a.site.topic(d),
		DisableBatching: true, // the backlog counts entries, not the messages in a batch
		SendTimeout:     -1,   // Send has a context
		// Disable reconnects; see link.
		MaxReconnectToBroker: noReconnect(), BackOffPolicyFunc: l.reconnecting,
		PartitionsAutoDiscoveryInterval: never,
	}
	if d.Is(deduplication) {
		options.Name = d.OnWire(d.Topic) + "-producer" // the broker deduplicates by producer name
	}
	if err := p.create(ctx, options); err != nil {
		p.closeLink(ctx)
		return nil, fmt.Errorf("open a producer for topic %s: %w", d.Topic, err)
	}
	return p, nil
}

// create opens the library's producer. A producer name stays taken until the broker
// notices that the previous holder has disconnected.
func (p *producer) create(ctx context.Context, o pulsar.ProducerOptions) error {
	patience, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	for {
		err := p.l.call(ctx, func() (err error) {
			p.p, err = p.l.client.CreateProducer(o)
			return err
		})
		nameTaken := err != nil && strings.Contains(err.Error(), "ProducerBusy")
		if !nameTaken || pause(patience) != nil {
			return err
		}
	}
}

// sent is the result of SendAsync.
type sent struct {
	id  pulsar.MessageID
	err error
}

// Send publishes and waits for the receipt. A message dropped as a duplicate has the ID
// -1:-1. If the connection breaks first, the message may or may not be stored.
func (p *producer) Send(ctx context.Context, m brokers.Message) (brokers.Receipt, error) {
	start := time.Now()
	payload := m.Body
	if payload == nil {
		payload = []byte{} // nil would be a tombstone
	}
	properties := map[string]string{"messageId": m.ID, "eventType": m.Type, "correlationId": m.CorrelationID, "traceId": m.TraceID}
	maps.Copy(properties, m.Headers)
	out := &pulsar.ProducerMessage{Payload: payload, Key: m.Key, Properties: properties}
	if s := m.Sample; s != nil {
		out.Key, out.Properties = s.RawKey(), message.Texts(s.Headers)
	}
	if m.Sequence > 0 {
		out.SequenceID = &m.Sequence
	}
	done := make(chan sent, 1)
	p.p.SendAsync(ctx, out, func(id pulsar.MessageID, _ *pulsar.ProducerMessage, err error) { done <- sent{id, err} })
	select {
	case s := <-done:
		if s.err != nil && ctx.Err() != nil {
			return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, ctx.Err())
		}
		if s.err != nil {
			return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, refusal(s.err))
		}
		return brokers.Receipt{Fields: []brokers.Field{idField(s.id)}, Took: time.Since(start)}, nil
	case <-p.l.lost:
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, brokers.ErrConnectionLost)
	case <-ctx.Done():
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, ctx.Err())
	}
}

// refusal extends translate to sends that the library itself rejects.
func refusal(err error) error {
	switch {
	case errors.Is(err, pulsar.ErrProducerClosed):
		return brokers.ErrClosed
	case errors.Is(err, pulsar.ErrMessageTooLarge), errors.Is(err, pulsar.ErrMetaTooLarge):
		return fmt.Errorf("%w: %w", brokers.ErrRefused, err)
	}
	return translate(err)
}

// idField formats a message ID as ledger:entry:partition.
func idField(id pulsar.MessageID) brokers.Field {
	return brokers.Field{Key: "brokerMessageId", Value: fmt.Sprintf("%d:%d:%d", id.LedgerID(), id.EntryID(), id.PartitionIdx())}
}

// Close closes the connection.
func (p *producer) Close(ctx context.Context) error {
	p.closeLink(ctx)
	return nil
}

func (p *producer) closeLink(ctx context.Context) {
	p.l.close(ctx, func() {
		if p.p != nil {
			p.p.Close()
		}
	})
}
