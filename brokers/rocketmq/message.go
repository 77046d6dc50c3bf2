package rocketmq

import (
	"maps"
	"net/url"

	"github.com/apache/rocketmq-client-go/v2/primitive"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// The properties that carry what RocketMQ has no field for.
const (
	propID          = "messageId"
	propType        = primitive.PropertyTags
	propCorrelation = "correlationId"
	propTrace       = "traceId"
	propNoBody      = "emptyBody"
)

// toWire makes the client's message. RocketMQ separates properties by \x01 and
// \x02 and keys by spaces, so their text is percent-encoded; a property without
// text is left out, and comes back as "". A broker refuses a message without a
// body, so an empty one goes out as one zero byte and a mark.
func toWire(topic string, m brokers.Message) *primitive.Message {
	w := primitive.NewMessage(topic, m.Body)
	if len(m.Body) == 0 {
		w.Body = []byte{0}
		w.WithProperty(propNoBody, "true")
	}
	for name, text := range map[string]string{primitive.PropertyKeys: m.Key, propID: m.ID, propType: m.Type, propCorrelation: m.CorrelationID, propTrace: m.TraceID} {
		w.WithProperty(name, url.PathEscape(text))
	}
	for name, text := range m.Headers {
		w.WithProperty(name, text)
	}
	return w
}

// fromWire undoes toWire. What is not encoded was not written by this driver
// and is taken as it is.
func fromWire(w *wire.Message) brokers.Message {
	text := func(name string) string {
		if plain, err := url.PathUnescape(w.Properties[name]); err == nil {
			return plain
		}
		return w.Properties[name]
	}
	// How the broker was to store it is told again by whoever sends it on: with these it
	// would be delayed once more, and confirmed before it is safe.
	headers := maps.Clone(w.Properties)
	delete(headers, primitive.PropertyDelayTimeLevel)
	delete(headers, primitive.PropertyWaitStoreMsgOk)
	m := brokers.Message{ID: text(propID), Key: text(primitive.PropertyKeys), Type: text(propType),
		CorrelationID: text(propCorrelation), TraceID: text(propTrace), Headers: headers, Body: w.Body}
	if w.Properties[propNoBody] != "" {
		m.Body = []byte{}
	}
	return m
}
