// Package sender sends the messages of a test or a lab by running the user's command.
package sender

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

// Command runs the user's command behind a proxy of its own.
type Command struct {
	launcher *launch.Launcher
	env      []string
	loser    *loser
}

// Open opens the proxy. env holds additional variables for the command.
func Open(ctx context.Context, p wire.Protocol, broker *url.URL, env []string) (*Command, error) {
	watcher := &loser{}
	l, err := launch.Open(ctx, p, broker, watcher, env)
	if err != nil {
		return nil, err
	}
	return &Command{launcher: l, env: env, loser: watcher}, nil
}

// Confine puts the command on a clock and behind a fence. Both may be nil. Call Confine before Send.
func (c *Command) Confine(clock *tracer.Clock, fence *launch.Fence) {
	c.launcher.Clock, c.launcher.Fence = clock, fence
}

// Guessing names the servers that are surely no broker, and the function that learns of each guess; see
// launch.Launcher.Guess.
func (c *Command) Guessing(spared []string, guessed func(port uint16)) {
	c.launcher.Spare(spared...)
	c.launcher.Guessed = guessed
}

// Lead sets the way of the next commands to the tested program; see launch.Launcher.Lead. It may be nil.
func (c *Command) Lead(f func(asked uint16) (port uint16, ours bool)) { c.launcher.Lead = f }

// Contained reports whether the command for a message will find this proxy, and no other broker.
func (c *Command) Contained(f scenario.Fixture) bool {
	return c.launcher.Contains(append(slices.Clip(c.env), string(f.Body)))
}

// Send runs the command for a message. The message counts as sent if the command succeeds.
func (c *Command) Send(ctx context.Context, f scenario.Fixture, output io.Writer) error {
	if err := c.launcher.Shell(ctx, string(f.Body), output); err != nil {
		return fmt.Errorf("send with %q: %w", f.Body, err)
	}
	return nil
}

// Close ends the proxy.
func (c *Command) Close() { c.launcher.Close() }
