package survey

import (
	"context"
	"net/url"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs/internal/sandbox"
	"github.com/mqlab/mqlab/labs/servers"
)

// World holds the servers of a survey, or its sandbox.
type World struct {
	// Login is USER:PASSWORD for a database that uses SCRAM. Note gets the lines about the sandbox, and may be nil.
	Login string
	Note  func(line string)

	group   servers.Group
	sandbox *sandbox.Sandbox
}

// Start starts the servers of a program, and puts it behind their fence. The caller must call Stop, also after an error.
func (w *World) Start(ctx context.Context, p *Program) (err error) {
	if !p.Sandbox {
		w.group = servers.Group{Fence: new(launch.Fence), Login: w.Login}
		err = w.group.Serve(ctx, p.Test, p.Patience)
		p.Fence, p.Env = w.group.Fence, append(p.Env, w.group.Env()...)
		return err
	}
	if w.sandbox, err = sandbox.Open(ctx, sandbox.Config{Test: p.Test, Login: w.Login, Patience: p.Patience, Note: w.Note}); err == nil {
		p.Fence, p.Env, p.sandbox = w.sandbox.Fence, append(p.Env, w.sandbox.Env()...), w.sandbox
	}
	return err
}

// SetUp runs the program's set-up with a broker.
func (w *World) SetUp(ctx context.Context, p *Program, protocol wire.Protocol, broker *url.URL) error {
	if w.sandbox == nil {
		return w.group.SetUp(ctx, p.Test, p.Patience, protocol, broker)
	}
	if err := w.sandbox.Connect(ctx, protocol, broker); err != nil {
		return err
	}
	return w.sandbox.SetUp(ctx)
}

// Stop ends the servers and removes their data.
func (w *World) Stop() (err error) {
	if w.group.Stop(); w.sandbox != nil {
		err, w.sandbox = w.sandbox.Close(), nil
	}
	return err
}
