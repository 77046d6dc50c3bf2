package amqp

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
	"github.com/mqlab/mqlab/internal/short"
)

// TestReturnBeforeConfirm looks at the order on the wire.
func TestReturnBeforeConfirm(t *testing.T) {
	c := connect(t, openServer(t)).open(0)
	c.send(1, wire.Method{ID: wire.ConfirmSelect})
	c.expect(wire.ConfirmSelectOk)
	c.write(publish("nowhere", true, []byte("body")))
	if m := c.expect(wire.BasicReturn); m.ReplyCode != wire.NoRoute || m.ReplyText != "NO_ROUTE" || string(m.Body) != "body" {
		t.Errorf("%+v", m)
	}
	if m := c.expect(wire.BasicAck); m.DeliveryTag != 1 || m.Multiple {
		t.Errorf("%+v", m)
	}
}

// consume-ok precedes the first delivery.
func TestAnswerBeforeDelivery(t *testing.T) {
	c := connect(t, openServer(t)).open(0)
	c.declare("q")
	c.write(publish("q", false, nil))
	c.consume("q")
	c.expect(wire.BasicDeliver)
	c.send(1, wire.Method{ID: wire.BasicNack, DeliveryTag: 1, Requeue: true})
	if m := c.expect(wire.BasicDeliver); m.ConsumerTag != "tag" || m.DeliveryTag != 2 || !m.Redelivered {
		t.Errorf("%+v", m)
	}
}

func TestClassicQueueAcceptsALeaderLocator(t *testing.T) {
	c := connect(t, openServer(t)).open(0)
	c.send(1, wire.Method{ID: wire.QueueDeclare, Queue: "q", Arguments: wire.Fields("x-queue-leader-locator", "client-local")})
	c.expect(wire.QueueDeclareOk)
}

func TestNoWait(t *testing.T) {
	c := connect(t, openServer(t)).open(0)
	for _, m := range []wire.Method{
		{ID: wire.QueueDeclare, Queue: "q"},
		{ID: wire.QueueBind, Queue: "q", Exchange: "amq.fanout"},
		{ID: wire.ConfirmSelect},
		{ID: wire.BasicConsume, ConsumerTag: "tag"}, // the queue declared last
		{ID: wire.BasicCancel, ConsumerTag: "tag"},
		{ID: wire.QueuePurge, Queue: "q"},
		{ID: wire.QueueDelete, Queue: "q"},
	} {
		m.NoWait = true
		c.send(1, m)
	}
	c.send(1, wire.Method{ID: wire.BasicQos})
	c.expect(wire.BasicQosOk)
}

// A channel number is reusable after either side closes the channel.
func TestChannelNumberIsFreeAgain(t *testing.T) {
	c := connect(t, openServer(t)).open(0)
	c.send(1, wire.Method{ID: wire.ChannelClose, ReplyCode: 200})
	c.expect(wire.ChannelCloseOk)
	c.send(1, wire.Method{ID: wire.ChannelOpen})
	c.expect(wire.ChannelOpenOk)
	c.send(1, wire.Method{ID: wire.BasicAck, DeliveryTag: 9})
	c.expectClose(wire.ChannelClose, wire.PreconditionFailed)
	c.write(publish("q", false, []byte("thrown away"))) // sent before the client reads channel.close
	c.send(1, wire.Method{ID: wire.ChannelCloseOk})
	c.send(1, wire.Method{ID: wire.ChannelOpen})
	c.expect(wire.ChannelOpenOk)
}

func TestChannelMax(t *testing.T) {
	c := connect(t, openServer(t)).open(0)
	for id := uint16(2); id <= maxChannels; id++ {
		c.send(id, wire.Method{ID: wire.ChannelOpen})
		c.expect(wire.ChannelOpenOk)
	}
	c.send(maxChannels+1, wire.Method{ID: wire.ChannelOpen})
	want := "NOT_ALLOWED - number of channels opened (2047) has reached the negotiated channel_max (2047)"
	if text := c.expectClose(wire.ConnectionClose, wire.NotAllowed); text != want {
		t.Error(text)
	}
}

// The server lets the client hang up first. Some clients treat EOF right after
// connection.close-ok as a broken connection, and one client then hangs.
func TestClientHangsUpFirst(t *testing.T) {
	c := connect(t, openServer(t)).open(0)
	c.send(0, wire.Method{ID: wire.ConnectionClose, ReplyCode: 200})
	c.expect(wire.ConnectionCloseOk)
	_ = c.nc.SetDeadline(time.Now().Add(100 * time.Millisecond))
	if _, err := c.next(); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error(err)
	}
}

// The server sends heartbeats and disconnects a client that is silent for two intervals.
func TestHeartbeats(t *testing.T) {
	short.Skip(t)
	c := connect(t, openServer(t)).open(1)
	start := time.Now()
	c.expectEnd()
	if took := time.Since(start); c.beats < 3 || took < 2*time.Second || took > 4*time.Second {
		t.Errorf("%d heartbeats, cut after %v", c.beats, took)
	}
}

