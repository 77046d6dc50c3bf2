package remoting

import (
	"bytes"
	"encoding/json"
	"net"
	"net/url"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// client sends raw remoting requests.
type client struct {
	t      *testing.T
	nc     net.Conn
	s      *Server
	opaque int32
}

// connect starts a server of its own and connects to it.
func connect(t *testing.T, o standin.Options) *client {
	t.Helper()
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() }) //nolint:errcheck // never fails
	return again(t, s)
}

// again opens another connection to the same server.
func again(t *testing.T, s *Server) *client {
	t.Helper()
	u, err := url.Parse(s.URL())
	if err != nil {
		t.Fatal(err)
	}
	nc, err := net.Dial("tcp", u.Host)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { nc.Close() }) //nolint:errcheck // may already be closed
	if err := nc.SetDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	return &client{t: t, nc: nc, s: s}
}

func (c *client) send(q *wire.Frame) {
	c.t.Helper()
	c.opaque++
	q.Opaque = c.opaque
	b, err := q.Append(nil)
	if err == nil {
		_, err = c.nc.Write(b)
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

// next returns the next frame from the server.
func (c *client) next() *wire.Frame {
	c.t.Helper()
	a, err := wire.Read(c.nc)
	if err != nil {
		c.t.Fatal(err)
	}
	return a
}

// call returns the response to a request and skips notifications.
func (c *client) call(q *wire.Frame) *wire.Frame {
	c.t.Helper()
	c.send(q)
	for {
		if a := c.next(); a.Flag&wire.Answer != 0 && a.Opaque == c.opaque {
			return a
		}
	}
}

// must is call for a request that has to succeed.
func (c *client) must(code int, body any, pairs ...any) *wire.Frame {
	c.t.Helper()
	q := success(pairs...)
	q.Code = code
	if b, ok := body.([]byte); ok {
		q.Body = b
	} else if body != nil {
		b, err := json.Marshal(body)
		if err != nil {
			c.t.Fatal(err)
		}
		q.Body = b
	}
	a := c.call(q)
	if a.Code != wire.Success {
		c.t.Fatalf("request %d: %d %s", code, a.Code, a.Remark)
	}
	return a
}

// prepare creates topic t with two queues and group g.
func (c *client) prepare() {
	c.t.Helper()
	c.must(17, nil, "topic", "t", "readQueueNums", 2, "writeQueueNums", 2, "perm", readWrite)
	c.must(200, map[string]any{"groupName": "g", "retryMaxTimes": 2})
}

func (c *client) produce(queue int, body string, pairs ...any) {
	c.t.Helper()
	c.must(10, []byte(body), append([]any{"topic", "t", "queueId", queue}, pairs...)...)
}

func (c *client) pull(topic, group string, queue, from int, pairs ...any) *wire.Frame {
	c.t.Helper()
	q := success(append([]any{"topic", topic, "consumerGroup", group, "queueId", queue, "queueOffset", from,
		"maxMsgNums", 32, "sysFlag", pullSubscribes}, pairs...)...)
	q.Code = 11
	return c.call(q)
}

func has(t *testing.T, a *wire.Frame, body string) {
	t.Helper()
	if a.Code != wire.Success || !bytes.Contains(a.Body, []byte(body)) {
		t.Errorf("code %d %s, the body lacks %q", a.Code, a.Remark, body)
	}
}
