package sandbox

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/scenario"
)

// SetUp runs the set-up of a test.
func (g *serverGroup) SetUp(ctx context.Context, test *scenario.Test, patience time.Duration) error {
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
func (g *serverGroup) run(ctx context.Context, t tracer.Options) (refusal, err error) {
	if g.Clock.Err() == nil {
		t.Clock = g.Clock
	}
	done := g.Fence.Guide(context.WithoutCancel(ctx), &t)
	c, err := launch.SpawnTraced(t.Command[0], t, done)
	if err != nil {
		return nil, err
	}
	g.cleanups = append(g.cleanups, c.Stop)
	select {
	case <-c.Done:
	case <-ctx.Done():
		return nil, fmt.Errorf("the command has not ended; raise --timeout: %w", ctx.Err())
	}
	return c.Helper.Refused(), failureWithOutput(c)
}

// failureWithOutput adds the output, because the user cannot run the command again to see it.
func failureWithOutput(c *launch.Child) error {
	const lines = 30
	err, output := c.Failure(), c.Lines(lines)
	if err == nil || !strings.Contains(output, "\n") {
		return err
	}
	return fmt.Errorf("%w; its last lines:\n%s", err, output)
}
