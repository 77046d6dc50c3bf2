package pulsar

import (
	"testing"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

func TestSchemas(t *testing.T) {
	const v0, v1 = "\x00\x00\x00\x00\x00\x00\x00\x00", "\x00\x00\x00\x00\x00\x00\x00\x01"
	text, json := wire.Body(nil).Number(4, 1), wire.Body(nil).Text(3, "{}").Number(4, 2)
	request := func() wire.Body { return wire.Body(nil).Number(1, 7).Text(2, topicName) }
	r := enter(t)
	r.call(wire.Subscribe, subscribeBody(1, 1, shared).Blob(12, wire.Body(nil).Number(4, schemaAutoConsume)), wire.Success)
	if f := r.call(getSchema, request(), getSchemaResponse); f.Number(2, 0) != codeTopicNotFound {
		t.Errorf("topic without a schema: got %v", f.Fields)
	}
	r.call(wire.Subscribe, subscribeBody(2, 2, shared).Blob(12, text), wire.Success)
	for _, step := range []struct {
		name           string
		kind, response int
		body           wire.Body
		want           string // field 4 of the response
	}{
		{"the consumer's schema", getSchema, getSchemaResponse, request(), string(text)},
		{"no schema", wire.Producer, wire.ProducerSuccess, producerBody(1, 3), ""},
		{"known schema", wire.Producer, wire.ProducerSuccess, producerBody(2, 4).Blob(7, text), v0},
		{"new schema", getOrCreateSchema, getOrCreateSchemaResponse, request().Blob(3, json), v1},
		{"latest version", getSchema, getSchemaResponse, request(), string(json)},
		{"first version", getSchema, getSchemaResponse, request().Text(3, v0), string(text)},
	} {
		if f := r.call(step.kind, step.body, step.response); !f.Has(4) || f.Text(4) != step.want {
			t.Errorf("%s: got %v, want %q", step.name, f.Fields, step.want)
		}
	}
}
