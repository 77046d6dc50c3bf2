package kafka

import (
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/internal/message"
)

// Sample returns all that a producer has put into a record, except the time.
func Sample(topic string, r *kgo.Record) message.Sample {
	s := message.New(topic, r.Key, r.Value)
	s.Tombstone = r.Value == nil
	for _, h := range r.Headers {
		s.Headers = append(s.Headers, message.Untyped(h.Key, h.Value))
	}
	return s
}
