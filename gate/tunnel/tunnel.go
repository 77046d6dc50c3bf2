// Package tunnel carries TCP connections from a container's 127.0.0.1 to the same ports of the
// host's 127.0.0.1. A folder that both sides share has a Unix socket for each port, so no server
// has to listen on another interface.
package tunnel

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
)

const suffix = ".port"

// End is the host's or the container's end of a tunnel.
type End struct {
	ctx   context.Context
	stop  context.CancelFunc
	tasks sync.WaitGroup
}

// New returns an end without ports. The caller must call Close.
func New() *End {
	ctx, stop := context.WithCancel(context.Background())
	return &End{ctx: ctx, stop: stop}
}

// Close ends all listeners and connections.
func (e *End) Close() {
	e.stop()
	e.tasks.Wait()
}

// Listen opens a Unix socket for any user, because the container's user is unknown. A parent
// folder must keep out the other users of the host.
func Listen(ctx context.Context, path string) (net.Listener, error) {
	ln, err := new(net.ListenConfig).Listen(ctx, "unix", path)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o777); err != nil {
		return nil, errors.Join(err, ln.Close())
	}
	return ln, nil
}

// Export offers the servers on this machine in dir. A container reaches other servers by itself.
func (e *End) Export(dir string, servers []string) error {
	local := map[string]string{}
	for _, server := range servers {
		if host, port, _ := net.SplitHostPort(server); host == "localhost" || net.ParseIP(host).IsLoopback() {
			local[port] = server
		}
	}
	for port, server := range local {
		ln, err := Listen(e.ctx, filepath.Join(dir, port+suffix))
		if err != nil {
			return fmt.Errorf("open a tunnel to %s: %w", server, err)
		}
		e.forward(ln, "tcp", server)
	}
	return nil
}

// Import listens on each port that dir offers.
func (e *End) Import(dir string) error {
	sockets, err := filepath.Glob(filepath.Join(dir, "*"+suffix))
	for _, socket := range sockets {
		ln, err := new(net.ListenConfig).Listen(e.ctx, "tcp", "127.0.0.1:"+strings.TrimSuffix(filepath.Base(socket), suffix))
		if errors.Is(err, syscall.EADDRINUSE) { // the container shares the host's network
			continue
		}
		if err != nil {
			return fmt.Errorf("open a tunnel to the host: %w", err)
		}
		e.forward(ln, "unix", socket)
	}
	return err
}

func (e *End) forward(ln net.Listener, network, address string) {
	context.AfterFunc(e.ctx, func() { _ = ln.Close() })
	e.tasks.Go(func() {
		for {
			client, err := ln.Accept()
			if err != nil {
				return
			}
			e.tasks.Go(func() { join(e.ctx, client, network, address) })
		}
	})
}

// join copies both directions until the server hangs up. The client's half-close is passed on,
// because the proxy then waits for the broker's last responses.
func join(ctx context.Context, client net.Conn, network, address string) {
	var sending sync.WaitGroup
	defer sending.Wait()
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	context.AfterFunc(ctx, func() { _ = client.Close() })
	server, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return
	}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	sending.Go(func() {
		_, _ = io.Copy(server, client)
		_ = server.(interface{ CloseWrite() error }).CloseWrite()
	})
	_, _ = io.Copy(client, server)
}
