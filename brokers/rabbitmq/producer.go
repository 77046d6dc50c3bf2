package rabbitmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
)

// producer publishes through the default exchange, unless a message has a route, and waits for each confirm. Messages
// are persistent and mandatory by default.
type producer struct {
	s           *session
	d           brokers.Destination
	to          string // the plain routing key
	mode        uint8
	mandatory   bool
	dropConfirm bool // lose-answer is set
	returns     chan amqp.Return
}

// OpenProducer connects, checks that the queue exists and enables confirms.
func (Driver) OpenProducer(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ProducerOptions) (brokers.Producer, error) {
	s, err := open(ctx, at, options{name: o.ClientName})
	if err != nil {
		return nil, err
	}
	p := &producer{s: s, d: d, to: cmp.Or(o.Settings["routing-key"], d.Queue), mode: amqp.Persistent,
		mandatory: o.Settings["mandatory"] != "false", dropConfirm: o.LosesAnswer()}
	if o.Is("transient") {
		p.mode = amqp.Transient
	}
	if !isAlias(d) {
		err = s.barrier(ctx, d.OnWire(d.Queue))
	}
	if errors.Is(err, errLocked) { // an exclusive queue takes messages from every connection
		err = s.reopen(ctx)
	}
	if err == nil {
		err = s.call(ctx, func() error { return s.ch.Confirm(false) })
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open a producer for queue %s: %w", d.Queue, err), s.close(ctx))
	}
	// Only one message is in flight. The second slot is for the return of an abandoned Send.
	p.returns = s.ch.NotifyReturn(make(chan amqp.Return, 2))
	return p, nil
}

// Send publishes and waits for the confirm. The broker returns an unroutable message
// first and then still confirms it.
func (p *producer) Send(ctx context.Context, m brokers.Message) (brokers.Receipt, error) {
	start := time.Now()
	out := publishing(m, p.mode)
	exchange, key := "", p.d.OnWire(p.to)
	if r := m.Route; r.Exchange != "" && r.Exchange != message.DefaultExchange {
		exchange, key = r.Exchange, r.RoutingKey
	}
	var wait *amqp.DeferredConfirmation
	err := p.s.call(ctx, func() (err error) {
		wait, err = p.s.ch.PublishWithDeferredConfirm(exchange, key, p.mandatory, false, out)
		return err
	})
	if err != nil {
		return brokers.Receipt{}, fmt.Errorf("publish %s: %w", m.ID, err)
	}
	acked, err := wait.WaitContext(ctx)
	switch {
	case err != nil:
		return brokers.Receipt{}, fmt.Errorf("wait for the confirm of %s: %w", m.ID, err)
	case !acked && p.s.ch.IsClosed():
		return brokers.Receipt{}, fmt.Errorf("wait for the confirm of %s: %w", m.ID, p.s.reason())
	case !acked:
		return brokers.Receipt{}, fmt.Errorf("publish %s: %w: negative confirm", m.ID, brokers.ErrRefused)
	}
	if p.dropConfirm { // the confirm proves that the message is stored; hide it from the caller
		p.s.raw.Close() //nolint:errcheck // the injected fault
		return brokers.Receipt{}, fmt.Errorf("wait for the confirm of %s: %w: confirm dropped by lose-answer", m.ID, brokers.ErrConnectionLost)
	}
	receipt := brokers.Receipt{Fields: []brokers.Field{{Key: "routingKey", Value: p.to}}, Took: time.Since(start)}
	for len(p.returns) > 0 {
		if r := <-p.returns; r.MessageId == out.MessageId {
			receipt.Fields = append(receipt.Fields, brokers.Field{Key: "confirm", Value: "positive"})
			return receipt, fmt.Errorf("publish %s: %w: %w: %d %s", m.ID, brokers.ErrRefused, brokers.ErrUnroutable, r.ReplyCode, r.ReplyText)
		}
	}
	return receipt, nil
}

// publishing converts a message to AMQP. A header with the name of an AMQP property
// sets that property. Other spellings, such as message_id and messageId, set the property and
// remain headers too.
func publishing(m brokers.Message, mode uint8) amqp.Publishing {
	if m.Sample != nil {
		return asSampled(m.Sample, m.Body)
	}
	out := amqp.Publishing{ContentType: "application/json", MessageId: m.ID, CorrelationId: m.CorrelationID, Type: m.Type, DeliveryMode: mode,
		Headers: amqp.Table{"traceId": m.TraceID, "eventType": m.Type, "aggregateId": m.Key}, Body: m.Body}
	properties := map[string]*string{"content-type": &out.ContentType, "content-encoding": &out.ContentEncoding, "message-id": &out.MessageId,
		"correlation-id": &out.CorrelationId, "reply-to": &out.ReplyTo, "type": &out.Type, "app-id": &out.AppId}
	for name, text := range m.Headers {
		if properties[name] == nil {
			out.Headers[name] = text
		}
		for property, field := range properties {
			if bare(property) == bare(name) {
				*field = text
			}
		}
		setNumber(&out, bare(name), text)
	}
	return out
}

// bare returns a name in lower case and without separators.
func bare(name string) string {
	return strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(name))
}

// setNumber sets a numeric property and ignores invalid values.
func setNumber(out *amqp.Publishing, property, text string) {
	n, err := strconv.ParseUint(text, 10, 32)
	validMode := n == 1 || n == 2
	switch {
	case err != nil:
	case property == "expiration":
		out.Expiration = text
	case property == "timestamp":
		out.Timestamp = time.Unix(int64(n), 0)
	case property == "priority" && n <= math.MaxUint8:
		out.Priority = uint8(n)
	case property == "deliverymode" && validMode:
		out.DeliveryMode = uint8(n)
	}
}

// Close closes the connection.
func (p *producer) Close(ctx context.Context) error { return p.s.close(ctx) }
