package gate

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Client is the role's side of the gate. The zero value is an open gate: every checkpoint passes
// at once, and no finish is ever requested.
type Client struct {
	conn    net.Conn
	stop    []Checkpoint
	lost    func(error)
	finish  chan struct{}
	cut     chan struct{}
	closing atomic.Bool
	done    chan struct{} // the reader has ended

	mu    sync.Mutex
	n     int
	waits map[int]chan Decision
}

// Dial connects to the gate named in the environment and unsets the gate's variables. If no gate
// is named, Dial returns an open gate. If the connection breaks before Close, the reader goroutine
// calls lost once; the process must then exit with ExitGateLost.
func Dial(ctx context.Context, step string, lost func(error)) (*Client, error) {
	addr, key := os.Getenv(EnvAddress), os.Getenv(EnvKey)
	// Child processes must not inherit the gate.
	if err := errors.Join(os.Unsetenv(EnvKey), os.Unsetenv(EnvAddress)); err != nil {
		return nil, fmt.Errorf("remove the gate from the environment: %w", err)
	}
	if addr == "" {
		return &Client{}, nil
	}
	hostPort, ok := strings.CutPrefix(addr, "tcp:")
	if !ok {
		return nil, fmt.Errorf("connect to the gate: %s=%q is not a tcp: address", EnvAddress, addr)
	}
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", hostPort)
	if err != nil {
		return nil, fmt.Errorf("connect to the gate: %w", err)
	}
	c := &Client{
		conn:   conn,
		lost:   lost,
		finish: make(chan struct{}),
		cut:    make(chan struct{}, 1),
		done:   make(chan struct{}),
		waits:  map[int]chan Decision{},
	}
	lines := bufio.NewScanner(conn)
	lines.Buffer(nil, maxLine)
	stop := context.AfterFunc(ctx, func() { conn.Close() }) //nolint:errcheck // closing aborts the handshake
	err = c.hello(step, key, lines)
	if !stop() {
		err = fmt.Errorf("greet the gate: %w", ctx.Err())
	}
	if err != nil {
		conn.Close() //nolint:errcheck // the handshake error matters more
		return nil, err
	}
	go c.read(lines) // ends with the connection; Close waits for the reader
	return c, nil
}

func (c *Client) hello(step, key string, lines *bufio.Scanner) error {
	if err := send(c.conn, wire{Hello: &hello{Step: step, PID: os.Getpid(), Key: key}}); err != nil {
		return fmt.Errorf("greet the gate: %w", err)
	}
	w, ok := receive(lines)
	if !ok || w.Welcome == nil {
		return fmt.Errorf("greet the gate: the gate did not welcome this process")
	}
	c.stop = w.Welcome.Stop
	return nil
}

// read runs for the client's lifetime, so a broken gate is also noticed between checkpoints.
func (c *Client) read(lines *bufio.Scanner) {
	defer close(c.done)
	finishing := false
	for w, ok := receive(lines); ok; w, ok = receive(lines) {
		switch {
		case w.Decide != nil:
			c.mu.Lock()
			ch := c.waits[w.Decide.N]
			delete(c.waits, w.Decide.N)
			c.mu.Unlock()
			if ch != nil {
				ch <- w.Decide.Do
			}
		case w.Do == doFinish && !finishing:
			finishing = true
			close(c.finish)
		case w.Do == doCut:
			select {
			case c.cut <- struct{}{}:
			default: // a cut is already pending
			}
		}
	}
	if !c.closing.Load() {
		c.lost(fmt.Errorf("the gate is gone"))
	}
}

// Stops reports whether this process has to wait at a checkpoint.
func (c *Client) Stops(cp Checkpoint) bool { return slices.Contains(c.stop, cp) }

// Finishing returns a channel that is closed when the runner requests a graceful exit. The channel
// of an open gate is nil.
func (c *Client) Finishing() <-chan struct{} { return c.finish }

// Cutting returns a channel that receives the runner's requests to break the process's
// connections. The channel of an open gate is nil.
func (c *Client) Cutting() <-chan struct{} { return c.cut }

// Address returns the gate's host:port, or "" for an open gate.
func (c *Client) Address() string {
	if c.conn == nil {
		return ""
	}
	return c.conn.RemoteAddr().String()
}

// Next numbers an arrival. The caller must log the arrival as waiting before calling Wait.
func (c *Client) Next(cp Checkpoint, message, key string) Arrival {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.n++
	return Arrival{N: c.n, Checkpoint: cp, Message: message, Key: key}
}

// Wait sends the arrival and blocks until the runner decides. Wait has no timeout: a dead runner
// shows as a broken connection.
func (c *Client) Wait(ctx context.Context, a Arrival) (Decision, error) {
	if c.conn == nil { // an open gate
		return Pass, nil
	}
	ch := make(chan Decision, 1)
	c.mu.Lock()
	c.waits[a.N] = ch
	err := send(c.conn, wire{Arrive: &a})
	c.mu.Unlock()
	if err != nil {
		return "", fmt.Errorf("arrive at %s: %w", a.Checkpoint, err)
	}
	select {
	case d := <-ch:
		return d, nil
	case <-c.done:
		return "", fmt.Errorf("wait at %s: the gate is gone", a.Checkpoint)
	case <-ctx.Done():
		return "", fmt.Errorf("wait at %s: %w", a.Checkpoint, ctx.Err())
	}
}

// Close disconnects from the gate and waits for the reader. Close is idempotent.
func (c *Client) Close() error {
	if c.conn == nil {
		return nil
	}
	var err error
	if !c.closing.Swap(true) {
		err = c.conn.Close()
	}
	<-c.done
	return err
}
