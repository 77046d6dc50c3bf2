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

// producer sends one record after the other.
type producer struct {
	s      *session
	d      brokers.Destination
	deaf   *deafness // nil: no answer is to be lost
	closed atomic.Bool
}

// OpenProducer connects a producer with acks=all, which is idempotent unless it is told
// otherwise.
func (Driver) OpenProducer(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ProducerOptions) (brokers.Producer, error) {
	opts := []kgo.Opt{kgo.ProducerLinger(0), kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.ProducerBatchCompression(kgo.NoCompression())} // not every client reads what others compress
	if o.Settings["idempotent"] == "false" {
		opts = append(opts, kgo.DisableIdempotentWrite())
	}
	p := &producer{d: d}
	if o.LosesAnswer() {
		p.deaf = &deafness{secure: at.URL().Query().Has("tls")}
		p.deaf.due.Store(true)
		opts = append(opts, p.deaf.dial())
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

// The headers of a record, as the origin of the labs named them.
const (
	headerMessage     = "messageId"
	headerType        = "eventType"
	headerCorrelation = "correlationId"
	headerTrace       = "traceId"
)

// Send returns when every replica in sync has the record.
func (p *producer) Send(ctx context.Context, m brokers.Message) (brokers.Receipt, error) {
	if p.closed.Load() {
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, brokers.ErrClosed)
	}
	r := &kgo.Record{Topic: p.d.OnWire(p.d.Topic), Value: m.Body}
	if m.Key != "" {
		r.Key = []byte(m.Key) // an empty one would send every such record to one partition
	}
	for _, h := range [][2]string{{headerMessage, m.ID}, {headerType, m.Type}, {headerCorrelation, m.CorrelationID}, {headerTrace, m.TraceID}} {
		if h[1] != "" && m.Headers[h[0]] == "" { // one that is sent on has it there
			r.Headers = append(r.Headers, kgo.RecordHeader{Key: h[0], Value: []byte(h[1])})
		}
	}
	for name, text := range m.Headers {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: name, Value: []byte(text)})
	}
	start := time.Now()
	sending, cancel := p.s.during(ctx)
	defer cancel()
	// The answer comes through a channel because a record whose fate is open
	// keeps its promise for as long as the client goes on trying.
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
	if p.deaf != nil && !p.deaf.lost.Load() {
		return brokers.Receipt{}, fmt.Errorf("send %s: its answer was to be lost, and was not", m.ID)
	}
	return brokers.Receipt{Took: time.Since(start), Fields: place(r)}, nil
}

// place is where a record lies.
func place(r *kgo.Record) []brokers.Field {
	return []brokers.Field{{Key: "partitionOrQueue", Value: strconv.Itoa(int(r.Partition))}, {Key: "offset", Value: strconv.FormatInt(r.Offset, 10)}}
}

// Close ends the connection.
func (p *producer) Close(context.Context) error {
	p.closed.Store(true)
	p.s.close()
	return nil
}
