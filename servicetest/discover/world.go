package discover

import (
	"cmp"
	"context"
	"errors"
	"net/url"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox"
)

// World holds the sandbox in which a program is started. The caller must call Stop, also after an error.
type World struct {
	// Login is USER:PASSWORD for a database that uses SCRAM. Seed is that of the test.
	Login, Seed string
	Note        func(line string) // gets the lines about the sandbox
	Reusable    bool              // a test will take the sandbox

	box     *sandbox.Sandbox // nil until Start
	isSetUp bool
}

// Start opens the sandbox, and puts a program into it.
func (w *World) Start(ctx context.Context, p *Program) (err error) {
	if _, err := sandbox.MeetNeighbours(ctx, p.Test); err != nil {
		return err
	}
	c := sandbox.Config{Test: p.Test, Seed: w.Seed, Login: w.Login, Patience: p.Patience, Note: w.Note}
	if w.box, err = sandbox.Open(ctx, c); err != nil {
		return err
	}
	*p = p.Inside(w.box)
	return nil
}

// Connect leads the set-up to the protocol of no product, which notes the broker that it looks for.
func (w *World) Connect(ctx context.Context, none wire.Protocol) error {
	return w.box.Connect(ctx, none, &url.URL{})
}

// SetUp runs the program's set-up, unless that has succeeded before.
func (w *World) SetUp(ctx context.Context) error {
	if w.isSetUp {
		return nil
	}
	if err := w.box.SetUp(ctx); err != nil {
		return err
	}
	w.isSetUp = true
	if w.Reusable {
		return w.box.Mark(ctx)
	}
	return nil
}

// WithBroker calls use with a broker for which the set-up has run. start returns an empty private broker.
func (w *World) WithBroker(
	ctx context.Context, d brokers.Driver, start func(context.Context) (brokers.Control, wire.Protocol, error), use func(brokers.Address, wire.Protocol) error,
) (err error) {
	defer func() { err = errors.Join(err, w.box.ReleaseBroker()) }()
	if err := w.box.StartBroker(ctx, &sandbox.Brokers{Driver: d, Start: start}); err != nil {
		return err
	}
	if err := w.SetUp(ctx); err != nil {
		return err
	}
	control, protocol := w.box.Broker()
	return use(control.Origin().Address, protocol)
}

// Take hands the sandbox over, or returns nil. w may be nil.
func (w *World) Take() (box *sandbox.Sandbox) {
	if w != nil {
		box, w.box, w.isSetUp = w.box, nil, false
	}
	return box
}

// Stop ends the servers and removes their data. w may be nil.
func (w *World) Stop() error {
	if box := w.Take(); box != nil {
		return box.Close()
	}
	return nil
}

// inSandbox calls f with a context for the readers of stores. A failure of the sandbox comes before any error of f.
func (p Program) inSandbox(ctx context.Context, f func(context.Context) error) error {
	inside, leave := p.box.Context(ctx)
	defer leave()
	err := f(inside)
	return cmp.Or(p.box.Check(ctx), err)
}
