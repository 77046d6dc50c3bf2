package main

import (
	"cmp"
	"context"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/container"
	"github.com/mqlab/mqlab/gate/tunnel"
	"github.com/mqlab/mqlab/labs/explore"
	"github.com/mqlab/mqlab/labs/source"
)

// Where a service's container has mqlab and the sockets that lead to the host.
const (
	insideProgram = "/.mqlab"
	insideSockets = "/.mqlab-sockets"
	controlSocket = "control"
)

// enter starts a test's service with mqlab as its entrypoint, and returns the connection to that mqlab.
func (a *app) enter(ctx context.Context, o *compose.Opener, t *explore.Test, learn func([]string)) (conn io.ReadWriteCloser, _ func(), err error) {
	if !portable(o.Program[0]) {
		return nil, nil, errors.New("mqlab must run inside the service's container, which needs a static Linux executable: CGO_ENABLED=0 go install ./cmd/mqlab")
	}
	private, err := os.MkdirTemp("", "mqlab-")
	if err != nil {
		return nil, nil, fmt.Errorf("create a folder for the container's sockets: %w", err)
	}
	var stack *container.Stack
	sockets, tunnels := filepath.Join(private, "sockets"), tunnel.New()
	leave := func() {
		if stack != nil {
			a.mention(stack.Down())
		}
		tunnels.Close()
		a.mention(os.RemoveAll(private))
	}
	defer func() {
		if err != nil {
			leave()
		}
	}()
	control, err := openSockets(ctx, sockets, tunnels, t)
	if err != nil {
		return nil, nil, fmt.Errorf("make the broker reachable from a container: %w", err)
	}
	defer control.Close() //nolint:errcheck // may be closed already
	test := t.Lab.Scenario.Test
	stack, err = o.Providers[compose.Container].(*container.Provider).Up(ctx, o, container.Service{
		Name: test.Compose, File: test.ComposeFile, Image: test.Image, Command: test.Command, Product: t.Lab.Product,
		Wrapper: []string{insideProgram, "inside"}, Mounts: map[string]string{insideProgram: o.Program[0], insideSockets: sockets}})
	if err != nil {
		return nil, nil, fmt.Errorf("start the service: %w", err)
	}
	learn(stack.Settings())
	test.StopSignal = cmp.Or(test.StopSignal, stack.Stop().Signal)
	test.StopGrace = cmp.Or(test.StopGrace, source.Duration(min(stack.Stop().Grace, source.MaxDuration)))
	conn, err = acceptFrom(ctx, control, stack)
	return conn, leave, err
}

// portable reports whether an executable runs in any Linux image.
func portable(path string) bool {
	f, err := elf.Open(path)
	if err != nil {
		return false
	}
	defer f.Close() //nolint:errcheck // read-only
	return f.Section(".interp") == nil
}

func openSockets(ctx context.Context, dir string, tunnels *tunnel.End, t *explore.Test) (control net.Listener, err error) {
	servers, err := t.Driver.(brokers.Locator).Servers(ctx, t.Broker.Origin().Address)
	if err := errors.Join(err, os.Mkdir(dir, 0o700), os.Chmod(dir, 0o755), tunnels.Export(dir, servers)); err != nil {
		return nil, err
	}
	return tunnel.Listen(ctx, filepath.Join(dir, controlSocket))
}

// acceptFrom waits until the container connects or ends.
func acceptFrom(ctx context.Context, control net.Listener, stack *container.Stack) (net.Conn, error) {
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, cancel := context.WithTimeout(ctx, compose.StartTimeout)
	defer cancel()
	watching.Go(func() {
		select {
		case <-ctx.Done():
		case <-stack.Died():
		}
		control.Close() //nolint:errcheck // ends Accept
	})
	conn, err := control.Accept()
	if err != nil {
		return nil, fmt.Errorf("the service's container has not connected to mqlab; its last lines: %s", brokers.LastWords(stack.Log()))
	}
	return conn, nil
}

// insideCommand is the entrypoint of a service's container.
func insideCommand() *cobra.Command {
	return &cobra.Command{Use: "inside COMMAND...", Hidden: true, DisableFlagParsing: true, RunE: interruptible(func(ctx context.Context, command []string) error {
		if len(command) == 0 {
			return usage("the service has no command; put its command after --")
		}
		tunnels := tunnel.New()
		defer tunnels.Close()
		if err := tunnels.Import(insideSockets); err != nil {
			return environment(err)
		}
		conn, err := new(net.Dialer).DialContext(ctx, "unix", filepath.Join(insideSockets, controlSocket))
		if err != nil {
			return environment(fmt.Errorf("reach the host, which must share its kernel and its files with the engine: %w", err))
		}
		defer conn.Close() //nolint:errcheck // the process ends
		return explore.Serve(ctx, conn, command, func(t *explore.Test) {
			p, _ := productNamed(t.Lab.Scenario.Product)
			t.Driver, t.Protocol, t.Judge = p.driver, *protocolOf(p.driver.Name()), assert.Findings
			t.Hide = filterOf(t.Lab).Masked
		})
	})}
}
