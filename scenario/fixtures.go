package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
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
				return l.errorAt(at, fmt.Sprintf("the fixture %s.json is not a message: %v", name, err))
			}
			if id := e.Payload.OrderID; id != nil && *id != e.AggregateID {
				return l.errorAt(at, fmt.Sprintf("the fixture %s.json has aggregateId %q and payload.orderId %q: they must be equal", name, e.AggregateID, *id))
			}
			l.Fixtures[name] = Fixture{Name: name, Body: body, Envelope: e}
		}
	}
	return nil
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
