package servicetest

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// brokerPool gives each run in the sandbox an empty broker. A real broker takes seconds to start, so it stays up and is
// emptied, unless a fault has disturbed it.
type brokerPool struct {
	test    *Test
	emptier brokers.Emptier // nil if each run gets a new broker
	used    atomic.Bool     // the first world has got the test's own broker

	mu   sync.Mutex
	idle []brokers.Control
}

func newBrokerPool(t *Test) *brokerPool {
	p := &brokerPool{test: t}
	if origin := t.Broker.Origin(); t.NewProtocol != nil && !origin.Simulated() && origin.Borrowed == "" {
		p.emptier, _ = t.Driver.(brokers.Emptier)
	}
	return p
}

// isSlow reports whether each run must wait for the start of a real broker.
func (p *brokerPool) isSlow() bool {
	origin := p.test.Broker.Origin()
	_, divides := p.test.Driver.(brokers.Divider)
	isQuick := origin.Simulated() || p.emptier != nil || origin.Borrowed != "" && divides
	return origin.Product != brokers.NoProduct && !isQuick
}

// start is the function of sandbox.Brokers.
func (p *brokerPool) start(ctx context.Context) (_ brokers.Control, protocol wire.Protocol, err error) {
	t := p.test
	if !p.used.Swap(true) {
		return p.lend(t.Broker), t.Protocol, nil
	}
	control := p.reuse(ctx)
	if control != nil {
		protocol = t.NewProtocol()
	} else if control, protocol, err = t.NewBroker(ctx); err != nil {
		return nil, protocol, err
	}
	protocol.Login = t.Protocol.Login
	return p.lend(control), protocol, nil
}

// reuse returns an emptied broker, or nil.
func (p *brokerPool) reuse(ctx context.Context) brokers.Control {
	control := p.takeIdle()
	if control == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timing.LongWait)
	defer cancel()
	if err := p.emptier.Empty(ctx, control.Origin().Address); err != nil {
		_ = control.Release() // a new broker takes its place
		return nil
	}
	return control
}

func (p *brokerPool) takeIdle() (control brokers.Control) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		control, p.idle = p.idle[last], p.idle[:last]
	}
	return control
}

func (p *brokerPool) lend(control brokers.Control) brokers.Control {
	if p.emptier == nil {
		return control
	}
	return &lentBroker{Control: control, pool: p}
}

// close stops the brokers. All worlds must have released theirs.
func (p *brokerPool) close() (err error) {
	for _, control := range p.idle {
		err = errors.Join(err, control.Release())
	}
	return err
}

// lentBroker returns to its pool when it is released.
type lentBroker struct {
	brokers.Control
	pool                *brokerPool
	disturbed, released atomic.Bool
}

func (b *lentBroker) Act(ctx context.Context, a brokers.Act) error {
	b.disturbed.Store(true)
	return b.Control.Act(ctx, a)
}

func (b *lentBroker) Release() error {
	if b.disturbed.Load() {
		return b.Control.Release()
	}
	if !b.released.Swap(true) {
		b.pool.mu.Lock()
		defer b.pool.mu.Unlock()
		b.pool.idle = append(b.pool.idle, b.Control)
	}
	return nil
}
