// Package tap is what a proxy in front of Pulsar must know of its binary protocol.
package tap

import (
	"bytes"
	"compress/zlib"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"mqlab/brokers/wire/pulsar"
	"mqlab/gate/wire"
)

// Protocol is Pulsar's.
func Protocol() wire.Protocol {
	return wire.Protocol{Port: 6650, Schemes: []string{"pulsar", "pulsar+ssl"}, Names: []string{"PULSAR"}, Expects: true,
		Tap: func(w wire.Watcher, _ *url.URL, way wire.Through) wire.Tap {
			return &tap{watch: w, way: way, consumers: map[uint64]*consumer{}, asked: map[uint64]wire.Subscription{}}
		}}
}

// beat is how often the side that waits for a watcher hears something; the clients
// and the broker ping after 30 s.
const beat = 10 * time.Second

// ping tells a side that the other one is alive.
func ping(to io.Writer) func() error {
	return func() error {
		_, err := to.Write(pulsar.Append(nil, pulsar.Ping, nil, nil))
		return err
	}
}

// tap follows one connection.
type tap struct {
	watch wire.Watcher
	way   wire.Through

	mu        sync.Mutex
	asked     map[uint64]wire.Subscription // those without an answer yet, by request
	consumers map[uint64]*consumer
}

type consumer struct {
	unsettled []entry // in the order in which they came
}

// entry is one message at its place: an entry of a ledger can hold several.
type entry struct {
	ledger, entry uint64
	batch         int // -1 if the entry holds one message
	d             *wire.Delivery
}

func (t *tap) consumer(id uint64) *consumer {
	c := t.consumers[id]
	if c == nil {
		c = &consumer{}
		t.consumers[id] = c
	}
	return c
}

// FromProgram follows what the program says.
func (t *tap) FromProgram(ctx context.Context, from io.Reader, to io.Writer) error {
	for first := true; ; first = false {
		f, err := pulsar.Read(from)
		if err != nil {
			if first {
				return &wire.Error{Why: "the program does not speak Pulsar's protocol in plain text: let it connect without TLS, since mqlab has to read what passes"}
			}
			return err
		}
		pass := func() error {
			_, err := to.Write(f.Raw)
			return err
		}
		ds := t.said(f)
		if len(ds) == 0 {
			err = pass()
		} else {
			err = wire.Meanwhile(beat, ping(to), func() error { return t.watch.Acknowledged(ctx, ds, pass) })
		}
		if err != nil {
			return err
		}
	}
}

// said takes a command of the program and returns what it acknowledges.
func (t *tap) said(f pulsar.Frame) []*wire.Delivery {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch f.Kind {
	case pulsar.Subscribe:
		t.asked[f.Number(5, 0)] = wire.Subscription{To: plain(f.Text(1)), By: f.Text(2), Alone: f.Number(3, 0) == 0}
	case pulsar.Ack:
		return t.consumer(f.Number(1, 0)).take(f.Blobs[3], f.Number(2, 0) == 1)
	case pulsar.Redeliver:
		c := t.consumer(f.Number(1, 0))
		ids := f.Blobs[2]
		ds := c.take(ids, false)
		if len(ids) == 0 { // all of them
			for _, e := range c.unsettled {
				ds = append(ds, e.d)
			}
			c.unsettled = nil
		}
		t.watch.GivenBack(ds, true) //nolint:errcheck // this tap cannot hold anything back but an acknowledgement
	case pulsar.Send:
		for _, e := range messages(f.Payload) {
			t.watch.Published(wire.Publication{Body: e.d.Body}) //nolint:errcheck // as above
		}
	}
	return nil
}

// plain is a topic's own name, without its namespace and partition.
func plain(topic string) string {
	name, _, _ := strings.Cut(path.Base(topic), "-partition-")
	return name
}

