package tap

import (
	"time"

	"github.com/mqlab/mqlab/brokers/wire/amqp"
	"github.com/mqlab/mqlab/internal/message"
)

func sampleOf(m *amqp.Command) message.Sample {
	p := m.Message
	return message.Routed(message.Route{Exchange: m.Exchange, RoutingKey: m.RoutingKey}, map[string]any{
		"content-type": p.ContentType, "content-encoding": p.ContentEncoding, "message-id": p.MessageID, "correlation-id": p.CorrelationID,
		"reply-to": p.ReplyTo, "type": p.Type, "app-id": p.AppID, "delivery-mode": p.DeliveryMode, "priority": p.Priority,
		"expiration": p.Expiration, "timestamp": p.Timestamp,
	}, plain(p.Headers).(map[string]any), m.Body)
}

// plain returns a value of the codec in Go's own types.
func plain(value any) any {
	switch v := value.(type) {
	case amqp.Table:
		table := map[string]any{}
		for _, f := range v {
			table[f.Name] = plain(f.Value)
		}
		return table
	case amqp.Array:
		array := make([]any, len(v))
		for i := range v {
			array[i] = plain(v[i])
		}
		return array
	case amqp.Timestamp:
		return time.Unix(int64(v), 0)
	}
	return value
}
