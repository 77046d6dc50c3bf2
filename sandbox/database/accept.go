package database

import (
	"context"
	"net"
	"sync"
)

// Accept serves the clients of a listener until ctx ends. It then closes the listener and all connections.
func Accept(ctx context.Context, ln net.Listener, serve func(*Client)) {
	defer context.AfterFunc(ctx, func() { _ = ln.Close() })()
	var clients sync.WaitGroup
	for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
		clients.Go(func() {
			defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
			c := NewClient(conn)
			serve(c)
			_ = c.Close() // may be closed already
		})
	}
	clients.Wait()
}

// AwaitData returns a connection once its client has sent something, or else closes it.
func AwaitData(conn net.Conn) (net.Conn, error) {
	c := NewClient(conn)
	if _, err := c.in.Peek(1); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return c, nil
}
