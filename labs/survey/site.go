package survey

import (
	"cmp"
	"context"
	"net/url"

	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs/internal/protect/harm"
	"github.com/mqlab/mqlab/labs/internal/sandbox"
	"github.com/mqlab/mqlab/labs/servers"
)

// site is where a surveyed program runs: in place, or in a sandbox.
type site interface {
	setUp(ctx context.Context, p *Program, protocol wire.Protocol, broker *url.URL) error
	// clock returns nil for real time.
	clock() *tracer.Clock
	// run calls f with a context for the readers of stores. A failure of the site comes before any error of f.
	run(ctx context.Context, f func(context.Context) error) error
	// locate adds to a change whether it stays private.
	locate(c harm.Change) harm.Change
	close() error
}

// where returns the program's site. A program without a World runs in place.
func (p Program) where() site { return cmp.Or[site](p.site, inPlace{}) }

type inPlace struct{ group *servers.Group }

func (s inPlace) setUp(ctx context.Context, p *Program, protocol wire.Protocol, broker *url.URL) error {
	return s.group.SetUp(ctx, p.Test, p.Patience, protocol, broker)
}

func (inPlace) clock() *tracer.Clock                                         { return nil }
func (inPlace) run(ctx context.Context, f func(context.Context) error) error { return f(ctx) }
func (inPlace) locate(c harm.Change) harm.Change                             { return c }

func (s inPlace) close() error {
	s.group.Stop()
	return nil
}

type inSandbox struct{ box *sandbox.Sandbox }

func (s inSandbox) setUp(ctx context.Context, _ *Program, protocol wire.Protocol, broker *url.URL) error {
	if err := s.box.Connect(ctx, protocol, broker); err != nil {
		return err
	}
	return s.box.SetUp(ctx)
}

func (s inSandbox) run(ctx context.Context, f func(context.Context) error) error {
	inside, leave := s.box.Context(ctx)
	defer leave()
	err := f(inside)
	return cmp.Or(s.box.Check(ctx), err)
}

func (s inSandbox) clock() *tracer.Clock             { return s.box.Clock() }
func (s inSandbox) locate(c harm.Change) harm.Change { return c.In(s.box) }
func (s inSandbox) close() error                     { return s.box.Close() }
