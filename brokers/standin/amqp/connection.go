package amqp

import (
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

const (
	handshakeTimeout = 10 * time.Second
	closeTimeout     = 3 * time.Second // for the answer to our connection.close
)

// Outbox thresholds in bytes. A single message may exceed either.
const (
	outboxHigh  = 1 << 20 // pauses deliveries
	outboxLimit = 8 << 20 // pauses reading the client's requests
)

// conn is a client connection, served by a reader and a writer goroutine. The reader also
// executes the client's methods.
type conn struct {
	b   *broker
	s   *Server
	nc  net.Conn
	out *standin.Outbox

	frames  *wire.Reader
	stage   stage
	silence time.Duration // read timeout; 0 for none

	// These fields are constant after the handshake.
	user         string
	cancelNotify bool // notify the client when its queue is deleted
	channelMax   int
	frameMax     int

	channels map[uint16]*channel // under the broker's lock; only the reader changes it
}

func newConn(s *Server, nc net.Conn) *conn {
	c := &conn{b: s.b, s: s, nc: nc, out: standin.NewOutbox(), silence: handshakeTimeout,
		frameMax: wire.MinFrame, channels: map[uint16]*channel{}}
	c.frames = wire.NewReader(c)
	return c
}

func (c *conn) logf(format string, args ...any) {
	c.s.Log.Printf("%s: %s", c.nc.RemoteAddr(), fmt.Sprintf(format, args...))
}

// serve returns once the connection is closed and the client's unacknowledged messages
// are requeued.
func (c *conn) serve() {
	asked := false
	c.out.Serve(c.nc, func() {
		err := c.read()
		c.shut()
		c.logf("closed: %v", err)
		asked = errors.Is(err, errDone)
	})
	// Closing a socket with unread input resets the connection and discards the last frames.
	// A client that requested the close hangs up first, as with RabbitMQ.
	if tcp, ok := c.nc.(*net.TCPConn); ok && !asked {
		_ = tcp.CloseWrite()
	}
	_, _ = io.Copy(io.Discard, c.nc)
	_ = c.nc.Close()
}

// read handles frames until the connection is over; the error says why.
func (c *conn) read() error {
	if err := c.greet(); err != nil {
		return err
	}
	for {
		c.out.Room(outboxLimit)
		f, err := c.frames.Next()
		if err == nil {
			err = c.frame(f)
		}
		var e *wire.Error
		switch {
		case err == nil:
		case c.stage == closing || !errors.As(err, &e):
			return err
		default: // send connection.close and wait for close-ok
			c.logf("error: %v", e)
			c.shut()
			c.send(0, wire.Command{Method: e.Close(wire.ConnectionClose)})
			c.stage, c.silence = closing, 0
			if err := c.nc.SetDeadline(time.Now().Add(closeTimeout)); err != nil {
				return err
			}
		}
	}
}

// Read reads from the socket with the current timeout.
func (c *conn) Read(p []byte) (int, error) {
	if c.silence > 0 {
		if err := c.nc.SetDeadline(time.Now().Add(c.silence)); err != nil {
			return 0, err
		}
	}
	return c.nc.Read(p)
}

// Reasons for a graceful close.
var (
	errDone     = errors.New("by the client")
	errAnswered = errors.New("by the server, confirmed by the client")
)

// shut releases the client's messages and exclusive queues. As on RabbitMQ, this happens
// before the client learns of the close.
func (c *conn) shut() {
	_ = c.b.do(func() error {
		for _, ch := range c.channels {
			ch.shut()
		}
		for _, q := range c.b.queues {
			if q.owner == c {
				c.b.deleteQueue(q)
			}
		}
		return nil
	})
}

// beat sends heartbeats until the connection ends.
func (c *conn) beat(interval time.Duration) {
	c.b.beats.AfterFunc(interval, func() {
		if c.out.Add(func(b []byte) []byte { return wire.AppendFrame(b, wire.FrameHeartbeat, 0, nil) }) {
			c.beat(interval)
		}
	})
}

// resume delivers again to a client that has caught up.
func (c *conn) resume() {
	_ = c.b.do(func() error {
		for _, ch := range c.channels {
			ch.unpark()
		}
		return nil
	})
}

// send puts a command into the outbox.
func (c *conn) send(channel uint16, m wire.Command) {
	c.out.Add(func(b []byte) []byte { return m.Append(b, channel, c.frameMax) })
}

// frame hands a frame to the connection or to its channel.
func (c *conn) frame(f wire.Frame) error {
	ch := c.channels[f.Channel]
	switch {
	case f.Kind == wire.FrameHeartbeat:
		return nil
	case f.Kind > wire.FrameBody:
		return wire.Errorf(wire.FrameError, "type %d: unknown_frame", f.Kind)
	case f.Channel == 0 && f.Kind == wire.FrameMethod:
		return c.method(f.Payload)
	case c.stage == closing:
		return nil
	case c.stage != running || f.Channel == 0:
		return wire.Errorf(wire.UnexpectedFrame, "type %d", f.Kind)
	case ch == nil:
		return c.openChannel(f)
	}
	return ch.frame(f)
}

// openChannel handles the first frame of a new channel.
func (c *conn) openChannel(f wire.Frame) error {
	if f.Kind != wire.FrameMethod {
		return wire.Errorf(wire.UnexpectedFrame, "expected method frame, got non method frame instead")
	}
	m, err := wire.ParseMethod(f.Payload)
	switch {
	case err != nil:
		return err
	case m.ID != wire.ChannelOpen:
		return withCause(m.ID, wire.Errorf(wire.ChannelError, "expected 'channel.open'"))
	case len(c.channels) >= c.channelMax:
		return wire.Errorf(wire.NotAllowed, "number of channels opened (%d) has reached the negotiated channel_max (%d)", len(c.channels), c.channelMax)
	}
	return c.b.do(func() error {
		ch := newChannel(c, f.Channel)
		c.channels[ch.id] = ch
		ch.send(wire.Method{ID: wire.ChannelOpenOk})
		return nil
	})
}
