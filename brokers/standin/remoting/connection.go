package remoting

import (
	"bufio"
	"crypto/hmac"
	"errors"
	"io"
	"net"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// protocolVersion is the ordinal of RocketMQ 5.4.0 in MQVersion.
const protocolVersion = 493

// conn is a client's connection. Its reader also runs the requests, in their order.
type conn struct {
	s   *Server
	nc  net.Conn
	out *standin.Outbox
}

// read serves the client until its connection ends.
func (c *conn) read() {
	defer c.s.b.leave(c)
	r := bufio.NewReader(c.nc)
	for {
		q, err := wire.Read(r)
		if err != nil {
			if !errors.Is(err, io.EOF) {
				c.s.Log.Printf("%v: %v", c.nc.RemoteAddr(), err)
			}
			return
		}
		if q.Flag&wire.Answer == 0 { // ignore responses: the server sends only one-way requests
			c.serve(q)
		}
	}
}

// serve runs a request. The broker may respond later.
func (c *conn) serve(q *wire.Frame) {
	a := admit(c.s.o, q)
	if a == nil {
		a = c.s.b.run(c, q)
	}
	if a == nil {
		return
	}
	if a.Code != wire.Success && a.Remark != "" {
		c.s.Log.Printf("%v: request %d: %d %s", c.nc.RemoteAddr(), q.Code, a.Code, a.Remark)
	}
	c.answer(q, a)
}

// answer sends a response unless the request is one-way.
func (c *conn) answer(q, a *wire.Frame) {
	if q.Flag&wire.OneWay != 0 {
		return
	}
	a.Opaque, a.Flag = q.Opaque, wire.Answer
	c.send(a)
}

// send queues a frame for the writer.
func (c *conn) send(f *wire.Frame) {
	f.Language, f.Version, f.Serialize = "JAVA", protocolVersion, "JSON"
	b, err := f.Append(nil)
	if err != nil {
		c.s.Log.Printf("%v: %v", c.nc.RemoteAddr(), err)
	}
	c.out.Add(func(out []byte) []byte { return append(out, b...) })
}

// admit returns an error response if the request's signature is invalid, and nil otherwise.
func admit(o standin.Options, q *wire.Frame) *wire.Frame {
	if o.User == "" {
		return nil
	}
	if q.Fields["AccessKey"] == o.User && hmac.Equal([]byte(q.Fields["Signature"]), []byte(q.Signature(o.Password))) {
		return nil
	}
	return failure(wire.NoPermission, "the access key or the signature is wrong")
}
