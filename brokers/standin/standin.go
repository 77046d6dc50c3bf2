// Package standin provides listeners, connection tracking and write buffers for the
// simulated brokers, which let mqlab run without an installed broker. Each protocol has a
// subpackage.
package standin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"time"
)

// Version is the version that simulated brokers report.
const Version = "1.0.0"

// Options configure a server; the zero value is ready to use.
type Options struct {
	// Port is the port on 127.0.0.1, for restarting after a kill; 0 picks a free port.
	Port int
	// Dir stores messages across a kill, if the simulated broker supports persistence.
	Dir string
	// User and Password are the only valid login. A Password without a User is a token.
	User, Password string
	// Log gets a line for each connection and each refusal; nil disables logging.
	Log io.Writer
}

// Server is a running simulated broker.
type Server interface {
	// URL returns the client address, including the login.
	URL() string
	// Close closes all connections and waits for the server's goroutines. Close is idempotent.
	Close() error
}

// Door accepts a server's connections and serves each in its own goroutine. Closing the
// Door or cancelling its context closes all connections.
type Door struct {
	Clients net.Listener
	Admin   net.Listener // nil without an admin API
	Log     *log.Logger

	serve   func(net.Conn)
	http    *http.Server
	stop    context.CancelFunc
	running sync.WaitGroup // every goroutine of the server

	mu     sync.Mutex
	conns  map[net.Conn]bool
	closed bool
}

// pairTries bounds the search for two adjacent free ports.
const pairTries = 100

// Listen binds a port on 127.0.0.1 and, with admin, the next port too. A server that
// restarts on the same client port therefore keeps its admin port.
func Listen(ctx context.Context, o Options, admin bool) (*Door, error) {
	d := &Door{conns: map[net.Conn]bool{}, Log: log.New(io.Discard, "", log.LstdFlags|log.Lmicroseconds)}
	if o.Log != nil {
		d.Log.SetOutput(o.Log)
	}
	var lc net.ListenConfig
	var err error
	for range pairTries {
		if d.Clients, err = lc.Listen(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", o.Port)); err != nil {
			break
		}
		if !admin {
			return d, nil
		}
		next := d.Clients.Addr().(*net.TCPAddr).Port + 1
		if d.Admin, err = lc.Listen(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", next)); err == nil {
			return d, nil
		}
		_ = d.Clients.Close()
		if o.Port != 0 {
			break
		}
	}
	return nil, fmt.Errorf("simulated broker: %w", err)
}

// Open starts accepting clients and calls serve for each connection. The background
// functions run until the Door closes.
func (d *Door) Open(ctx context.Context, serve func(net.Conn), admin http.Handler, background ...func(context.Context)) {
	ctx, d.stop = context.WithCancel(ctx)
	d.serve = serve
	d.running.Go(d.accept)
	if d.Admin != nil {
		d.http = &http.Server{Handler: admin, ErrorLog: d.Log, ReadHeaderTimeout: 10 * time.Second, ConnState: func(_ net.Conn, s http.ConnState) {
			switch s { // make Close wait for the connection's goroutine
			case http.StateNew:
				d.running.Add(1)
			case http.StateClosed:
				d.running.Done()
			}
		}}
		d.running.Go(func() { _ = d.http.Serve(d.Admin) }) // ends with ErrServerClosed
	}
	for _, f := range background {
		d.running.Go(func() { f(ctx) })
	}
	d.running.Go(func() {
		<-ctx.Done()
		d.cut()
	})
}

// Close implements Server.
func (d *Door) Close() error {
	d.stop()
	d.running.Wait()
	return nil
}

// cut closes all listeners and connections. Each reader then does its own cleanup.
func (d *Door) cut() {
	_ = d.Clients.Close()
	if d.http != nil {
		_ = d.http.Close()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closed = true
	for c := range d.conns {
		_ = c.Close()
	}
}

func (d *Door) accept() {
	for {
		c, err := d.Clients.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			d.Log.Printf("accept: %v", err)
			time.Sleep(10 * time.Millisecond) // out of file descriptors: do not spin
			continue
		}
		d.take(c)
	}
}

// take serves a connection, unless the door was closed meanwhile.
func (d *Door) take(c net.Conn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed {
		_ = c.Close()
		return
	}
	d.conns[c] = true
	d.running.Go(func() {
		d.serve(c)
		_ = c.Close()
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.conns, c)
	})
}