// An oversized message is refused at its header, before any allocation.
func TestTooLargeMessage(t *testing.T) {
	c := connect(t, openServer(t)).open(0)
	c.send(1, wire.Method{ID: wire.BasicPublish})
	c.write(wire.AppendFrame(nil, wire.FrameHeader, 1, []byte{0, 60, 0, 0, 0, 0, 0, 0x7F, 0, 0, 0, 0, 0, 0}))
	c.expectClose(wire.ChannelClose, wire.PreconditionFailed)
}

// waiting returns the unwritten bytes in the outbox of the queue's owner.
func waiting(s *Server, queue string) (ready, octets int) {
	_ = s.b.do(func() error {
		q := s.b.queues[queue]
		ready, octets = q.ready.len(), q.owner.out.Waiting()
		return nil
	})
	return ready, octets
}

// A client that does not read neither blocks other clients nor exhausts memory.
func TestClientThatDoesNotRead(t *testing.T) {
	s := openServer(t)
	deaf := connect(t, s).open(0)
	deaf.send(1, wire.Method{ID: wire.QueueDeclare, Queue: "q", Exclusive: true})
	deaf.expect(wire.QueueDeclareOk)
	deaf.consume("q")

	c := connect(t, s).open(0)
	c.send(1, wire.Method{ID: wire.ConfirmSelect})
	c.expect(wire.ConfirmSelectOk)
	body := bytes.Repeat([]byte("x"), 100_000)
	const n = 400 // 40 MB, more than the sockets hold
	for range n {
		c.write(publish("q", false, body))
		c.expect(wire.BasicAck)
	}
	if ready, octets := waiting(s, "q"); ready == 0 || octets > 2*outboxHigh {
		t.Errorf("%d ready, %d octets waiting", ready, octets)
	}
	for range n { // all messages arrive once the client reads
		deaf.expect(wire.BasicDeliver)
	}
}

// The server stops reading requests from a client that does not read responses.
func TestClientThatAsksAndDoesNotRead(t *testing.T) {
	s := openServer(t)
	c := connect(t, s).open(0)
	c.send(1, wire.Method{ID: wire.QueueDeclare, Queue: "q", Exclusive: true})
	c.expect(wire.QueueDeclareOk)
	body := bytes.Repeat([]byte("x"), 1_000_000)
	const n = 30 // 30 MB, more than the sockets and the outbox hold
	for range n {
		c.write(publish("q", false, body))
	}
	c.write(bytes.Repeat(wire.Method{ID: wire.BasicGet, Queue: "q", NoAck: true}.Append(nil, 1), n))
	for range n {
		if m := c.expect(wire.BasicGetOk); len(m.Body) != len(body) {
			t.Fatal(len(m.Body))
		}
		if _, octets := waiting(s, "q"); octets > outboxLimit+2*len(body) {
			t.Errorf("%d octets waiting", octets)
		}
	}
}

// A partly received request does not delay the previous response.
func TestHalfAFrame(t *testing.T) {
	c := connect(t, openServer(t)).open(0)
	qos := wire.Method{ID: wire.BasicQos}.Append(nil, 1)
	c.write(append(bytes.Clone(qos), qos[:5]...))
	c.expect(wire.BasicQosOk)
	c.write(qos[5:])
	c.expect(wire.BasicQosOk)
}

// FuzzFrame sends random bytes before or after the handshake. The connection must close
// without a panic or leftover state.
func FuzzFrame(f *testing.F) {
	f.Add(false, []byte(wire.Greeting))
	f.Add(false, handshake(0))
	f.Add(true, publish("q", true, []byte("body")))
	var session []byte
	for _, m := range []wire.Command{
		{Method: wire.Method{ID: wire.QueueDeclare, Queue: "q", Arguments: wire.Fields("x-message-ttl", int32(0), "x-dead-letter-exchange", "", "x-max-length", int32(1))}},
		{Method: wire.Method{ID: wire.BasicConsume, Queue: "q"}},
		{Method: wire.Method{ID: wire.BasicPublish, RoutingKey: "q"}},
		{Method: wire.Method{ID: wire.BasicNack, DeliveryTag: 1, Requeue: true}},
		{Method: wire.Method{ID: wire.BasicAck, DeliveryTag: 2}},
		{Method: wire.Method{ID: wire.ChannelClose}},
	} {
		session = m.Append(session, 1, wire.MaxFrame)
	}
	f.Add(true, session)
	f.Add(true, []byte{wire.FrameBody, 0, 1, 0xFF, 0xFF, 0xFF, 0xFF})
	s, err := Open(f.Context(), standin.Options{})
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = s.Close() })
	f.Fuzz(func(t *testing.T, shakeHands bool, data []byte) {
		b := newBroker()
		client, server := net.Pipe()
		go func() { _, _ = io.Copy(io.Discard, client) }()
		go func() {
			if shakeHands {
				_, _ = client.Write(handshake(0))
			}
			_, _ = client.Write(data)
			_ = client.Close()
		}()
		newConn(&Server{b: b, user: "guest", password: "guest", Door: s.Door}, server).serve()
		for _, q := range b.queues {
			if q.unacked != 0 || len(q.consumers) != 0 || q.owner != nil {
				t.Errorf("queue %q: %d unacknowledged, %d consumers", q.name, q.unacked, len(q.consumers))
			}
		}
	})
}
