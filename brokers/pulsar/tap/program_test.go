package tap

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/brokers/wire/pulsar"
	"github.com/mqlab/mqlab/gate/wire/wiretest"
)

func field(n int, v uint64) pulsar.Body { return pulsar.Body(nil).Number(n, v) }

func payload(body string) []byte { return append(make([]byte, 4), body...) } // without metadata

// Three messages come on one connection, and the program's commands follow on another connection.
func TestAcks(t *testing.T) {
	id := func(entry uint64) pulsar.Body { return field(1, 5).Number(2, entry) }
	ack := func(b pulsar.Body) []byte { return pulsar.Append(nil, pulsar.Ack, b, nil) }
	end := func(action uint64) []byte {
		return pulsar.Append(nil, pulsar.EndTransaction, field(2, 9).Number(4, action), nil)
	}
	open := pulsar.Append(ack(field(6, 9).Blob(3, id(0))), pulsar.Send, field(4, 9), payload("event"))
	for name, c := range map[string]struct {
		commands []byte
		want     []string
	}{
		"grouped":    {ack(field(2, 0).Blob(3, id(0)).Blob(3, id(2))), []string{"acknowledged [a c]"}},
		"cumulative": {ack(field(2, 1).Blob(3, id(1))), []string{"acknowledged [a b]"}},
		"open":       {open, nil},
		"aborted":    {slices.Concat(open, end(1)), nil},
		"committed":  {slices.Concat(open, end(0), end(0)), []string{"acknowledged [a]", "published event"}},
	} {
		p, d := Protocol(), &wiretest.Diary{}
		var messages []byte
		for i, body := range []string{"a", "b", "c"} {
			messages = pulsar.Append(messages, pulsar.Message, field(1, 0).Blob(2, id(uint64(i))), payload(body))
		}
		if err := p.Tap(d, nil, nil).FromBroker(t.Context(), bytes.NewReader(messages), io.Discard); !errors.Is(err, io.EOF) {
			t.Fatal(err)
		}
		err := p.Tap(d, nil, nil).FromProgram(t.Context(), bytes.NewReader(c.commands), io.Discard)
		if got := d.Lines()[3:]; !errors.Is(err, io.EOF) || !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

// A start script may only check that the port is open.
func TestSilentConnectionIsNoRefusal(t *testing.T) {
	if err := Protocol().Tap(nil, nil, nil).FromProgram(t.Context(), bytes.NewReader(nil), io.Discard); !errors.Is(err, io.EOF) {
		t.Error(err)
	}
}
