package tap

import (
	"bytes"
	"errors"
	"io"
	"net/url"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/brokers/wire/pulsar"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/observe/wire/wiretest"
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
		if err := p.Tap(d, &url.URL{}, nil).FromBroker(t.Context(), bytes.NewReader(messages), io.Discard); !errors.Is(err, io.EOF) {
			t.Fatal(err)
		}
		err := p.Tap(d, &url.URL{}, nil).FromProgram(t.Context(), bytes.NewReader(c.commands), io.Discard)
		if got := d.Lines()[3:]; !errors.Is(err, io.EOF) || !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

// A start script may only check that the port is open.
func TestSilentConnectionIsNoRefusal(t *testing.T) {
	if err := Protocol().Tap(nil, &url.URL{}, nil).FromProgram(t.Context(), bytes.NewReader(nil), io.Discard); !errors.Is(err, io.EOF) {
		t.Error(err)
	}
}

// The second of four messages is refused, the third gets an error, and the fourth loses its receipt.
func TestAnswersToSends(t *testing.T) {
	d := &wiretest.Diary{Faults: map[string]error{"b": wire.ErrRefuse, "d": wire.ErrLoseConfirm}}
	x := Protocol().Tap(d, &url.URL{}, nil)
	sends := pulsar.Append(nil, pulsar.Producer, pulsar.Body(nil).Text(1, "non-persistent://a/b/events"), nil)
	for i, body := range []string{"a", "b", "c", "d"} {
		sends = pulsar.Append(sends, pulsar.Send, field(2, uint64(i)), payload(body))
	}
	var broker, program bytes.Buffer
	if err := x.FromProgram(t.Context(), bytes.NewReader(sends), &broker); !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	answers := pulsar.Append(nil, pulsar.Pong, nil, nil)
	answers = pulsar.Append(answers, pulsar.SendReceipt, field(2, 0), nil)
	answers = pulsar.Append(answers, pulsar.SendError, field(2, 2).Text(4, "quota"), nil)
	answers = pulsar.Append(answers, pulsar.SendReceipt, field(2, 3), nil)
	if err := x.FromBroker(t.Context(), bytes.NewReader(answers), &program); !errors.Is(err, wire.ErrLoseConfirm) {
		t.Errorf("the connection goes on: %v", err)
	}
	for got, want := range map[*bytes.Buffer][]int{
		&broker:  {pulsar.Producer, pulsar.Send, pulsar.Ping, pulsar.Send, pulsar.Send},
		&program: {pulsar.Pong, pulsar.SendReceipt, pulsar.SendError, pulsar.SendError},
	} {
		var kinds []int
		for f, err := pulsar.Read(got); err == nil; f, err = pulsar.Read(got) {
			kinds = append(kinds, f.Kind)
		}
		if !slices.Equal(kinds, want) {
			t.Errorf("commands %v, want %v", kinds, want)
		}
	}
	if !d.Sent()[0].Transient || !slices.Equal(d.Lines()[4:], []string{"not taken c to events: quota"}) {
		t.Errorf("%+v, %q", d.Sent(), d.Lines())
	}
}

// auditor counts the messages in each open transaction.
type auditor struct {
	wire.Unwatched
	open map[any]int
}

func (a auditor) Staged(transaction any, sent []wire.Publication) { a.open[transaction] += len(sent) }

func (a auditor) Concluded(transaction any) { delete(a.open, transaction) }

func TestTheWatcherKnowsTheOpenTransactions(t *testing.T) {
	commands := pulsar.Append(nil, pulsar.Send, field(4, 8), payload("committed"))
	commands = pulsar.Append(commands, pulsar.Send, field(4, 9), payload("forgotten"))
	commands = pulsar.Append(commands, pulsar.EndTransaction, field(2, 8), nil)
	a := auditor{open: map[any]int{}}
	err := Protocol().Tap(a, &url.URL{}, nil).FromProgram(t.Context(), bytes.NewReader(commands), io.Discard)
	if !errors.Is(err, io.EOF) || len(a.open) != 1 || a.open[transaction{9, 0}] != 1 {
		t.Errorf("%v are open; %v", a.open, err)
	}
}
