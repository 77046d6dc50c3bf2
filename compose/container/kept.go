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

// engineOf connects to a kept container's engine, regardless of the current DOCKER_HOST. The
// caller must close the client.
func engineOf(ctx context.Context, k *compose.Kept) (*engine, error) {
	ctx, cancel := context.WithTimeout(ctx, quickTimeout)
	defer cancel()
	cli, err := connectEngine(ctx, k.Engine)
	if err != nil {
		return nil, err
	}
	return &engine{cli: cli}, nil
}

// Runs reports whether a kept container is running. Runs also removes an exited container,
// because kept containers have no reaper.
func (*Provider) Runs(ctx context.Context, _ *compose.Opener, k *compose.Kept) (bool, error) {
	e, err := engineOf(ctx, k)
	if err != nil {
		return false, err
	}
	defer e.cli.Close() //nolint:errcheck // all requests have completed
	var c client.ContainerInspectResult
	err = e.call(ctx, func(ctx context.Context) (err error) {
		c, err = e.cli.ContainerInspect(ctx, k.Container, client.ContainerInspectOptions{})
		return err
	})
	switch {
	case errdefs.IsNotFound(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("inspect the container %.12s: %w", k.Container, err)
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
	defer e.cli.Close() //nolint:errcheck // all requests have completed
	if err := e.remove(k.Container); err != nil {
		return err
	}
	return o.Forget(k.Product)
}

// Log returns the tail of a kept container's output.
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
	defer e.cli.Close() //nolint:errcheck // all requests have completed
	var b []byte
	err = e.call(ctx, func(ctx context.Context) (err error) {
		b, err = e.logs(ctx, k.Container)
		return err
	})
	return io.NopCloser(bytes.NewReader(b)), err
}

// follow copies the tail of a container's log to w, then streams new output.
func (e *engine) follow(ctx context.Context, id string, w io.Writer) error {
	r, err := e.cli.ContainerLogs(ctx, id, client.ContainerLogsOptions{ShowStdout: true, ShowStderr: true, Tail: "10000", Follow: true})
	if err != nil {
		return fmt.Errorf("follow the log of the container %.12s: %w", id, err)
	}
	defer r.Close() //nolint:errcheck // read-only
	_, err = stdcopy.StdCopy(w, w, r)
	return err
}

// Usage returns a sample of the container's memory use and ports.
func (*Provider) Usage(ctx context.Context, _ *compose.Opener, k *compose.Kept) (compose.Usage, error) {
	ctx, cancel := context.WithTimeout(ctx, quickTimeout)
	defer cancel()
	e, err := engineOf(ctx, k)
	if err != nil {
		return compose.Usage{}, err
	}
	defer e.cli.Close() //nolint:errcheck // all requests have completed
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
	defer s.Body.Close() //nolint:errcheck // read-only
	var stats box.StatsResponse
	if err := json.NewDecoder(s.Body).Decode(&stats); err != nil {
		return compose.Usage{}, fmt.Errorf("read the container's statistics: %w", err)
	}
	// Like `docker stats`, exclude the inactive page cache.
	u.Memory = stats.MemoryStats.Usage - max(stats.MemoryStats.Stats["total_inactive_file"], stats.MemoryStats.Stats["inactive_file"])
	return u, nil
}

// Ready describes the image and the engine that Start would use.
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
