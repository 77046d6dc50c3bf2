// Package tap is what a proxy in front of RocketMQ must know of its remoting
// protocol.
package tap

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mqlab/brokers/wire/remoting"
	"mqlab/gate/wire"
)

// Protocol is RocketMQ's. The proxy stands before the name server, and before each
// broker that it names.
func Protocol() wire.Protocol {
	p := &program{queues: map[queue][]entry{}, asked: map[string]bool{}}
	return wire.Protocol{Port: 9876, Schemes: []string{"rocketmq"}, Bare: true, Names: []string{"ROCKETMQ", "NAMESRV", "NAMESERVER"}, Expects: true,
		Tap: func(w wire.Watcher, _ *url.URL, way wire.Through) wire.Tap {
			return &tap{program: p, watch: w, way: way, pulls: map[int32]queue{}, routes: map[int32]bool{}}
		}}
}

// lite is the pull of a consumer that has no group's queues assigned.
const lite = 361

// queue is a place of a topic for a group.
type queue struct{ group, topic, id string }

type entry struct {
	offset int64
	d      *wire.Delivery
}

// commit is a group's new position: everything below it is done.
type commit struct {
	queue
	to int64
}

// program is what is known over all its connections.
type program struct {
	mu     sync.Mutex
	queues map[queue][]entry // what was delivered and not acknowledged
	asked  map[string]bool   // topics that it has pulled from
}

// tap follows one connection.
type tap struct {
	*program
	watch wire.Watcher
	way   wire.Through

	asking sync.Mutex
	pulls  map[int32]queue // those without an answer, by their number
	routes map[int32]bool  // likewise
}

// FromProgram follows what the program asks for.
func (t *tap) FromProgram(ctx context.Context, from io.Reader, to io.Writer) error {
	for {
		f, err := remoting.Read(from)
		if err != nil {
			return unreadable(err)
		}
		done := t.said(f)
		pass := func() error {
			_, err := to.Write(f.Raw)
			if err == nil { // or the program says it again
				t.settle(done)
			}
			return err
		}
		if ds := t.below(done); len(ds) == 0 {
			err = pass()
		} else {
			err = t.watch.Acknowledged(ctx, ds, pass)
		}
		if err != nil {
			return err
		}
	}
}

// unreadable is an error of the protocol, if it is one.
func unreadable(err error) error {
	if strings.Contains(err.Error(), "frame") || strings.Contains(err.Error(), "serialization") {
		return &wire.Error{Why: fmt.Sprintf("the program cannot be followed (%v): let it connect without TLS, with rocketmq.serialize.type=JSON", err)}
	}
	return err
}

// said takes a request and returns the position in it, if there is one.
func (t *tap) said(f *remoting.Frame) (done commit) {
	if f.Flag&remoting.Answer != 0 {
		return done
	}
	q := queue{f.Fields["consumerGroup"], f.Fields["topic"], f.Fields["queueId"]}
	switch f.Code {
	case remoting.Route, remoting.ClusterInfo:
		t.asking.Lock()
		t.routes[f.Opaque] = true
		t.asking.Unlock()
	case remoting.PullMessage, lite:
		t.asking.Lock()
		t.pulls[f.Opaque] = q
		t.asking.Unlock()
		t.mu.Lock()
		known := t.asked[q.topic]
		t.asked[q.topic] = true
		t.mu.Unlock()
		if !known {
			t.watch.Subscribed(wire.Subscription{To: q.topic, By: q.group})
		}
		if f.Number("sysFlag")&1 != 0 { // it carries an offset
			return commit{q, f.Number("commitOffset")}
		}
	case remoting.UpdateOffset:
		return commit{q, f.Number("commitOffset")}
	case remoting.SendMessage, remoting.SendShort:
		t.watch.Published(wire.Publication{Body: f.Body}) //nolint:errcheck // this tap cannot hold a message back
	}
	return done
}

// brings lists what an answer brings. What is pulled again takes the place of what was
// pulled before.
func (p *program) brings(q queue, ms []remoting.Message) (ds []*wire.Delivery) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, m := range ms {
		if i == 0 {
			p.queues[q] = slices.DeleteFunc(p.queues[q], func(e entry) bool { return e.offset >= m.Offset })
		}
		d := &wire.Delivery{Body: m.Body, ID: m.Properties["UNIQ_KEY"]}
		if m.Reconsumed > 0 {
			d.Redelivered = "true" // a crash does not count, so that nothing is no "false"
		}
		ds = append(ds, d)
		p.queues[q] = append(p.queues[q], entry{m.Offset, d})
	}
	return ds
}

// below lists what a position acknowledges.
func (p *program) below(done commit) (ds []*wire.Delivery) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range p.queues[done.queue] {
		if e.offset < done.to {
			ds = append(ds, e.d)
		}
	}
	return ds
}

// settle forgets it.
func (p *program) settle(done commit) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queues[done.queue] = slices.DeleteFunc(p.queues[done.queue], func(e entry) bool { return e.offset < done.to })
}

// FromBroker follows the answers.
func (t *tap) FromBroker(ctx context.Context, from io.Reader, to io.Writer) error {
	for {
		f, err := remoting.Read(from)
		if err != nil {
			return err
		}
		if f.Flag&remoting.Answer != 0 {
			if err := t.answered(ctx, f); err != nil {
				return err
			}
		}
		if _, err := to.Write(f.Raw); err != nil {
			return err
		}
	}
}

func (t *tap) answered(ctx context.Context, f *remoting.Frame) error {
	t.asking.Lock()
	q, pulled := t.pulls[f.Opaque]
	routed := t.routes[f.Opaque]
	delete(t.pulls, f.Opaque)
	delete(t.routes, f.Opaque)
	t.asking.Unlock()
	switch {
	case f.Code != remoting.Success:
	case routed:
		return t.lead(f)
	case pulled:
		ms, err := remoting.Messages(f.Body)
		if err != nil {
			return &wire.Error{Why: fmt.Sprintf("a pull's answer cannot be read: %v", err)}
		}
		for _, d := range t.brings(q, ms) {
			if err := t.watch.Delivered(ctx, d); err != nil {
				return err
			}
		}
	}
	return nil
}

// address is a broker's in a route. The name server writes objects in which numbers
// are names, which no JSON decoder takes.
var address = regexp.MustCompile(`"(\d+\.\d+\.\d+\.\d+:\d+)"`)

// lead turns the brokers' addresses into those that lead there through the proxy.
func (t *tap) lead(f *remoting.Frame) (err error) {
	f.Body = address.ReplaceAllFunc(f.Body, func(quoted []byte) []byte {
		port, failed := t.way(string(quoted[1 : len(quoted)-1]))
		if failed != nil {
			err = failed
		}
		return fmt.Appendf(nil, `"127.0.0.1:%d"`, port)
	})
	if err == nil {
		f.Raw, err = f.Append(nil)
	}
	return err
}