// take removes what an acknowledgement is about. Of a batch the ids have a bit for
// each message that is not acknowledged yet.
func (c *consumer) take(ids [][]byte, andBefore bool) []*wire.Delivery {
	var ds []*wire.Delivery
	for _, b := range ids {
		id, err := pulsar.Decode(b)
		if err != nil {
			continue
		}
		ledger, at, open := id.Number(1, 0), id.Number(2, 0), id.Numbers[5]
		c.unsettled = slices.DeleteFunc(c.unsettled, func(e entry) bool {
			about := e.ledger == ledger && e.entry == at
			if about && e.batch >= 0 && e.batch/64 < len(open) {
				about = open[e.batch/64]&(1<<(e.batch%64)) == 0
			}
			about = about || andBefore && (e.ledger < ledger || e.ledger == ledger && e.entry < at)
			if about {
				ds = append(ds, e.d)
			}
			return about
		})
	}
	return ds
}

// FromBroker follows what the broker says.
func (t *tap) FromBroker(ctx context.Context, from io.Reader, to io.Writer) error {
	for {
		f, err := pulsar.Read(from)
		if err != nil {
			return err
		}
		ds, err := t.answered(&f)
		if err != nil {
			return err
		}
		err = wire.Meanwhile(beat, ping(to), func() error {
			for _, d := range ds {
				if err := t.watch.Delivered(ctx, d); err != nil {
					return err
				}
			}
			return nil
		})
		if err == nil {
			_, err = to.Write(f.Raw)
		}
		if err != nil {
			return err
		}
	}
}

// answered takes a command of the broker and returns what it delivers. The address
// of a topic's broker gives way to the proxy's.
func (t *tap) answered(f *pulsar.Frame) ([]*wire.Delivery, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch f.Kind {
	case pulsar.LookupResponse:
		at, err := url.Parse(f.Text(1))
		if err != nil || at.Host == "" {
			return nil, err // there is none: the lookup has failed
		}
		port, err := t.way(at.Host)
		if err != nil {
			return nil, err
		}
		b := pulsar.Body(nil).Text(1, fmt.Sprintf("pulsar://127.0.0.1:%d", port))
		for _, n := range []int{3, 4, 5, 6, 8} {
			if f.Has(n) {
				b = b.Number(n, f.Number(n, 0))
			}
		}
		if f.Has(7) {
			b = b.Text(7, f.Text(7))
		}
		f.Raw = pulsar.Append(nil, f.Kind, b, nil)
	case pulsar.Success:
		if s, ok := t.asked[f.Number(1, 0)]; ok {
			delete(t.asked, f.Number(1, 0))
			t.watch.Subscribed(s)
		}
	case pulsar.Message:
		c := t.consumer(f.Number(1, 0))
		id, err := pulsar.Decode(f.Blob(2))
		if err != nil {
			return nil, nil // nobody can read it, and it passes as it is
		}
		again := ""
		if f.Number(3, 0) > 0 {
			again = "true" // a crash does not count, so that nothing is no "false"
		}
		var ds []*wire.Delivery
		for _, e := range messages(f.Payload) {
			e.ledger, e.entry, e.d.Redelivered = id.Number(1, 0), id.Number(2, 0), again
			c.unsettled = append(c.unsettled, e)
			ds = append(ds, e.d)
		}
		return ds, nil
	}
	return nil, nil
}

// largest bounds a body that was compressed, in bytes.
const largest = 64 << 20

// messages reads the messages of a payload. What was compressed in another way than
// by zlib stays as it is.
func messages(payload []byte) []entry {
	m, body, ok := pulsar.Content(payload)
	if !ok {
		return nil
	}
	if m.Number(8, 0) == 2 {
		if r, err := zlib.NewReader(bytes.NewReader(body)); err == nil {
			if b, err := io.ReadAll(io.LimitReader(r, largest)); err == nil {
				body = b
			}
		}
	}
	if !m.Has(11) {
		return []entry{{batch: -1, d: &wire.Delivery{Body: body}}}
	}
	var es []entry
	for i := 0; len(body) > 4; i++ {
		size := int(binary.BigEndian.Uint32(body))
		if size > len(body)-4 {
			return es
		}
		single, err := pulsar.Decode(body[4 : 4+size])
		length := int(single.Number(3, 0))
		body = body[4+size:]
		if err != nil || length > len(body) {
			return es
		}
		es = append(es, entry{batch: i, d: &wire.Delivery{Body: body[:length:length]}})
		body = body[length:]
	}
	return es
}
