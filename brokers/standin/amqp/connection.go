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

// The two marks of an outbox, in octets. One message may exceed each of them.
const (
	outboxHigh  = 1 << 20 // above it no delivery is added
	outboxLimit = 8 << 20 // above it the client's own requests have to wait
)

// conn is a client's connection. Two goroutines own it: the reader, which also
// runs the client's methods, and the writer.
type conn struct {
	b   *broker
	s   *Server
	nc  net.Conn
	out *standin.Outbox

	frames  *wire.Reader
	stage   stage
	silence time.Duration // how long the client may say nothing, 0 for ever

	// Constant since the connection is open.
	user         string
	cancelNotify bool // the client wants to hear when its queue is deleted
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

// serve returns when the connection is over and all that the client held is back in
// its queues.
func (c *conn) serve() {
	asked := false
	c.out.Serve(c.nc, func() {
		err := c.read()
		c.shut()
		c.logf("closed: %v", err)
		asked = errors.Is(err, errDone)
	})
	// A socket that is closed with unread input would reset the connection and take the
	// last frames away. A client that has asked for the end hangs up first, as with RabbitMQ.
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
		default: // the client is told, and its answer is waited for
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

// Read is how the frame reader gets octets.
func (c *conn) Read(p []byte) (int, error) {
	if c.silence > 0 {
		if err := c.nc.SetDeadline(time.Now().Add(c.silence)); err != nil {
			return 0, err
		}
	}
	return c.nc.Read(p)
}

// How a connection ends in peace.
var (
	errDone     = errors.New("by the client")
	errAnswered = errors.New("by the server, and the client has heard of it")
)

// shut gives back all that the client held. RabbitMQ too does it before the client
// can hear of the end.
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
	time.AfterFunc(interval, func() {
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

// openChannel takes the first frame for a channel that is not open.
func (c *conn) openChannel(f wire.Frame) error {
	if f.Kind != wire.FrameMethod {
		return wire.Errorf(wire.UnexpectedFrame, "expected method frame, got non method frame instead")
	}
	m, err := wire.ParseMethod(f.Payload)
	switch {
	case err != nil:
		return err
	case m.ID != wire.ChannelOpen:
		return blame(m.ID, wire.Errorf(wire.ChannelError, "expected 'channel.open'"))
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
