package container

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/pkg/stdcopy"
	box "github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/mqlab/mqlab/compose"
)

// engineOf connects to the engine that a kept container runs on, whatever the
// environment says now. The caller closes it.
func engineOf(ctx context.Context, k *compose.Kept) (*engine, error) {
	ctx, cancel := context.WithTimeout(ctx, engineNamed)
	defer cancel()
	cli, err := connectEngine(ctx, k.Engine)
	if err != nil {
		return nil, err
	}
	return &engine{cli: cli}, nil
}

// Runs asks the engine whether a kept container does. One that has ended
// is removed: nobody else would.
func (*Provider) Runs(ctx context.Context, _ *compose.Opener, k *compose.Kept) (bool, error) {
	e, err := engineOf(ctx, k)
	if err != nil {
		return false, err
	}
	defer e.cli.Close() //nolint:errcheck // nothing is left to say to it
	var c client.ContainerInspectResult
	err = e.order(ctx, func(ctx context.Context) (err error) {
		c, err = e.cli.ContainerInspect(ctx, k.Container, client.ContainerInspectOptions{})
		return err
	})
	switch {
	case errdefs.IsNotFound(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("look at its container %.12s: %w", k.Container, err)
	case !c.Container.State.Running:
		return false, e.remove(k.Container)
	}
	return true, nil
}

// End removes a kept container, then its record.
func (*Provider) End(ctx context.Context, o *compose.Opener, k *compose.Kept) error {
	e, err := engineOf(ctx, k)
	if err != nil {
		return err
	}
	defer e.cli.Close() //nolint:errcheck // nothing is left to say to it
	if err := e.remove(k.Container); err != nil {
		return err
	}
	return o.Forget(k.Product)
}

// Log is the end of what a kept container has written.
func (*Provider) Log(ctx context.Context, _ *compose.Opener, k *compose.Kept, follow bool) (io.ReadCloser, error) {
	e, err := engineOf(ctx, k)
	if err != nil {
		return nil, err
	}
	if follow {
		r, w := io.Pipe()
		go func() { // ends with the container, with ctx, or when r is closed
			w.CloseWithError(errors.Join(e.follow(ctx, k.Container, w), e.cli.Close()))
		}()
		return r, nil
	}
	defer e.cli.Close() //nolint:errcheck // nothing is left to say to it
	var b []byte
	err = e.order(ctx, func(ctx context.Context) (err error) {
		b, err = e.logs(ctx, k.Container)
		return err
	})
	return io.NopCloser(bytes.NewReader(b)), err
}

// follow writes the end of what a container has written, and then what it writes.
func (e *engine) follow(ctx context.Context, id string, w io.Writer) error {
	r, err := e.cli.ContainerLogs(ctx, id, client.ContainerLogsOptions{ShowStdout: true, ShowStderr: true, Tail: "10000", Follow: true})
	if err != nil {
		return fmt.Errorf("follow the log of the container %.12s: %w", id, err)
	}
	defer r.Close() //nolint:errcheck // it is only read
	_, err = stdcopy.StdCopy(w, w, r)
	return err
}

// Usage asks the engine for one sample.
func (*Provider) Usage(ctx context.Context, _ *compose.Opener, k *compose.Kept) (compose.Usage, error) {
	ctx, cancel := context.WithTimeout(ctx, engineNamed)
	defer cancel()
	e, err := engineOf(ctx, k)
	if err != nil {
		return compose.Usage{}, err
	}
	defer e.cli.Close() //nolint:errcheck // nothing is left to say to it
	return e.usage(ctx, k.Container)
}

func (e *engine) usage(ctx context.Context, id string) (compose.Usage, error) {
	c, err := e.cli.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
	if err != nil {
		return compose.Usage{}, err
	}
	u := compose.Usage{PID: c.Container.State.Pid}
	for _, bound := range c.Container.NetworkSettings.Ports {
		for _, b := range bound {
			n, err := strconv.ParseUint(b.HostPort, 10, 16)
			if err != nil {
				return compose.Usage{}, fmt.Errorf("read the published port %q: %w", b.HostPort, err)
			}
			u.Ports = append(u.Ports, compose.Port{Number: uint32(n), Wide: !b.HostIP.IsLoopback()})
		}
	}
	s, err := e.cli.ContainerStats(ctx, id, client.ContainerStatsOptions{})
	if err != nil {
		return compose.Usage{}, err
	}
	defer s.Body.Close() //nolint:errcheck // it is only read
	var stats box.StatsResponse
	if err := json.NewDecoder(s.Body).Decode(&stats); err != nil {
		return compose.Usage{}, fmt.Errorf("read the container's numbers: %w", err)
	}
	// As `docker stats` counts: without what could be dropped at once.
	u.Memory = stats.MemoryStats.Usage - max(stats.MemoryStats.Stats["total_inactive_file"], stats.MemoryStats.Stats["inactive_file"])
	return u, nil
}

// Ready says which image a container would be of.
func (p *Provider) Ready(ctx context.Context, o *compose.Opener, product string) string {
	c, err := composeOf(o.Product(product), variables{})
	if err != nil {
		return err.Error()
	}
	e, err := p.engine(ctx)
	if err != nil {
		return err.Error()
	}
	start := time.Now()
	v, err := e.cli.ServerVersion(ctx, client.ServerVersionOptions{})
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("ready (%s; engine %s answered in %d ms)", e.prefixed(c.Image), v.Version, time.Since(start).Milliseconds())
}
