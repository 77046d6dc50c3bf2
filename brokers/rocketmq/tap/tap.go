// Package tap follows RocketMQ's remoting protocol for the proxy.
package tap

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/observe/wire"
)

// pop is the code of the request that replaces a pull in pop mode.
const pop = 200050

// tap follows one connection.
type tap struct {
	*program
	watch     wire.Watcher
	broker    *url.URL
	way       wire.Through
	announced map[reading]bool   // the reported subscriptions
	tags      map[reading]string // of the latest heartbeat
	withheld  atomic.Int64       // how often the watcher has withheld messages

	asking sync.Mutex
	asked  map[int32]request // by number
}

// request is a followed request that has no response yet.
type request struct {
	code      int
	sent      []wire.Publication
	half      string // the ID of a transactional message
	fault     error  // wire.ErrRefuse or wire.ErrLoseConfirm
	topic     string // of a route
	pull      *wire.Position
	withheld  int64 // the count of the tap when the pull went out
	shortened bool  // the broker responds at once, and the tap waits instead
}

func (t *tap) await(f *remoting.Frame, r request) {
	t.asking.Lock()
	defer t.asking.Unlock()
	r.code = f.Code
	t.asked[f.Opaque] = r
}

func (t *tap) answered(f *remoting.Frame) (r request, followed bool) {
	if f.Flag&remoting.Answer == 0 {
		return r, false
	}
	t.asking.Lock()
	defer t.asking.Unlock()
	r, followed = t.asked[f.Opaque]
	delete(t.asked, f.Opaque)
	return r, followed
}

// FromProgram follows the requests.
func (t *tap) FromProgram(ctx context.Context, from io.Reader, to io.Writer) error {
	for r := bufio.NewReader(from); ; {
		f, err := next(r)
		if err != nil {
			return err
		}
		if f.Flag&remoting.Answer != 0 {
			_, err = to.Write(f.Raw)
		} else {
			err = t.forward(ctx, f, to)
		}
		if err != nil {
			return err
		}
	}
}

// forward sends a request to the broker when the watcher allows it.
func (t *tap) forward(ctx context.Context, f *remoting.Frame, to io.Writer) (err error) {
	var acked []*wire.Delivery
	switch f.Code {
	case pop:
		err = errPop
	case remoting.Route, remoting.ClusterInfo, remoting.ConsumerList:
		if topic := f.Fields["topic"]; isUsersTopic(topic) {
			wire.Mention(ctx, wire.Needs, wire.Topic, topic)
		}
		t.await(f, request{topic: f.Fields["topic"]})
	case remoting.Unregister, remoting.LockQueues, remoting.UnlockQueues:
		err = t.rename(ctx, f)
	case remoting.PullMessage, remoting.LitePull:
		acked, err = t.pulling(ctx, f)
	case remoting.UpdateOffset:
		acked = t.offsets.Of(ctx).Below(position(f, "commitOffset"))
	case remoting.Heartbeat:
		err = t.rename(ctx, f)
		t.beats(ctx, f)
	}
	if err == nil && t.broker.User != nil {
		f.Raw, err = signed(f, t.broker)
	}
	if err != nil {
		return err
	}
	return t.pass(ctx, f, acked, to)
}

// pass reports the acks and the messages of a request, and then sends the request.
func (t *tap) pass(ctx context.Context, f *remoting.Frame, acked []*wire.Delivery, to io.Writer) error {
	r := t.sentBy(f)
	pass := func() error {
		if sends := r.sent != nil || r.half != ""; sends && f.Flag&remoting.OneWay == 0 {
			t.await(f, r)
		}
		if errors.Is(r.fault, wire.ErrRefuse) {
			return t.standIn(f, to)
		}
		if _, err := to.Write(f.Raw); err != nil {
			return err
		}
		t.offsets.Of(ctx).Commit(acked)
		t.apply(ctx, f)
		return nil
	}
	err := wire.Forward(ctx, t.watch, acked, r.sent, pass)
	if errors.Is(err, wire.ErrRefuse) || errors.Is(err, wire.ErrLoseConfirm) {
		r.fault = err
		return pass()
	}
	return err
}

// FromBroker follows the responses.
func (t *tap) FromBroker(ctx context.Context, from io.Reader, to io.Writer) error {
	var delayed sync.WaitGroup
	defer delayed.Wait()
	for {
		f, err := remoting.Read(from)
		if err != nil {
			return err
		}
		wire.Unserved(t.watch, f.Remark)
		switch r, followed := t.answered(f); {
		case r.sent != nil, r.half != "":
			err = t.stored(r, f)
		case r.shortened && f.Code == remoting.PullNotFound:
			delayed.Go(func() {
				time.Sleep(shortPoll)
				to.Write(f.Raw) //nolint:errcheck // FromProgram notices the end
			})
			continue
		case r.code == remoting.Route && f.Code != remoting.Success:
			if isUsersTopic(r.topic) {
				wire.Lacks(t.watch, r.topic)
			}
		case !followed, f.Code != remoting.Success, ctx.Err() != nil:
		case r.pull != nil:
			err = t.deliver(ctx, r, f)
		case r.code == remoting.ConsumerList:
			err = t.restore(ctx, f)
		default:
			t.countQueues(r.topic, f.Body)
			err = t.redirect(f)
		}
		if err == nil {
			_, err = to.Write(f.Raw)
		}
		if err != nil {
			return err
		}
	}
}

// isUsersTopic is false for the topics for which the clients ask by themselves.
func isUsersTopic(name string) bool {
	return name != "" && name != "TBW102" && !strings.HasPrefix(name, "%")
}

// address matches a broker in a route. The name server uses numbers as keys, so a route is not valid JSON.
var address = regexp.MustCompile(`"[\w.-]+:\d+"`)

// redirect replaces the brokers' addresses with the proxy's addresses.
func (t *tap) redirect(f *remoting.Frame) (err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f.Body = address.ReplaceAllFunc(f.Body, func(quoted []byte) []byte {
		broker := strings.Trim(string(quoted), `"`)
		port, failed := t.way(broker)
		t.brokers[broker], err = true, errors.Join(err, failed)
		return fmt.Appendf(nil, `"127.0.0.1:%d"`, port)
	})
	if err == nil {
		f.Raw, err = f.Append(nil)
	}
	return err
}
