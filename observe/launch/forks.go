package launch

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/mqlab/mqlab/observe/tracer"
)

// Forks lets the launchers of all sandboxes start a program as a fork; see tracer.Images. Its forks all get the same
// arguments and variables, which name the broker's usual port and a single CA file.
type Forks struct {
	*tracer.Images
	trust   trust
	started atomic.Int64
}

// Started counts the forks so far.
func (f *Forks) Started() int { return int(f.started.Load()) }

// Close must be called when all forks have ended.
func (f *Forks) Close() {
	f.Images.Close()
	f.trust.close()
}

// Fork asks for a start as a fork. The zero value is a real start.
type Fork struct {
	From *Forks
	Age  tracer.Age
	// Declined gets the reason if the start has to be real after all. It may end the context instead.
	Declined func(why error)
}

type forkKey struct{}

// WithFork returns a context that tells a run how its first instance may start.
func WithFork(ctx context.Context, f Fork) context.Context {
	return context.WithValue(ctx, forkKey{}, f)
}

// ForkOf returns the value of WithFork.
func ForkOf(ctx context.Context) Fork {
	f, _ := ctx.Value(forkKey{}).(Fork)
	return f
}

// invocation returns the command and the environment of a start.
func (l *Launcher) invocation(o Options) (command, env []string, err error) {
	port, environment, files := l.Port(), l.Environment, &l.trust
	if forks := o.Fork.From; forks != nil {
		port, files = l.protocol.Port, &forks.trust
		if environment, err = l.protocol.TracedEnvironment(port, l.variables); err != nil {
			return nil, nil, err
		}
	}
	return l.trusting(files, replaced(o.Command, l.protocol.Whereabouts(port)), unique(slices.Concat(environment.Variables, o.Env)))
}

// start falls back to a real start.
func (f Fork) start(ctx context.Context, t tracer.Options) (*tracer.Process, error) {
	if f.From == nil {
		return tracer.Start(t)
	}
	p, err := f.From.Start(ctx, t, f.Age)
	if err == nil {
		f.From.started.Add(1)
		return p, nil
	}
	if ctx.Err() == nil {
		f.Declined(err)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return tracer.Start(t)
}
