// Package tunnel carries TCP connections between a container's 127.0.0.1 and the same ports of the
// host's 127.0.0.1, so no server has to listen on another interface. A Link needs only a stream,
// such as the standard input and output of a process in the container.
package tunnel

import (
	"context"
	"io"
	"net"
	"sync"
)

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

// onThisMachine returns the local servers by their ports.
func onThisMachine(servers []string) map[string]string {
	local := map[string]string{}
	for _, server := range servers {
		if host, port, _ := net.SplitHostPort(server); host == "localhost" || net.ParseIP(host).IsLoopback() {
			local[port] = server
		}
	}
	return local
}

type dial func(context.Context) (io.ReadWriteCloser, error)

func (e *End) forward(ln net.Listener, to dial) {
	context.AfterFunc(e.ctx, func() { _ = ln.Close() })
	e.tasks.Go(func() {
		for {
			client, err := ln.Accept()
			if err != nil {
				return
			}
			e.tasks.Go(func() {
				if server, err := to(e.ctx); err == nil {
					join(e.ctx, client, server, func() {})
				} else {
					_ = client.Close()
				}
			})
		}
	})
}

// join copies both directions until the server hangs up. The client's half-close is passed on,
// because the proxy then waits for the broker's last responses. sent runs after the half-close.
func join(ctx context.Context, client, server io.ReadWriteCloser, sent func()) {
	var sending sync.WaitGroup
	defer sending.Wait()
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	context.AfterFunc(ctx, func() { _ = client.Close() })
	context.AfterFunc(ctx, func() { _ = server.Close() })
	sending.Go(func() {
		_, _ = io.Copy(server, client)
		_ = closeWrite(server)
		sent()
	})
	_, _ = io.Copy(client, server)
}
