package sender

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/scenario"
)

// SendReusing is Send, but does without the command if its earlier runs for the message show all that it would do.
func (c *Command) SendReusing(ctx context.Context, f scenario.Fixture, output io.Writer, m *Replays) error {
	line, fence := string(f.Body), c.launcher.Fence
	run := func(ctx context.Context, adjust func(*tracer.Options)) ([]string, error) {
		p, err := c.launcher.ShellWith(ctx, line, launch.Options{Output: output, Adjust: adjust})
		if err != nil {
			return nil, err
		}
		return p.Mapped(), nil
	}
	command := Replayable{Line: line, Run: run, Way: fence.Way, Files: fence.View(), Provided: c.launcher.Provides, Now: c.now}
	if err := m.Send(ctx, command); err != nil {
		return fmt.Errorf("send with %q: %w", line, err)
	}
	return nil
}

// now returns the time on the command's clock.
func (c *Command) now() time.Time {
	if c.launcher.Clock == nil {
		return time.Now()
	}
	return time.Now().Add(c.launcher.Clock.Ahead())
}
