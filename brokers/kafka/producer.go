package kafka

import (
	"context"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/brokers"
)

// producer sends records sequentially.
type producer struct {
	s      *session
	d      brokers.Destination
	lossy  *responseLoss // nil without lose-answer
	closed atomic.Bool
}

// OpenProducer connects a producer with acks=all. The producer is idempotent by default.
func (Driver) OpenProducer(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ProducerOptions) (brokers.Producer, error) {
	opts := []kgo.Opt{kgo.ProducerLinger(0), kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.ProducerBatchCompression(kgo.NoCompression())} // not every client supports every codec
	if o.Settings["idempotent"] == "false" {
		opts = append(opts, kgo.DisableIdempotentWrite())
	}
	if o.Manual {
		opts = append(opts, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	}
	p := &producer{d: d}
	if o.LosesAnswer() {
		p.lossy = &responseLoss{secure: at.URL().Query().Has("tls")}
		p.lossy.due.Store(true)
		opts = append(opts, p.lossy.dial())
	}
	s, err := open(at, o.ClientName, opts...)
	if err != nil {
		return nil, err
	}
	p.s = s
	if _, err := s.topic(ctx, d); err != nil {
		s.close()
		return nil, err
	}
	return p, nil
}

// Record headers, named as in the original labs.
const (
	headerMessage     = "messageId"
	headerType        = "eventType"
	headerCorrelation = "correlationId"
	headerTrace       = "traceId"
)

// Send returns when every in-sync replica has the record.
func (p *producer) Send(ctx context.Context, m brokers.Message) (brokers.Receipt, error) {
	if p.closed.Load() {
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, brokers.ErrClosed)
	}
	r := &kgo.Record{Topic: p.d.OnWire(p.d.Topic), Value: m.Body, Partition: int32(m.Partition)}
	label(r, m)
	start := time.Now()
	sending, cancel := p.s.during(ctx)
	defer cancel()
	// Wait on a channel, because the client delays the callback for as long as it retries a
	// record with an unknown outcome.
	answer := make(chan error, 1)
	p.s.client.Produce(sending, r, func(_ *kgo.Record, err error) { answer <- err })
	select {
	case err := <-answer:
		if err != nil {
			return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, p.s.reason(ctx, err))
		}
	case <-sending.Done():
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, p.s.reason(ctx, sending.Err()))
	}
	if p.lossy != nil && !p.lossy.lost.Load() {
		return brokers.Receipt{}, fmt.Errorf("send %s: lose-answer failed to drop the response", m.ID)
	}
	return brokers.Receipt{Took: time.Since(start), Fields: positionFields(r)}, nil
}

// label gives a record its key and its headers.
func label(r *kgo.Record, m brokers.Message) {
	if s := m.Sample; s != nil {
		m = brokers.Message{Key: s.RawKey()}
		for _, h := range s.Headers {
			r.Headers = append(r.Headers, kgo.RecordHeader{Key: h.Name, Value: h.Bytes()})
		}
	}
	if m.Key != "" {
		r.Key = []byte(m.Key) // empty keys would all hash to the same partition
	}
	for _, h := range [][2]string{{headerMessage, m.ID}, {headerType, m.Type}, {headerCorrelation, m.CorrelationID}, {headerTrace, m.TraceID}} {
		if h[1] != "" && m.Headers[h[0]] == "" { // a republished message already has the header
			r.Headers = append(r.Headers, kgo.RecordHeader{Key: h[0], Value: []byte(h[1])})
		}
	}
	for name, text := range m.Headers {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: name, Value: []byte(text)})
	}
}

func positionFields(r *kgo.Record) []brokers.Field {
	return []brokers.Field{{Key: "partitionOrQueue", Value: strconv.Itoa(int(r.Partition))}, {Key: "offset", Value: strconv.FormatInt(r.Offset, 10)}}
}

// Close closes the connection.
func (p *producer) Close(context.Context) error {
	p.closed.Store(true)
	p.s.close()
	return nil
}
