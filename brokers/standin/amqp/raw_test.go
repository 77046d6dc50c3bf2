package amqp

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// rawClient sends raw AMQP, including malformed frames.
type rawClient struct {
	t      *testing.T
	nc     net.Conn
	frames *wire.Reader
	parts  map[uint16]*wire.Assembly
	beats  int
}

func openServer(t *testing.T) *Server {
	t.Helper()
	s, err := Open(t.Context(), standin.Options{Log: t.Output()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// connect opens a socket without a handshake.
func connect(t *testing.T, s *Server) *rawClient {
	t.Helper()
	nc, err := net.Dial("tcp", s.Clients.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nc.Close() })
	_ = nc.SetDeadline(time.Now().Add(20 * time.Second))
	c := &rawClient{t: t, nc: nc, frames: wire.NewReader(nc), parts: map[uint16]*wire.Assembly{}}
	c.frames.Max = wire.MaxFrame
	return c
}

func (c *rawClient) write(b []byte) {
	c.t.Helper()
	if _, err := c.nc.Write(b); err != nil {
		c.t.Fatal(err)
	}
}

func (c *rawClient) send(channel uint16, m wire.Method) {
	c.t.Helper()
	c.write(m.Append(nil, channel))
}

// next returns the next command with its message.
func (c *rawClient) next() (*wire.Command, error) {
	for {
		f, err := c.frames.Next()
		if err != nil {
			return nil, err
		}
		if f.Kind == wire.FrameHeartbeat {
			c.beats++
			continue
		}
		if c.parts[f.Channel] == nil {
			c.parts[f.Channel] = &wire.Assembly{}
		}
		if m, err := c.parts[f.Channel].Add(f); m != nil || err != nil {
			return m, err
		}
	}
}

func (c *rawClient) expect(id wire.ID) *wire.Command {
	c.t.Helper()
	m, err := c.next()
	if err != nil {
		c.t.Fatalf("waiting for %d.%d: %v", id>>16, uint16(id), err)
	}
	if m.ID != id {
		c.t.Fatalf("method %d.%d instead of %d.%d: %+v", m.ID>>16, uint16(m.ID), id>>16, uint16(id), m)
	}
	return m
}

func (c *rawClient) expectEnd() {
	c.t.Helper()
	if m, err := c.next(); err == nil {
		c.t.Errorf("got %+v, want a closed connection", m)
	}
}

// expectClose reads connection.close or channel.close.
func (c *rawClient) expectClose(id wire.ID, code uint16) string {
	c.t.Helper()
	m := c.expect(id)
	if m.ReplyCode != code {
		c.t.Errorf("closed with %d %s, want %d", m.ReplyCode, m.ReplyText, code)
	}
	return m.ReplyText
}

func startOk(mechanism, response string, capabilities ...any) wire.Method {
	return wire.Method{ID: wire.ConnectionStartOk, Mechanism: mechanism, Response: []byte(response), Locale: "en_US",
		Properties: wire.Fields("capabilities", wire.Fields(capabilities...))}
}

// handshake returns the bytes that open a connection and channel 1.
func handshake(heartbeat uint16) []byte {
	b := []byte(wire.Greeting)
	b = startOk("PLAIN", "\x00guest\x00guest", "consumer_cancel_notify", true, "authentication_failure_close", true).Append(b, 0)
	b = wire.Method{ID: wire.ConnectionTuneOk, ChannelMax: maxChannels, FrameMax: wire.MaxFrame, Heartbeat: heartbeat}.Append(b, 0)
	b = wire.Method{ID: wire.ConnectionOpen, VirtualHost: "/"}.Append(b, 0)
	return wire.Method{ID: wire.ChannelOpen}.Append(b, 1)
}

func (c *rawClient) open(heartbeat uint16) *rawClient {
	c.t.Helper()
	c.write(handshake(heartbeat))
	for _, id := range []wire.ID{wire.ConnectionStart, wire.ConnectionTune, wire.ConnectionOpenOk, wire.ChannelOpenOk} {
		c.expect(id)
	}
	return c
}

// declare declares a queue on channel 1.
func (c *rawClient) declare(queue string) {
	c.t.Helper()
	c.send(1, wire.Method{ID: wire.QueueDeclare, Queue: queue})
	c.expect(wire.QueueDeclareOk)
}

func (c *rawClient) consume(queue string) {
	c.t.Helper()
	c.send(1, wire.Method{ID: wire.BasicConsume, Queue: queue, ConsumerTag: "tag"})
	c.expect(wire.BasicConsumeOk)
}

// publish sends to a queue.
func publish(queue string, mandatory bool, body []byte) []byte {
	m := wire.Command{Method: wire.Method{ID: wire.BasicPublish, RoutingKey: queue, Mandatory: mandatory}, Body: body}
	return m.Append(nil, 1, wire.MaxFrame)
}

func TestGreeting(t *testing.T) {
	for _, hello := range []string{"AMQP\x00\x01\x00\x00", "GET / HTTP/1.1\r\n\r\n", "AMQP\x01\x01\x00\x0a"} {
		c := connect(t, openServer(t))
		c.write([]byte(hello))
		if got, err := io.ReadAll(c.nc); err != nil || string(got) != wire.Greeting {
			t.Errorf("%q was answered with %q, %v", hello, got, err)
		}
	}
}

func TestLoginOnTheWire(t *testing.T) {
	for _, c := range []struct {
		what string
		say  wire.Method
		code uint16 // 0 for a disconnect without connection.close
		text string
	}{
		{"wrong", startOk("PLAIN", "\x00guest\x00wrong", "authentication_failure_close", true), 403,
			"ACCESS_REFUSED - Login was refused using authentication mechanism PLAIN. For details see the broker logfile."},
		{"wrong, without authentication_failure_close", startOk("PLAIN", "\x00guest\x00wrong"), 0, ""},
		{"empty table", startOk("AMQPLAIN", ""), 502, "SYNTAX_ERROR - AMQPLAIN response invalid"},
		{"unknown mechanism", startOk("EXTERNAL", ""), 503, "COMMAND_INVALID - unknown authentication mechanism 'EXTERNAL'"},
		{"malformed", startOk("PLAIN", "guest"), 502, "SYNTAX_ERROR - PLAIN response invalid"},
	} {
		t.Run(c.what, func(t *testing.T) {
			cl := connect(t, openServer(t))
			cl.write([]byte(wire.Greeting))
			cl.expect(wire.ConnectionStart)
			cl.send(0, c.say)
			if c.code != 0 {
				if text := cl.expectClose(wire.ConnectionClose, c.code); text != c.text {
					t.Errorf("%s", text)
				}
				cl.send(0, wire.Method{ID: wire.ConnectionCloseOk})
			}
			cl.expectEnd()
		})
	}
}

func TestTuning(t *testing.T) {
	for _, c := range []struct {
		channels uint16
		frameMax uint32
		want     string
	}{
		{0, wire.MaxFrame, "NOT_ALLOWED - negotiated channel_max = 0 is not from 1 to 2047"},
		{2048, wire.MaxFrame, "NOT_ALLOWED - negotiated channel_max = 2048 is not from 1 to 2047"},
		{1, 0, "NOT_ALLOWED - negotiated frame_max = 0 is not from 4096 to 131072"},
		{1, 4095, "NOT_ALLOWED - negotiated frame_max = 4095 is not from 4096 to 131072"},
	} {
		cl := connect(t, openServer(t))
		cl.write([]byte(wire.Greeting))
		cl.expect(wire.ConnectionStart)
		cl.send(0, startOk("PLAIN", "\x00guest\x00guest"))
		cl.expect(wire.ConnectionTune)
		cl.send(0, wire.Method{ID: wire.ConnectionTuneOk, ChannelMax: c.channels, FrameMax: c.frameMax})
		if text := cl.expectClose(wire.ConnectionClose, wire.NotAllowed); text != c.want {
			t.Error(text)
		}
	}
}

func TestBrokenFrames(t *testing.T) {
	frame := func(kind byte, payload ...byte) []byte { return wire.AppendFrame(nil, kind, 1, payload) }
	header := func(class, weight byte, size uint64, properties ...byte) []byte {
		return frame(wire.FrameHeader, append(binary.BigEndian.AppendUint64([]byte{0, class, 0, weight}, size), properties...)...)
	}
	method := func(channel uint16, id wire.ID) []byte { return wire.Method{ID: id}.Append(nil, channel) }
	send := method(1, wire.BasicPublish)
	join := func(parts ...[]byte) []byte { return bytes.Join(parts, nil) }
	for _, c := range []struct {
		what string
		send []byte
		code uint16
	}{
		{"unknown kind", frame(9), 501},
		{"no end octet", []byte{wire.FrameMethod, 0, 1, 0, 0, 0, 1, 7, 7}, 501},
		{"too large", []byte{wire.FrameBody, 0, 1, 0, 2, 0, 1}, 501},
		{"enormous", []byte{wire.FrameBody, 0, 1, 0xFF, 0xFF, 0xFF, 0xFF}, 501},
		{"no method number", frame(wire.FrameMethod, 0, 60), 501},
		{"truncated arguments", frame(wire.FrameMethod, 0, 50, 0, 10, 0, 0, 9, 'q'), 501},
		{"octets left over", frame(wire.FrameMethod, 0, 60, 0, 80, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0), 501},
		{"malformed table", frame(wire.FrameMethod, 0, 50, 0, 10, 0, 0, 1, 'q', 0, 0, 0, 0, 3, 1, 'k', '?'), 502},
		{"header without method", header(60, 0, 1, 0, 0), 505},
		{"body without method", frame(wire.FrameBody, 0), 505},
		{"body without header", join(send, frame(wire.FrameBody, 0)), 505},
		{"method instead of header", join(send, send), 505},
		{"header instead of body", join(send, header(60, 0, 1, 0, 0), header(60, 0, 1, 0, 0)), 505},
		{"header of another class", join(send, header(50, 0, 1, 0, 0)), 505},
		{"weight", join(send, header(60, 1, 1, 0, 0)), 501},
		{"body too long", join(send, header(60, 0, 1, 0, 0), frame(wire.FrameBody, 0, 0)), 501},
		{"malformed properties", join(send, header(60, 0, 0, 0x80, 0)), 502},
		{"body on channel 0", wire.AppendFrame(nil, wire.FrameBody, 0, nil), 505},
		{"channel not open", method(2, wire.BasicQos), 504},
		{"header on a channel that is not open", wire.AppendFrame(nil, wire.FrameHeader, 2, nil), 505},
		{"channel opened twice", method(1, wire.ChannelOpen), 504},
		{"connection opened twice", method(0, wire.ConnectionOpen), 504},
		{"channel method on channel 0", method(0, wire.BasicQos), 503},
		{"connection method on a channel", method(1, wire.ConnectionOpen), 503},
		{"unknown method", method(1, 60<<16|99), 503},
		{"unknown class", method(1, 77<<16|1), 503},
	} {
		t.Run(c.what, func(t *testing.T) {
			cl := connect(t, openServer(t)).open(0)
			cl.write(c.send)
			t.Log(cl.expectClose(wire.ConnectionClose, c.code))
			_, _ = cl.nc.Write(method(0, wire.ConnectionCloseOk)) // the server may already have disconnected
			cl.expectEnd()
		})
	}
}

// TestNotServed requests every feature in NotServed, except the management API (see TestAdmin).
func TestNotServed(t *testing.T) {
	declare := func(a argument, value any) []byte {
		args := wire.Fields(a.name, value)
		if a.only != "" {
			args = args.With("x-queue-type", a.only)
		}
		return wire.Method{ID: wire.QueueDeclare, Queue: "q", Durable: true, Arguments: args}.Append(nil, 1)
	}
	consume := func(queue string, arguments ...any) []byte {
		return wire.Method{ID: wire.BasicConsume, Queue: queue, Arguments: wire.Fields(arguments...)}.Append(nil, 1)
	}
	copied := wire.Command{Method: wire.Method{ID: wire.BasicPublish}}
	copied.Message = copied.Message.With(wire.Fields("CC", wire.Array{"q"}))
	ask := map[string][]byte{
		alternateExchange: wire.Method{ID: wire.ExchangeDeclare, Exchange: "x", Type: "direct", Arguments: wire.Fields(alternateExchange, "y")}.Append(nil, 1),
		carbonCopies:      copied.Append(nil, 1, wire.MaxFrame),
		consumerCredit:    consume("there", "x-credit", wire.Table{}),
		consumerPriority:  consume("there", "x-priority", int32(1)),
		headersExchange:   wire.Method{ID: wire.ExchangeDeclare, Exchange: "x", Type: "headers"}.Append(nil, 1),
	}
	for id, m := range methods() {
		if m.serve == nil {
			ask[m.name] = wire.Method{ID: id}.Append(nil, 1)
		}
	}
	for _, a := range queueArguments() {
		ask[a.name] = declare(a, int32(1))
		for _, value := range a.refused {
			ask[a.name+"="+value] = declare(a, value)
		}
	}
	for _, what := range NotServed() {
		if what == management {
			continue
		}
		t.Run(what, func(t *testing.T) {
			cl := connect(t, openServer(t)).open(0)
			cl.declare("there")
			if ask[what] == nil {
				t.Fatal("no test case for this feature")
			}
			cl.write(ask[what])
			if text := cl.expectClose(wire.ConnectionClose, wire.NotImplemented); text != "NOT_IMPLEMENTED - "+what+" is not supported by mqlab's simulated broker" {
				t.Error(text)
			}
		})
	}
}

// Every use of a predeclared headers exchange is refused.
func TestPredeclaredHeadersExchanges(t *testing.T) {
	for _, m := range []wire.Method{
		{ID: wire.QueueBind, Queue: "there", Exchange: "amq.match"},
		{ID: wire.BasicPublish, Exchange: "amq.headers"},
		{ID: wire.QueueDeclare, Queue: "q", Arguments: wire.Fields("x-dead-letter-exchange", "amq.headers")},
	} {
		cl := connect(t, openServer(t)).open(0)
		cl.declare("there")
		cl.write((&wire.Command{Method: m}).Append(nil, 1, wire.MaxFrame))
		cl.expectClose(wire.ConnectionClose, wire.NotImplemented)
	}
}
