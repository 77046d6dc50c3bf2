package servers

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/child"
)

// SetUp leads the set-up and the seeds of a test to a broker, and runs the set-up. The group must have a fence.
func (g *Group) SetUp(ctx context.Context, test *labs.Test, patience time.Duration, p wire.Protocol, broker *url.URL) error {
	l, err := launch.Open(ctx, p, broker, wire.Unwatched{}, nil)
	if err != nil {
		return fmt.Errorf("open the proxy for --setup: %w", err)
	}
	g.Fence.Broker = l
	release := func() {
		g.Fence.Broker = nil
		l.Close()
	}
	if l.Untraced != nil { // the program's proxy needs the same port
		defer release()
	} else {
		g.cleanups = append(g.cleanups, release)
	}
	return g.setUp(ctx, test, patience)
}

func (g *Group) setUp(ctx context.Context, test *labs.Test, patience time.Duration) error {
	if test.Setup == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	t := tracer.Options{Command: []string{requireAddresses(test.Setup)}, Env: slices.Concat(test.Env, g.env)}
	if err := g.Fence.Escort(t, func(t tracer.Options) (error, error) { return g.run(ctx, t) }); err != nil {
		return fmt.Errorf("--setup: %w", err)
	}
	return nil
}

var (
	addressVariable = lazy.Regexp(`([\s=]"?)\$(?:(\w*(?:URL|URI|DSN))\b|\{(\w*(?:URL|URI|DSN))\})`)
	testsVariables  = lazy.Regexp(`(\[|\btest) +(-[nz] +)?"?\$`)
)

// requireAddresses makes the shell stop at an unset variable such as $DATABASE_URL, unless the command checks its
// variables itself. A client takes an empty address for its default database, and would silently migrate that.
func requireAddresses(command string) string {
	if testsVariables().MatchString(command) {
		return command
	}
	return addressVariable().ReplaceAllString(command, `${1}$${${2}${3}?is not set, so export it or pass it with --env}`)
}

// run runs a command line to its end. Processes that the command leaves behind run until Stop.
func (g *Group) run(ctx context.Context, t tracer.Options) (refusal, err error) {
	if g.site().hasServers() && g.Clock != nil && g.Clock.Err() == nil {
		t.Clock = g.Clock
	}
	var c *child.Child
	if traced := t.Route != nil || t.Clock != nil || g.Fence.Leads(); traced {
		done := g.Fence.Guide(context.WithoutCancel(ctx), &t)
		c, err = child.SpawnTraced(t.Command[0], t, done)
	} else {
		c, err = child.Spawn(t.Command[0], t.Env)
	}
	if err != nil {
		return nil, err
	}
	g.cleanups = append(g.cleanups, c.Stop)
	select {
	case <-c.Done:
	case <-ctx.Done():
		return nil, fmt.Errorf("the command has not ended; raise --timeout: %w", ctx.Err())
	}
	if c.Helper != nil {
		refusal = c.Helper.Refused()
	}
	return refusal, g.site().failureOf(c)
}
