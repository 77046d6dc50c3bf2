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

	site site // nil until Start
}

// Start starts the servers of a program, and puts it behind their fence. The caller must call Stop, also after an error.
func (w *World) Start(ctx context.Context, p *Program) error {
	if !p.Sandbox {
		group := &servers.Group{Fence: new(launch.Fence), Login: w.Login}
		err := group.Serve(ctx, p.Test, p.Patience)
		w.enter(p, inPlace{group}, group.Fence, group.Env())
		return err
	}
	box, err := sandbox.Open(ctx, sandbox.Config{Test: p.Test, Login: w.Login, Patience: p.Patience, Note: w.Note})
	if err == nil {
		w.enter(p, inSandbox{box}, box.Fence, box.Env())
	}
	return err
}

func (w *World) enter(p *Program, s site, fence *launch.Fence, env []string) {
	w.site, p.site, p.Fence, p.Env = s, s, fence, append(p.Env, env...)
}

// SetUp runs the program's set-up with a broker. Start must have succeeded.
func (w *World) SetUp(ctx context.Context, p *Program, protocol wire.Protocol, broker *url.URL) error {
	return w.site.setUp(ctx, p, protocol, broker)
}

// Stop ends the servers and removes their data.
func (w *World) Stop() (err error) {
	if w.site != nil {
		err, w.site = w.site.close(), nil
	}
	return err
}
