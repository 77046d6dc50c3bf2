package testcmd

import (
	"context"
	"errors"
	"fmt"
	"net/rpc"
	"net/rpc/jsonrpc"
	"sync"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/observe/tunnel"
)

// Host answers the calls of the mqlab in a container. A real broker runs on the host, behind the tunnel. Package rpc
// needs the exported names.
type Host struct {
	open func(product string) (brokers.Control, error)
	note func(Remark) // may be nil

	ctx     context.Context
	link    *tunnel.Link
	serving sync.WaitGroup
	mu      sync.Mutex
	lent    []brokers.Control
}

// Loan is a broker of the host.
type Loan struct {
	ID      int
	Origin  brokers.Origin
	Address string // with its password
	Ports   []string
}

// Order is an act on a loan.
type Order struct {
	ID  int
	Act brokers.Act
}

// Remark is a line for the user.
type Remark struct {
	Text      string
	OfSandbox bool
}

func (h *Host) serve(ctx context.Context, link *tunnel.Link) {
	h.ctx, h.link = ctx, link
	server := rpc.NewServer()
	_ = server.Register(h) // the methods are fit for it
	h.serving.Go(func() { server.ServeCodec(jsonrpc.NewServerCodec(link.Calls)) })
}

// Open lends a broker of a product.
func (h *Host) Open(product string, l *Loan) error {
	control, err := h.open(product)
	if err != nil {
		return err
	}
	h.mu.Lock()
	l.ID, l.Origin, h.lent = len(h.lent), control.Origin(), append(h.lent, control)
	h.mu.Unlock()
	if l.Origin.Simulated() || product == brokers.NoProduct {
		return nil
	}
	p, _ := products.Of(product) // the container is the same build
	servers, err := p.Driver.(brokers.Locator).Servers(h.ctx, l.Origin.Address)
	if err != nil {
		return fmt.Errorf("make the broker reachable from a container: %w", err)
	}
	l.Address, l.Ports = l.Origin.Address.Secret(), h.link.Offer(servers)
	return nil
}

func (h *Host) loan(id int) brokers.Control {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.lent[id]
}

// Act disturbs a loan.
func (h *Host) Act(o Order, _ *struct{}) error { return h.loan(o.ID).Act(h.ctx, o.Act) }

// Release ends a loan.
func (h *Host) Release(id int, _ *struct{}) error { return h.loan(id).Release() }

// Note prints a remark.
func (h *Host) Note(r Remark, _ *struct{}) error {
	if h.note != nil {
		h.note(r)
	}
	return nil
}

// close releases what the container has kept. The link must be closed.
func (h *Host) close() (err error) {
	h.serving.Wait()
	for _, control := range h.lent {
		err = errors.Join(err, control.Release())
	}
	return err
}

// guest makes the calls of a container.
type guest struct {
	link  *tunnel.Link
	calls *rpc.Client
}

func (g guest) call(ctx context.Context, method string, question, answer any) error {
	select {
	case done := <-g.calls.Go("Host."+method, question, answer, nil).Done:
		return done.Error
	case <-ctx.Done():
		return ctx.Err()
	}
}

// borrow returns a real broker of the host. For a simulated one, only the origin counts.
func (g guest) borrow(ctx context.Context, product string) (_ brokers.Control, err error) {
	b := &borrowed{guest: g}
	if err := g.call(ctx, "Open", product, &b.loan); err != nil {
		return nil, err
	}
	if b.loan.Address != "" {
		b.loan.Origin.Address, err = brokers.ParseAddress(b.loan.Address)
	}
	return b, errors.Join(err, g.link.Listen(b.loan.Ports))
}

// borrowed is the container's control of a loan.
type borrowed struct {
	guest guest
	loan  Loan
}

func (b *borrowed) Act(ctx context.Context, a brokers.Act) error {
	return b.guest.call(ctx, "Act", Order{b.loan.ID, a}, new(struct{}))
}

func (b *borrowed) Release() error {
	return b.guest.call(context.Background(), "Release", b.loan.ID, new(struct{})) // ends with the link
}

func (b *borrowed) Origin() brokers.Origin { return b.loan.Origin }
func (*borrowed) Died() <-chan struct{}    { return nil }
func (*borrowed) Log() []byte              { return nil }
