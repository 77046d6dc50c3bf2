package pulsar

import (
	"bufio"
	"crypto/subtle"
	"errors"
	"net"
	"os"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// conn is a client's connection. Its reader also runs the client's commands,
// under the broker's lock.
type conn struct {
	b     *broker
	nc    net.Conn
	token string
	out   *standin.Outbox

	producers map[uint64]*producer // both maps are guarded by the broker's lock
	consumers map[uint64]*consumer
}

func newConn(b *broker, nc net.Conn, token string) *conn {
	return &conn{b: b, nc: nc, token: token, out: standin.NewOutbox(),
		producers: map[uint64]*producer{}, consumers: map[uint64]*consumer{}}
}

// read handles commands until the connection closes, then releases the client's
// unacknowledged messages.
func (c *conn) read() {
	defer c.leave()
	r := bufio.NewReaderSize(c.nc, 64<<10)
	for handle := c.greet; c.wait(r); handle = c.handle {
		f, err := wire.Read(r)
		if err != nil || !handle(f) {
			return
		}
	}
}

// wait waits for the next command and pings a silent client.
func (c *conn) wait(r *bufio.Reader) bool {
	for range 2 {
		_ = c.nc.SetReadDeadline(time.Now().Add(keepAlive)) // fails only on a closed connection
		_, err := r.Peek(1)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			_ = c.nc.SetReadDeadline(time.Now().Add(2 * keepAlive))
			return err == nil
		}
		c.tell(wire.Ping, nil)
	}
	return false
}

// leave removes the client's producers and consumers.
func (c *conn) leave() {
	c.b.mu.Lock()
	defer c.b.mu.Unlock()
	for _, p := range c.producers {
		p.leave()
	}
	for _, co := range c.consumers {
		co.leave()
	}
}

// greet answers the first command.
func (c *conn) greet(f wire.Frame) bool {
	if f.Kind != wire.Connect {
		return false
	}
	validToken := f.Text(5) == "token" && subtle.ConstantTimeCompare(f.Blob(3), []byte(c.token)) == 1
	if c.token != "" && !validToken {
		c.fail(^uint64(0), refuse(codeAuthentication, "Unable to authenticate"))
		return false
	}
	c.tell(wire.Connected, wire.Body(nil).Text(1, "Pulsar Server"+standin.Version).
		Number(2, f.Number(4, 0)).Number(3, wire.MaxMessage))
	c.keepPinging()
	return true
}

// keepPinging pings until the connection ends, so that a client hears of the broker in skipped time too.
func (c *conn) keepPinging() {
	c.b.clock.AfterFunc(pingInterval, func() {
		if c.out.Add(func(out []byte) []byte { return wire.Append(out, wire.Ping, nil, nil) }) {
			c.keepPinging()
		}
	})
}

// tell sends a command.
func (c *conn) tell(kind int, b wire.Body) {
	c.out.Add(func(out []byte) []byte { return wire.Append(out, kind, b, nil) })
}

// fail answers a request with CommandError.
func (c *conn) fail(request uint64, r *refusal) {
	c.tell(wire.Error, wire.Body(nil).Number(1, request).Number(2, r.code).Text(3, r.text))
}

// succeed answers a request with CommandSuccess.
func (c *conn) succeed(request uint64) { c.tell(wire.Success, wire.Body(nil).Number(1, request)) }
