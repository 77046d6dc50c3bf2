package rocketmq

import (
	"maps"
	"net/url"

	"github.com/apache/rocketmq-client-go/v2/primitive"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/internal/message"
)

// Properties for message fields that RocketMQ lacks.
const (
	propID          = "messageId"
	propType        = primitive.PropertyTags
	propCorrelation = "correlationId"
	propTrace       = "traceId"
	propNoBody      = "emptyBody"
)

// toWire converts m for the client library. Values are percent-encoded because RocketMQ
// separates properties with \x01 and \x02, and keys with spaces. Empty properties are
// omitted and read back as "". The broker refuses empty bodies, so an empty body is sent
// as a zero byte with propNoBody.
func toWire(topic string, m brokers.Message) *primitive.Message {
	w := primitive.NewMessage(topic, m.Body)
	w.Queue = &primitive.MessageQueue{QueueId: m.Partition} // for byNumber
	if len(m.Body) == 0 {
		w.Body = []byte{0}
		w.WithProperty(propNoBody, "true")
	}
	if s := m.Sample; s != nil {
		m = brokers.Message{Headers: message.Texts(s.Headers), Route: m.Route}
		m.Headers[primitive.PropertyKeys] = s.RawKey()
	}
	for name, text := range map[string]string{primitive.PropertyKeys: m.Key, propID: m.ID, propType: m.Type, propCorrelation: m.CorrelationID, propTrace: m.TraceID} {
		w.WithProperty(name, url.PathEscape(text))
	}
	for name, text := range m.Headers {
		w.WithProperty(name, text)
	}
	w.WithTag(m.Route.Tag) // the library leaves an empty property out
	return w
}

// TagHeader implements brokers.Tagger.
func (Driver) TagHeader() string { return primitive.PropertyTags }

// fromWire reverses toWire. Values that fail to decode come from other producers and are
// kept unchanged.
func fromWire(w *wire.Message) brokers.Message {
	text := func(name string) string {
		if plain, err := url.PathUnescape(w.Properties[name]); err == nil {
			return plain
		}
		return w.Properties[name]
	}
	// Drop the storage options. Otherwise a republished message would be delayed again and
	// confirmed before being stored safely.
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
