package discover

import (
	"cmp"
	"context"
	"net/url"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox"
)

// World holds the sandbox of a survey.
type World struct {
	// Login is USER:PASSWORD for a database that uses SCRAM. Note gets the lines about the sandbox, and may be nil.
	Login string
	Note  func(line string)

	box *sandbox.Sandbox // nil until Start
}

// Start opens the sandbox, and puts a program into it. The caller must call Stop, also after an error.
func (w *World) Start(ctx context.Context, p *Program) (err error) {
	if _, err := sandbox.MeetNeighbours(ctx, p.Test); err != nil {
		return err
	}
	if w.box, err = sandbox.Open(ctx, sandbox.Config{Test: p.Test, Login: w.Login, Patience: p.Patience, Note: w.Note}); err == nil {
		p.box, p.Fence, p.Env = w.box, w.box.Fence, append(p.Env, w.box.Env()...)
	}
	return err
}

// SetUp runs the program's set-up with a broker. Start must have succeeded.
func (w *World) SetUp(ctx context.Context, protocol wire.Protocol, broker *url.URL) error {
	if err := w.box.Connect(ctx, protocol, broker); err != nil {
		return err
	}
	return w.box.SetUp(ctx)
}

// Stop ends the servers and removes their data.
func (w *World) Stop() (err error) {
	if w.box != nil {
		err, w.box = w.box.Close(), nil
	}
	return err
}

// inSandbox calls f with a context for the readers of stores. A failure of the sandbox comes before any error of f.
func (p Program) inSandbox(ctx context.Context, f func(context.Context) error) error {
	inside, leave := p.box.Context(ctx)
	defer leave()
	err := f(inside)
	return cmp.Or(p.box.Check(ctx), err)
}
