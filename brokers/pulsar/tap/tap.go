// Package tap follows Pulsar's binary protocol for the proxy.
package tap

import (
	"context"
	"errors"
	"io"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers/wire/pulsar"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
)

// beat is how often the tap pings a side that waits for the watcher. The brokers that mqlab
// starts expect a sign of life every 2 s.
const beat = time.Second

func ping(to io.Writer) func() error {
	return func() error {
		_, err := to.Write(pulsar.Append(nil, pulsar.Ping, nil, nil))
		return err
	}
}

// tap follows one connection. The program's lock guards the maps.
type tap struct {
	*program
	watch  wire.Watcher
	broker *url.URL
	way    wire.Through

	asked     map[uint64]wire.Subscription // without a response, by request ID
	consumers map[uint64]subscription
	producers map[uint64]string // their topics

	flying  sync.Mutex // the watcher is never called under this lock
	flights []flight
	client  string // the library's name and version; only FromProgram uses the field
}

// FromProgram follows the program's commands.
func (t *tap) FromProgram(ctx context.Context, from io.Reader, to io.Writer) error {
	for {
		f, err := pulsar.Read(from)
		if wire.Ended(err) {
			return err
		}
		if err != nil {
			return &wire.Error{Why: "the program does not speak Pulsar's protocol"}
		}
		if err := wire.Meanwhile(beat, ping(to), func() error { return t.forward(ctx, f, to) }); err != nil {
			return err
		}
	}
}

// forward sends a command to the broker when the watcher allows it.
func (t *tap) forward(ctx context.Context, f pulsar.Frame, to io.Writer) error {
	f.Raw = confine(f, t.broker)
	switch f.Kind {
	case pulsar.Connect:
		f.Raw, t.client = t.logIn(f), f.Text(1)
	case pulsar.Partitions, pulsar.Lookup:
		wire.Mention(ctx, wire.Needs, wire.Topic, plain(f.Text(1)))
	case pulsar.Producer:
		wire.MayPublish(t.watch, "")
	case pulsar.Redeliver:
		if err := t.watch.GivenBack(t.refused(f), true); err != nil {
			return err
		}
	}
	e := t.effectOf(f)
	e.tellTransactions(t.watch)
	pass := func(fault error) error {
		t.depart(f, e.sent, fault)
		if errors.Is(fault, wire.ErrRefuse) {
			return ping(to)() // the refusal follows the pong
		}
		_, err := to.Write(f.Raw)
		if err == nil {
			t.apply(e)
		}
		return err
	}
	err := wire.Forward(ctx, t.watch, e.acked, e.sent, func() error { return pass(nil) })
	if errors.Is(err, wire.ErrRefuse) || errors.Is(err, wire.ErrLoseConfirm) {
		return pass(err)
	}
	return err
}

// refused returns the deliveries that the program wants again. A command without IDs means all deliveries.
func (t *tap) refused(f pulsar.Frame) (ds []*wire.Delivery) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.consumers[f.Number(1, 0)]
	if f.Has(2) {
		return t.covered(s, f.Blobs[2], false)
	}
	for _, h := range t.held[s] {
		ds = append(ds, h.Delivery)
	}
	return ds
}

// effectOf notes a command and returns the effect that the command has at once.
func (t *tap) effectOf(f pulsar.Frame) (e effect) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch f.Kind {
	case pulsar.Subscribe:
		t.consumers[f.Number(4, 0)] = subscription{f.Text(1), f.Text(2)}
		t.asked[f.Number(5, 0)] = wire.Subscription{To: plain(f.Text(1)), By: f.Text(2), Alone: f.Number(3, 0) == 0}
	case pulsar.Producer:
		t.producers[f.Number(2, 0)] = f.Text(1)
	case pulsar.Ack:
		e.acked = t.covered(t.consumers[f.Number(1, 0)], f.Blobs[3], f.Flag(2))
		return t.unlessInTransaction(e, f, 6)
	case pulsar.Send:
		topic := t.producers[f.Number(1, 0)]
		for _, m := range pulsar.Unpack(f.Payload) {
			e.sent = append(e.sent, wire.Publication{To: plain(topic), Body: m.Body, Labels: m.Labels,
				Sample:    func() message.Sample { return m.Sample(plain(topic)) },
				Transient: strings.HasPrefix(topic, "non-persistent://")})
		}
		return t.unlessInTransaction(e, f, 4)
	case pulsar.EndTransaction:
		id := transaction{f.Number(2, 0), f.Number(3, 0)}
		if aborts := f.Flag(4); !aborts {
			e = t.transactions[id]
		}
		e.ends = &id
	}
	return e
}

// errorTexts holds the field with the text of an error, by response.
var errorTexts = map[int]int{
	pulsar.Error: 3, pulsar.SendError: 4, pulsar.PartitionsResponse: 5, pulsar.LookupResponse: 7, pulsar.AckResponse: 5,
}

// FromBroker follows the broker's commands.
func (t *tap) FromBroker(ctx context.Context, from io.Reader, to io.Writer) error {
	for {
		f, err := pulsar.Read(from)
		if field, refuses := errorTexts[f.Kind]; refuses {
			t.objected(f.Text(field))
		}
		switch {
		case err != nil:
		case f.Kind == pulsar.SendReceipt, f.Kind == pulsar.SendError, f.Kind == pulsar.EndTransactionResponse:
			err = t.land(f)
		case ctx.Err() != nil:
		case f.Kind == pulsar.LookupResponse:
			f.Raw, err = t.redirect(f)
		case f.Kind == pulsar.Success:
			t.succeeded(f.Number(1, 0))
		case f.Kind == pulsar.Message:
			err = wire.Meanwhile(beat, ping(to), func() error { return t.deliver(ctx, f) })
		}
		if err == nil {
			_, err = to.Write(append(f.Raw, t.dueRefusals()...))
		}
		if err != nil {
			return err
		}
	}
}

var unknownTopic = regexp.MustCompile(`Topic (\S+) not found`)

func (t *tap) objected(why string) {
	wire.Unserved(t.watch, why)
	if m := unknownTopic.FindStringSubmatch(why); m != nil {
		wire.Lacks(t.watch, plain(m[1]))
	}
}

func (t *tap) succeeded(request uint64) {
	t.mu.Lock()
	s, subscribes := t.asked[request]
	delete(t.asked, request)
	t.mu.Unlock()
	if subscribes {
		t.watch.Subscribed(s)
	}
}

func (t *tap) deliver(ctx context.Context, f pulsar.Frame) error {
	t.mu.Lock()
	ds := t.hold(t.consumers[f.Number(1, 0)], f)
	t.mu.Unlock()
	for _, d := range ds {
		if err := t.watch.Delivered(ctx, d); err != nil {
			return err
		}
	}
	return nil
}
