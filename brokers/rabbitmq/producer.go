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
)

// producer publishes through the default exchange, persistent and mandatory unless it
// is told otherwise, and waits for each confirm.
type producer struct {
	s         *session
	d         brokers.Destination
	to        string // the plain routing key
	mode      uint8
	mandatory bool
	loses     bool // the next confirm
	returns   chan amqp.Return
}

// OpenProducer connects, looks for the queue and switches confirms on.
func (Driver) OpenProducer(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ProducerOptions) (brokers.Producer, error) {
	s, err := open(ctx, at, options{name: o.ClientName})
	if err != nil {
		return nil, err
	}
	p := &producer{s: s, d: d, to: cmp.Or(o.Settings["routing-key"], d.Queue), mode: amqp.Persistent,
		mandatory: o.Settings["mandatory"] != "false", loses: o.LosesAnswer()}
	if o.Is("transient") {
		p.mode = amqp.Transient
	}
	err = s.barrier(ctx, d.OnWire(d.Queue))
	if errors.Is(err, errLocked) { // an exclusive queue takes messages from every connection
		err = s.reopen(ctx)
	}
	if err == nil {
		err = s.call(ctx, func() error { return s.ch.Confirm(false) })
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open a producer for queue %s: %w", d.Queue, err), s.close(ctx))
	}
	// One message is under way at a time; the other place is for one whose Send was
	// given up.
	p.returns = s.ch.NotifyReturn(make(chan amqp.Return, 2))
	return p, nil
}

// Send publishes and waits for the confirm. A message that no queue took comes
// back before its confirm, which is positive all the same.
func (p *producer) Send(ctx context.Context, m brokers.Message) (brokers.Receipt, error) {
	start := time.Now()
	out := publishing(m, p.mode)
	var wait *amqp.DeferredConfirmation
	err := p.s.call(ctx, func() (err error) {
		wait, err = p.s.ch.PublishWithDeferredConfirm("", p.d.OnWire(p.to), p.mandatory, false, out)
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
	if p.loses { // it has come, so that the message is there, and nobody hears of it
		p.s.raw.Close() //nolint:errcheck // cutting it is the point
		return brokers.Receipt{}, fmt.Errorf("wait for the confirm of %s: %w: it was lost, as the scenario says", m.ID, brokers.ErrConnectionLost)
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

// publishing returns the message as AMQP has it. A header with the name of an AMQP property
// sets that property. Other spellings, such as message_id and messageId, set the property and
// remain headers too.
func publishing(m brokers.Message, mode uint8) amqp.Publishing {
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

// setNumber sets a numeric property, unless the text is no valid value for it.
func setNumber(out *amqp.Publishing, property, text string) {
	n, err := strconv.ParseUint(text, 10, 32)
	switch {
	case err != nil:
	case property == "expiration":
		out.Expiration = text
	case property == "timestamp":
		out.Timestamp = time.Unix(int64(n), 0)
	case property == "priority" && n <= math.MaxUint8:
		out.Priority = uint8(n)
	case property == "deliverymode" && (n == 1 || n == 2):
		out.DeliveryMode = uint8(n)
	}
}

// Close ends the connection.
func (p *producer) Close(ctx context.Context) error { return p.s.close(ctx) }
