package survey

import (
	"cmp"
	"context"
	"sync"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/topology"
)

// Record runs the program on a broker of its own, until it ends or ctx does. take gets each message that it publishes,
// one at a time.
func (p Program) Record(ctx context.Context, d brokers.Driver, at brokers.Address, proto wire.Protocol, take func(message.Sample)) error {
	w := &recorder{watcher: &watcher{guard: p.newGuard()}, take: take}
	private := &labs.Scenario{Test: &labs.Test{}}
	supplier := new(topology.Memory).Supplier(private, d, func() brokers.Address { return at })
	l, err := p.open(ctx, supplier.Attach(proto), at.URL(), w)
	if err != nil {
		return err
	}
	defer l.Close()
	err = p.run(ctx, l, w.guard, quest{
		goal: "finished its work", finite: true,
		retry: func() bool { return false }, // a second run would change the user's data again
		done:  func() bool { return false },
		mend:  func() (bool, error) { return false, cmp.Or(w.refusal(), ctx.Err()) },
	})
	return cmp.Or(err, l.Closed(ctx)) // a producer without confirms may end before the proxy has read its messages
}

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
