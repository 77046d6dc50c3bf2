package discover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/sources"
)

// Recording says what Record does with the messages.
type Recording struct {
	// Take gets each message that the program publishes, one at a time.
	Take func(message.Sample)
	// Enough reports whether a program that goes on may be ended. It may be nil.
	Enough func() bool
}

// Record runs the program on a broker of its own, until it ends or ctx does. wrote reports whether it has changed any data.
func (p Program) Record(ctx context.Context, d brokers.Driver, at brokers.Address, proto wire.Protocol, r Recording) (wrote bool, _ error) {
	w := &recorder{watcher: &watcher{guard: p.newGuard()}, take: r.Take}
	private := &scenario.Scenario{Test: &scenario.Test{}}
	supplier := new(sources.Topology).Supplier(private, d, func() brokers.Address { return at })
	l, err := p.open(ctx, supplier.Attach(proto), at.URL(), w)
	if err != nil {
		return false, err
	}
	defer l.Close()
	err = p.run(ctx, l, w.guard, quest{
		goal: "finished its work", finite: true,
		retry: func() bool { return false }, // a second run would write its data again
		done:  func() bool { return r.Enough != nil && r.Enough() },
		mend:  func() (bool, error) { return false, cmp.Or(w.refusal(), ctx.Err()) },
	})
	return w.guard.wrote.Load(), cmp.Or(err, l.Closed(ctx)) // a producer without confirms may end before the proxy has read its messages
}

// lastWrites is how long a producer that does not end may go on after the last message that is needed. It may commit
// only after its publish.
const lastWrites = 3 * time.Second

// Reproduce runs the producer of the program's samples in a sandbox that has a broker, and returns the new samples.
// The sandbox then has the producer's data, and an empty broker.
func (p Program) Reproduce(ctx context.Context, box *sandbox.Sandbox, d brokers.Driver) (renewed []message.Sample, _ error) {
	test, producer := *p.Test, p.Producer
	test.Command, test.Env = producer.Command, slices.Concat(producer.Env, test.Env, box.Env())
	if producer.Folder != "" {
		test.Command = slices.Concat([]string{"sh", "-c", `cd -- "$0" && exec "$@"`, producer.Folder}, test.Command)
	}
	p.Test, p.box, p.Fence = &test, box, box.Fence

	var again []message.Sample
	var completed atomic.Pointer[time.Time]
	r := Recording{
		Take: func(s message.Sample) {
			if len(again) < mostMessages {
				again = append(again, s)
			}
			if completed.Load() == nil && len(again) >= len(test.Samples) {
				if _, complete := scenario.Renew(test.Samples, again); complete {
					completed.Store(new(time.Now()))
				}
			}
		},
		Enough: func() bool { return completed.Load() != nil && time.Since(*completed.Load()) > lastWrites },
	}
	err := box.WithSpareBroker(ctx, func(at brokers.Address, proto wire.Protocol) error {
		_, err := p.Record(ctx, d, at, proto, r)
		return err
	})
	if err != nil {
		return nil, err
	}
	renewed, complete := scenario.Renew(test.Samples, again)
	if !complete {
		return nil, fmt.Errorf("it has published %d message(s), and not one for each of the %d samples", len(again), len(test.Samples))
	}
	return renewed, nil
}

// mostMessages bounds those that Reproduce keeps.
const mostMessages = 10_000

type recorder struct {
	*watcher
	taking sync.Mutex
	take   func(message.Sample)
}

func (r *recorder) Published(ctx context.Context, all []wire.Publication) error {
	r.taking.Lock()
	defer r.taking.Unlock()
	for _, p := range all {
		r.take(p.Sample())
	}
	return r.watcher.Published(ctx, all)
}

func (r *recorder) Acknowledged(ctx context.Context, _ []*wire.Delivery, sent []wire.Publication, pass func() error) error {
	return wire.Forward(ctx, r, nil, sent, pass)
}
