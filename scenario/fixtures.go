package scenario

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/scenario/source"
)

// Fixture is a message file.
type Fixture struct {
	Name     string
	Body     []byte // sent byte for byte
	Envelope Envelope

	Sequence int64 // position in the outbox; 0 if not from an outbox

	// Set for generated messages only.
	Number  string // unique
	Part    int    // the position in a life cycle, from 0
	Key     string // the partitioning key; empty: the envelope's aggregateId
	Headers map[string]string
	Seed    string // SQL or command to run before the send; may be empty
	Request string // calls a tested service; may be empty
	Route   message.Route
	Sample  *message.Sample // see brokers.Message
}

// fixtures reads the message files that the scenario names.
func (c *Catalogue) fixtures(l *Lab) error {
	lists := l.Scenario.messageLists()
	for _, where := range slices.Sorted(maps.Keys(lists)) {
		for i, name := range lists[where] {
			at := fmt.Sprintf("%s[%d]", where, i)
			if _, ok := l.Fixtures[name]; ok {
				continue
			}
			body, err := c.fixture(name)
			if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrInvalid) {
				return l.errorAt(at, fmt.Sprintf("no fixture is named %q%s", name, source.Nearest(name, c.FixtureNames())))
			}
			if err != nil {
				return l.errorAt(at, fmt.Sprintf("read the fixture: %v", err))
			}
			e, err := ReadEnvelope(body)
			if err != nil {
				return c.fixtureError(name, body, err)
			}
			if id := e.Payload.OrderID; id != nil && *id != e.AggregateID {
				return c.fixtureError(name, body, fmt.Errorf("it has aggregateId %q and payload.orderId %q: they must be equal", e.AggregateID, *id))
			}
			l.Fixtures[name] = Fixture{Name: name, Body: body, Envelope: e}
		}
	}
	return nil
}

// fixtureError places a mistake in the file of a fixture. Only a user's fixture can have one.
func (c *Catalogue) fixtureError(name string, body []byte, err error) error {
	end, why := int64(1), err.Error() // the decoder counts the bytes up to the end of the mistake
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		end, why = syntax.Offset, "invalid JSON: "+syntax.Error()
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		kinds := map[reflect.Kind]string{reflect.Int: "a whole number", reflect.Float64: "a number", reflect.String: "a string", reflect.Struct: "an object"}
		end, why = wrong.Offset, fmt.Sprintf("%s must be %s, but found %s", cmp.Or(wrong.Field, "the file"), kinds[wrong.Type.Kind()], wrong.Value)
	}
	f := source.File{Path: filepath.Join(filepath.Dir(c.labsDir), "messages", name+".json"), Text: string(body)}
	return f.ErrorAt(f.PlaceAt(int(end)-1), "the fixture is not a message: "+why)
}

func (c *Catalogue) fixture(name string) ([]byte, error) {
	for _, m := range c.messages {
		b, err := source.Read(m, name+".json")
		if !errors.Is(err, fs.ErrNotExist) {
			return b, err
		}
	}
	return nil, fs.ErrNotExist
}

// FixtureNames lists the fixtures that a scenario can name.
func (c *Catalogue) FixtureNames() []string {
	var files []string
	for _, m := range c.messages {
		found, _ := fs.Glob(m, "*.json") // the pattern is valid
		files = append(files, found...)
	}
	return stems(files)
}

// messageLists returns the scenario's lists of fixture names, keyed by path.
func (sc *Scenario) messageLists() map[string][]string {
	lists := map[string][]string{"$.messages": sc.Messages, "$.producer.messages": sc.Producer.Messages}
	for i, s := range sc.Steps {
		lists[fmt.Sprintf("$.steps[%d].producer.messages", i)] = s.Producer.Messages
	}
	return lists
}
