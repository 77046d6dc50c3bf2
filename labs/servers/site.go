package servers

import (
	"context"
	"fmt"
	"strings"

	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/labs/internal/child"
)

// site is where the commands of a group run: in place, or in a sandbox. It holds all that differs between the two.
type site interface {
	// inEmptyFolder returns a command that runs another in a folder of its own.
	inEmptyFolder(name, command string) (string, error)
	// confine prepares the tracer for a server, and returns its command. Call done after the server has ended.
	confine(ctx context.Context, command string, t *tracer.Options) (_ string, done func())
	// withoutTracer takes the reason why a server cannot be traced, and returns nil if it may run all the same.
	withoutTracer(s *server, obstacle error) error
	// hasServers reports whether the set-up can reach a server on the group's clock.
	hasServers() bool
	// failureOf returns the error of a set-up that has ended, or nil.
	failureOf(*child.Child) error
}

func (g *Group) site() site {
	if g.Fence != nil && g.Fence.Sandbox != nil {
		return inSandbox{g}
	}
	return inPlace{g}
}

type inPlace struct{ group *Group }

func (p inPlace) inEmptyFolder(name, command string) (string, error) {
	dir, remove, err := tempdir.New()
	if err != nil {
		return "", fmt.Errorf("create a folder for %s: %w", name, err)
	}
	p.group.cleanups = append(p.group.cleanups, func() { _ = remove() }) // the data is disposable
	return "cd " + child.Quote(dir) + " && " + command, nil
}

func (inPlace) confine(_ context.Context, command string, _ *tracer.Options) (string, func()) {
	return command, func() {}
}

func (p inPlace) withoutTracer(s *server, obstacle error) error {
	p.group.Clock.Spoil(fmt.Errorf("the server for port %d runs in real time: %w", s.port, obstacle))
	return nil
}

func (p inPlace) hasServers() bool             { return len(p.group.servers)+len(p.group.databases) > 0 }
func (inPlace) failureOf(c *child.Child) error { return c.Failure() }

type inSandbox struct{ group *Group }

// inEmptyFolder takes a folder that is among the sandbox's files, and the same after a restore.
func (inSandbox) inEmptyFolder(name, command string) (string, error) {
	return fmt.Sprintf(`dir="${TMPDIR:-/tmp}/mqlab-server-%s" && mkdir -p "$dir" && cd "$dir" && %s`, name, command), nil
}

func (s inSandbox) confine(ctx context.Context, command string, t *tracer.Options) (string, func()) {
	t.Command = []string{command}
	done := s.group.Fence.Guide(context.WithoutCancel(ctx), t)
	return t.Command[0], done
}

func (inSandbox) withoutTracer(_ *server, obstacle error) error {
	return fmt.Errorf("it would run outside the sandbox: %w", obstacle)
}

// hasServers is true, because a database starts as soon as a client asks for it.
func (inSandbox) hasServers() bool { return true }

// failureOf adds the output, because the user cannot run the command again to see it.
func (inSandbox) failureOf(c *child.Child) error {
	const lines = 30
	err, output := c.Failure(), c.Lines(lines)
	if err == nil || !strings.Contains(output, "\n") {
		return err
	}
	return fmt.Errorf("%w; its last lines:\n%s", err, output)
}
