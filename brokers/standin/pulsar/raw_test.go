package pulsar

import (
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"net"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// raw is a client that sends arbitrary frames.
type raw struct {
	*testing.T
	s  *Server
	nc net.Conn
}

func open(t *testing.T, o standin.Options) *Server {
	t.Helper()
	s, err := Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// dial connects without a greeting.
func dial(t *testing.T, s *Server) *raw {
	t.Helper()
	u, err := url.Parse(s.URL())
	if err != nil {
		t.Fatal(err)
	}
	nc, err := net.Dial("tcp", u.Host)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nc.Close() })
	if err := nc.SetDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	return &raw{t, s, nc}
}

// enter connects, on a server that has the topic t.
func enter(t *testing.T) *raw {
	t.Helper()
	s := open(t, standin.Options{})
	r := dial(t, s)
	if status, _ := r.ask(http.MethodPut, "persistent/public/default/t"); status != http.StatusNoContent {
		t.Fatalf("create a topic: HTTP %d", status)
	}
	r.send(wire.Connect, wire.Body(nil).Text(1, "test").Number(4, 20), nil)
	if c := r.next(); c.Kind != wire.Connected {
		t.Fatalf("connect: got command %d", c.Kind)
	}
	return r
}

func (r *raw) send(kind int, b wire.Body, payload []byte) {
	r.Helper()
	if _, err := r.nc.Write(wire.Append(nil, kind, b, payload)); err != nil {
		r.Fatal(err)
	}
}

// next returns the next command that is not a ping.
func (r *raw) next() wire.Frame {
	r.Helper()
	for {
		c, err := wire.Read(r.nc)
		if err != nil {
			r.Fatal(err)
		}
		if c.Kind != wire.Ping {
			return c
		}
	}
}

// call sends a command and returns the next command, which must be of the kind want.
func (r *raw) call(kind int, b wire.Body, want int) wire.Frame {
	r.Helper()
	r.send(kind, b, nil)
	f := r.next()
	if f.Kind != want {
		r.Fatalf("command %d: got command %d %q, want %d", kind, f.Kind, f.Text(3), want)
	}
	return f
}

// ended waits for the server to hang up.
func (r *raw) ended() {
	r.Helper()
	for {
		_, err := wire.Read(r.nc)
		var timeout net.Error
		if errors.As(err, &timeout) && timeout.Timeout() {
			r.Fatal("the connection is still open")
		}
		if err != nil {
			return
		}
	}
}

// refused reads an error of that code.
func (r *raw) refused(what string, request, code uint64) {
	r.Helper()
	c := r.next()
	if c.Kind != wire.Error || c.Number(1, 0) != request || c.Number(2, 0) != code {
		r.Errorf("%s: got command %d %v %q, want error %d", what, c.Kind, c.Numbers, c.Text(3), code)
	}
}

// ask sends an admin API request.
func (r *raw) ask(method, path string) (status int, answer string) {
	r.Helper()
	req, err := http.NewRequestWithContext(context.WithoutCancel(r.Context()), method, "http://"+r.s.Admin.Addr().String()+"/admin/v2/"+path, nil)
	if err != nil {
		r.Fatal(err)
	}
	req.Close = true
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		r.Fatal(err)
	}
	defer res.Body.Close() //nolint:errcheck // read-only
	b, err := io.ReadAll(res.Body)
	if err != nil {
		r.Fatal(err)
	}
	return res.StatusCode, string(b)
}

// message returns a payload with its checksum; its body is x.
func message(meta wire.Body) []byte {
	m := binary.BigEndian.AppendUint32(nil, uint32(len(meta)))
	m = append(append(m, meta...), 'x')
	out := binary.BigEndian.AppendUint16(nil, wire.ChecksumMagic)
	out = binary.BigEndian.AppendUint32(out, crc32.Checksum(m, crc32.MakeTable(crc32.Castagnoli)))
	return append(out, m...)
}

// meta returns minimal message metadata.
func meta() wire.Body { return wire.Body(nil).Text(1, "p").Number(2, 0).Number(3, 1) }

const topicName = "persistent://public/default/t"

func subscribeBody(id, request uint64, k kind) wire.Body {
	return wire.Body(nil).Text(1, topicName).Text(2, "s").Number(3, uint64(k)).Number(4, id).Number(5, request).Number(13, 1)
}

func producerBody(id, request uint64) wire.Body {
	return wire.Body(nil).Text(1, topicName).Number(2, id).Number(3, request)
}
