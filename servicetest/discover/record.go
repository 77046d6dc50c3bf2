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

// Produce runs the producer of the program's samples until it ends, and returns what it has published. The sandbox then has
// the producer's data, if it has written any, and an empty broker.
func (p Program) Produce(ctx context.Context, d brokers.Driver) (published []message.Sample, wrote bool, err error) {
	wrote, err = p.runProducer(ctx, d, Recording{Take: func(s message.Sample) {
		if len(published) < mostMessages {
			published = append(published, s)
		}
	}})
	return scenario.Number(published), wrote, err
}

// Inside returns the program in a sandbox.
func (p Program) Inside(box *sandbox.Sandbox) Program {
	p.Test = new(*p.Test)
	p.Env, p.box, p.Fence = slices.Concat(p.Env, box.Env()), box, box.Fence
	return p
}

func (p Program) runProducer(ctx context.Context, d brokers.Driver, r Recording) (wrote bool, err error) {
	test, producer := *p.Test, p.Producer
	test.Command, test.Env = producer.Command, slices.Concat(producer.Env, test.Env)
	if producer.Folder != "" {
		test.Command = slices.Concat([]string{"sh", "-c", `cd -- "$0" && exec "$@"`, producer.Folder}, test.Command)
	}
	p.Test = &test
	err = p.box.WithSpareBroker(ctx, func(at brokers.Address, proto wire.Protocol) (err error) {
		wrote, err = p.Record(ctx, d, at, proto, r)
		return err
	})
	return wrote, err
}

// Reproduce is Produce for samples that are known. It returns their counterparts, and needs no more than those.
func (p Program) Reproduce(ctx context.Context, d brokers.Driver, samples []message.Sample) (renewed []message.Sample, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("run the producer of the samples: %w; to use the samples as they are, delete the key producer, and write their data with --setup", err)
		}
	}()
	var again []message.Sample
	var completed atomic.Pointer[time.Time]
	r := Recording{
		Take: func(s message.Sample) {
			if len(again) < mostMessages {
				again = append(again, s)
			}
			if completed.Load() == nil && len(again) >= len(samples) && scenario.Suffices(samples, again) {
				completed.Store(new(time.Now()))
			}
		},
		Enough: func() bool { return completed.Load() != nil && time.Since(*completed.Load()) > lastWrites },
	}
	if _, err := p.runProducer(ctx, d, r); err != nil {
		return nil, err
	}
	renewed, complete := scenario.Renew(samples, again)
	if !complete {
		return nil, fmt.Errorf("it has published %d message(s), and not one for each of the %d samples", len(again), len(samples))
	}
	return renewed, nil
}

// mostMessages bounds those that are kept of a producer.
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
