package pulsar

import (
	"encoding/binary"
	"slices"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// The commands of the schema registry (PulsarApi.proto, BaseCommand).
const (
	getSchema                 = 34
	getSchemaResponse         = 35
	getOrCreateSchema         = 39
	getOrCreateSchemaResponse = 40
)

// Schema types that describe no data (PulsarApi.proto, Schema.Type).
const (
	schemaNone        = 0
	schemaAutoConsume = 21
)

// register stores an encoded Schema and returns its version.
// The version is empty if the schema describes no data.
func (t *topic) register(schema []byte) []byte {
	fields, err := wire.Decode(schema)
	k := fields.Number(4, schemaNone)
	noData := k == schemaNone || k == schemaAutoConsume
	if err != nil || noData {
		return nil
	}
	if !slices.Contains(t.schemas, string(schema)) {
		t.schemas = append(t.schemas, string(schema))
	}
	return binary.BigEndian.AppendUint64(nil, uint64(slices.Index(t.schemas, string(schema))))
}

func (c *conn) getOrCreateSchema(f wire.Frame) *refusal {
	t, r := c.b.topic(f.Text(2))
	if r == nil {
		c.tell(getOrCreateSchemaResponse, wire.Body(nil).Number(1, f.Number(1, 0)).Blob(4, t.register(f.Blob(3))))
	}
	return r
}

// getSchema answers with the requested version of a topic's schema, by default the latest version.
func (c *conn) getSchema(f wire.Frame) *refusal {
	var schemas []string
	if t, r := c.b.topic(f.Text(2)); r == nil {
		schemas = t.schemas
	}
	version := uint64(len(schemas) - 1)
	if v := f.Blob(3); len(v) == 8 {
		version = binary.BigEndian.Uint64(v)
	}
	b := wire.Body(nil).Number(1, f.Number(1, 0))
	if version < uint64(len(schemas)) {
		b = b.Text(4, schemas[version]).Blob(5, binary.BigEndian.AppendUint64(nil, version))
	} else {
		b = b.Number(2, codeTopicNotFound).Text(3, "Topic not found or no-schema")
	}
	c.tell(getSchemaResponse, b)
	return nil
}
