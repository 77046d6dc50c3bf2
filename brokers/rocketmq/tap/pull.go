package tap

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/observe/wire"
)

// The bits of a pull's sysFlag.
const (
	commits  = 1
	suspends = 2
)

// shortPoll is how long an empty pull takes while the program has uncommitted messages.
const shortPoll = 100 * time.Millisecond

// position returns the queue of a request with the offset in a field.
func position(f *remoting.Frame, field string) wire.Position {
	return wire.Position{Partition: wire.Partition{Topic: f.Fields["topic"], Name: f.Fields["consumerGroup"] + "/" + f.Fields["queueId"]}, Offset: f.Number(field)}
}

// pulling notes a pull and returns the deliveries that its offset commits.
//
// A push consumer commits with its next pull, or by a timer that first fires after 10 s. On a
// busy topic the next pull follows at once, so the tap shortens the long poll for a wire.Pacer.
func (t *tap) pulling(ctx context.Context, f *remoting.Frame) (acked []*wire.Delivery, err error) {
	from, flags := position(f, "queueOffset"), f.Number("sysFlag")
	reader := t.offsets.Of(ctx)
	reader.Ask(from)
	announced := t.announce(ctx, f)
	if flags&commits != 0 {
		acked = reader.Below(position(f, "commitOffset"))
	}
	_, paced := t.watch.(wire.Pacer)
	mayShorten := paced && f.Code == remoting.PullMessage && f.Fields["Signature"] == ""
	due := !announced || mayShorten && len(reader.Below(from)) > len(acked)
	r := request{pull: &from, withheld: t.withheld.Load(), shortened: mayShorten && due}
	if r.shortened {
		f.Fields["sysFlag"] = strconv.FormatInt(flags&^suspends, 10)
		f.Raw, err = f.Append(nil)
	}
	t.await(f, r)
	return acked, err
}

// deliver tells the watcher about the messages of a response, or removes the messages.
func (t *tap) deliver(ctx context.Context, r request, f *remoting.Frame) error {
	from := *r.pull
	ms, err := remoting.Messages(f.Body)
	if err != nil {
		return &wire.Error{Why: fmt.Sprintf("a pull's answer cannot be read: %v", err)}
	}
	if f.Fields != nil && t.withholds(r) {
		f.Code, f.Body, f.Fields["nextBeginOffset"] = remoting.PullNotFound, nil, strconv.FormatInt(from.Offset, 10)
		f.Raw, err = f.Append(nil)
		return err
	}
	var ds []*wire.Delivery
	t.mu.Lock()
	for _, m := range ms {
		d := &wire.Delivery{Body: m.Body, ID: m.Properties[uniqueKey], Labels: labels(m), From: topicOf(m), At: wire.Position{Partition: from.Partition, Offset: m.Offset}}
		if m.Reconsumed > 0 {
			d.Redelivered = "true" // never "false", because the broker does not count a crash
		}
		ds, t.pulled[m.Place] = append(ds, d), m
	}
	t.mu.Unlock()
	return t.offsets.Deliver(ctx, t.watch, ds, wire.Position{Partition: from.Partition, Offset: f.Number("nextBeginOffset")})
}

// withholds reports whether a pull must come back empty. Each queue has its own pull. A pull that
// was on its way while the watcher withheld another pull may lack the last messages, too.
func (t *tap) withholds(r request) bool {
	if wire.Withhold(t.watch) {
		t.withheld.Add(1)
		return true
	}
	return r.withheld < t.withheld.Load()
}
