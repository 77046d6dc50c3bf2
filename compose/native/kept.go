package native

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	gops "github.com/shirou/gopsutil/v4/process"

	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/internal/process"
)

// guards manages the kept brokers that run under a guard.
type guards struct{}

// Close does nothing, because guards share no resources.
func (guards) Close() error { return nil }

// Log returns a kept broker's complete output.
func (guards) Log(ctx context.Context, o *compose.Opener, k *compose.Kept, follow bool) (io.ReadCloser, error) {
	f, err := os.Open(filepath.Join(o.State, brokersFolder, k.Dir, logFile))
	if err != nil {
		return nil, fmt.Errorf("read the broker's log: %w", err)
	}
	if follow {
		return &growing{f, func() bool { return ctx.Err() == nil && guardLives(o, k) }}, nil
	}
	return f, nil
}

// growing reads a file like tail -f, until the writer exits.
type growing struct {
	file  *os.File
	grows func() bool
}

// Close closes the file.
func (g *growing) Close() error { return g.file.Close() }

// logPause is the polling interval for a growing file.
const logPause = 100 * time.Millisecond

// Read blocks at the end of the file while the writer is running.
func (g *growing) Read(b []byte) (int, error) {
	for {
		grows := g.grows() // check before reading, or the writer's last output could be missed
		n, err := g.file.Read(b)
		caughtUp := n == 0 && errors.Is(err, io.EOF)
		if !caughtUp || !grows {
			return n, err
		}
		time.Sleep(logPause)
	}
}

// Runs reports whether the broker's guard is alive.
func (guards) Runs(_ context.Context, o *compose.Opener, k *compose.Kept) (bool, error) {
	return guardLives(o, k), nil
}

func guardLives(o *compose.Opener, k *compose.Kept) bool {
	return process.Owned(filepath.Join(o.State, brokersFolder, k.Dir+lockSuffix))
}

// endTimeout limits stopping a kept broker, which normally takes milliseconds.
const endTimeout = 20 * time.Second

// End deletes the record, which the guard polls, and waits for the guard to exit.
func (guards) End(ctx context.Context, o *compose.Opener, k *compose.Kept) error {
	if err := o.Forget(k.Product); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, endTimeout)
	defer cancel()
	for guardLives(o, k) {
		select {
		case <-ctx.Done():
			return fmt.Errorf("the guard (pid %d) is still running: %w", k.PID, ctx.Err())
		case <-time.After(5 * time.Millisecond):
		}
	}
	return nil
}

// Usage sums the resource usage of the guard's descendants.
func (guards) Usage(ctx context.Context, _ *compose.Opener, k *compose.Kept) (compose.Usage, error) {
	guard, err := gops.NewProcessWithContext(ctx, int32(k.PID))
	if err != nil {
		return compose.Usage{}, nil
	}
	argv, err := guard.CmdlineSliceWithContext(ctx)
	isGuard := len(argv) > 0 && argv[len(argv)-1] == "guard"
	if err != nil || !isGuard {
		return compose.Usage{}, err
	}
	var u compose.Usage
	ports := map[uint32]bool{}
	err = below(ctx, guard, func(p *gops.Process) error {
		m, err := p.MemoryInfoWithContext(ctx)
		if err != nil {
			return err
		}
		if u.PID == 0 || m.RSS > u.Memory { // the broker is larger than its helper processes
			u.PID = int(p.Pid)
		}
		u.Memory += m.RSS
		conns, err := p.ConnectionsWithContext(ctx)
		if err != nil {
			return err
		}
		for _, c := range conns {
			if c.Status == "LISTEN" {
				wide := c.Laddr.IP != "127.0.0.1" && c.Laddr.IP != "::1" && c.Laddr.IP != "::ffff:127.0.0.1"
				ports[c.Laddr.Port] = ports[c.Laddr.Port] || wide
			}
		}
		return nil
	})
	if err != nil {
		return compose.Usage{}, err
	}
	for _, n := range slices.Sorted(maps.Keys(ports)) {
		u.Ports = append(u.Ports, compose.Port{Number: n, Wide: ports[n]})
	}
	return u, nil
}

// below visits every descendant of p, skipping processes that have just exited.
func below(ctx context.Context, p *gops.Process, visit func(*gops.Process) error) error {
	children, err := p.ChildrenWithContext(ctx)
	if errors.Is(err, gops.ErrorNoChildren) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, c := range children {
		if err := errors.Join(visit(c), below(ctx, c, visit)); err != nil {
			if alive, _ := c.IsRunningWithContext(ctx); !alive {
				continue
			}
			return err
		}
	}
	return nil
}
