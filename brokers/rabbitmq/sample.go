package rabbitmq

import (
	"encoding/json"
	"math"
	"strconv"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/internal/message"
)

func sampleOf(d amqp.Delivery) message.Sample {
	return message.Routed(message.Route{Exchange: d.Exchange, RoutingKey: d.RoutingKey}, map[string]any{
		"content-type": d.ContentType, "content-encoding": d.ContentEncoding, "message-id": d.MessageId, "correlation-id": d.CorrelationId,
		"reply-to": d.ReplyTo, "type": d.Type, "app-id": d.AppId, "delivery-mode": d.DeliveryMode, "priority": d.Priority,
		"expiration": d.Expiration, "timestamp": max(0, d.Timestamp.Unix()),
	}, d.Headers, d.Body)
}

// asSampled is publishing for a sample. It leaves out the headers that would send the message elsewhere, or later.
func asSampled(s *message.Sample, body []byte) amqp.Publishing {
	p := message.Texts(s.Properties)
	out := amqp.Publishing{
		ContentType: p["content-type"], ContentEncoding: p["content-encoding"], MessageId: p["message-id"], CorrelationId: p["correlation-id"],
		ReplyTo: p["reply-to"], Type: p["type"], AppId: p["app-id"], Headers: amqp.Table{}, Body: body,
	}
	for name, text := range p {
		setNumber(&out, bare(name), text)
	}
	if n, err := strconv.ParseInt(p["timestamp"], 10, 64); err == nil { // some producers write milliseconds
		out.Timestamp = time.Unix(n, 0)
	}
	for _, h := range s.Headers {
		value, _ := h.Typed() // see Sample.Check
		out.Headers[h.Name] = ofJSON(value)
	}
	for _, name := range []string{"CC", "BCC", "x-delay"} {
		delete(out.Headers, name)
	}
	return out
}

// ofJSON returns a value in the library's types.
func ofJSON(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for name := range v {
			v[name] = ofJSON(v[name])
		}
		return amqp.Table(v)
	case []any:
		for i := range v {
			v[i] = ofJSON(v[i])
		}
	case float64: // the management API's numbers
		if v == math.Trunc(v) {
			return int64(v)
		}
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n
		}
		value, _ = v.Float64() // infinite after an error
	}
	return value
}
