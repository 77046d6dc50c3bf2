package amqp

import (
	"bytes"
	"errors"
	"io"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// whole has every property and a body of several frames.
func whole(by Method) Command {
	p := Properties{ContentType: "type", ContentEncoding: "enc", Headers: sample(), DeliveryMode: 2, CorrelationID: "corr", ReplyTo: "reply",
		Expiration: "500", MessageID: "id", Timestamp: 1_700_000_000, Type: "t", UserID: "guest", AppID: "app", ClusterID: "cluster", present: 0xFFFC}
	return Command{Method: by, Message: p, Body: bytes.Repeat([]byte("0123456789"), 1000)}
}

// follow reads to EOF and returns the commands of channel 1 and the raw bytes.
func follow(t *testing.T, r io.Reader) (commands []Command, raw []byte, err error) {
	t.Helper()
	var a Assembly
	frames := NewReader(r)
	for {
		f, err := frames.Next()
		if errors.Is(err, io.EOF) {
			return commands, raw, nil
		}
		if err != nil {
			return commands, raw, err
		}
		raw = append(raw, f.Raw...)
		if f.Channel != 1 {
			continue
		}
		c, err := a.Add(f)
		if err != nil {
			return commands, raw, err
		}
		if c != nil {
			commands = append(commands, *c)
		}
	}
}

// TestListening reads both directions like a proxy, which must decode every command and
// forward every byte.
func TestListening(t *testing.T) {
	for direction, said := range map[string][]Command{
		"client": {
			{Method: Method{ID: BasicConsume, Queue: "q", Arguments: Table{}}},
			whole(Method{ID: BasicPublish, Exchange: "x", RoutingKey: "k", Mandatory: true}),
			{Method: Method{ID: BasicGet, Queue: "q"}},
			{Method: Method{ID: BasicAck, DeliveryTag: 1, Multiple: true}},
			{Method: Method{ID: BasicNack, DeliveryTag: 2, Requeue: true}},
			{Method: Method{ID: BasicReject, DeliveryTag: 3}},
			{Method: Method{ID: TxCommit}},
		},
		"server": {
			{Method: Method{ID: QueueDeclareOk, Queue: "q", MessageCount: 3}},
			{Method: Method{ID: BasicConsumeOk, ConsumerTag: "tag"}},
			whole(Method{ID: BasicDeliver, ConsumerTag: "tag", DeliveryTag: 1, Redelivered: true, RoutingKey: "q"}),
			whole(Method{ID: BasicGetOk, DeliveryTag: 2, MessageCount: 1}),
			whole(Method{ID: BasicReturn, ReplyCode: NoRoute, ReplyText: "NO_ROUTE"}),
			{Method: Method{ID: BasicDeliver, DeliveryTag: 3}}, // without properties and body
		},
	} {
		t.Run(direction, func(t *testing.T) {
			var sent []byte
			for _, c := range said {
				sent = c.Append(sent, 1, MinFrame)
				sent = AppendFrame(sent, FrameHeartbeat, 0, nil)
			}
			got, raw, err := follow(t, bytes.NewReader(sent))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(said, got, cmp.AllowUnexported(Method{}, Properties{})); diff != "" {
				t.Error(diff)
			}
			if !bytes.Equal(raw, sent) {
				t.Error("the raw bytes differ from the input")
			}
		})
	}
}

// A server may be configured with a frame limit above the default.
func TestLargeFrames(t *testing.T) {
	const size = 3 * MaxFrame
	sent := AppendFrame(AppendFrame(nil, FrameBody, 1, make([]byte, size)), FrameBody, 1, []byte("next"))
	r := NewReader(bytes.NewReader(sent))
	if _, err := r.Next(); err == nil {
		t.Error("a large frame was accepted before tuning")
	}
	r.Max = size + frameOverhead
	if f, err := r.Next(); err != nil || len(f.Payload) != size {
		t.Error(len(f.Payload), err)
	}
	if f, err := r.Next(); err != nil || string(f.Payload) != "next" {
		t.Errorf("%q %v", f.Payload, err)
	}
}

func TestProperties(t *testing.T) {
	c := whole(Method{ID: BasicPublish})
	raw := c.Message.append(nil)
	for n := range len(raw) {
		d := &decoder{b: raw[:n]}
		if new(Properties).read(d); d.finish() == nil {
			t.Errorf("%d of %d octets were accepted as properties", n, len(raw))
		}
	}
	var got Properties
	changed := c.Message.WithoutExpiration().With(Fields("only", "one"))
	d := &decoder{b: changed.append(nil)}
	got.read(d)
	want := c.Message
	want.Headers, want.Expiration, want.present = Fields("only", "one"), "", 0xFEFC
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(Properties{})); diff != "" || d.finish() != nil {
		t.Error(diff, d.err)
	}
}

// Every decodable command survives a round trip.
func FuzzFrames(f *testing.F) {
	for _, c := range []Command{whole(Method{ID: BasicDeliver}), {Method: Method{ID: QueueDeclare, Queue: "q"}}, {Method: Method{ID: BasicNack}}} {
		f.Add(c.Append(nil, 1, MinFrame))
	}
	f.Add([]byte{FrameBody, 0, 1, 0xFF, 0xFF, 0xFF, 0xFF})
	f.Fuzz(func(t *testing.T, raw []byte) {
		commands, passed, _ := follow(t, bytes.NewReader(raw))
		if !bytes.HasPrefix(raw, passed) {
			t.Error("octets were changed")
		}
		for _, c := range commands {
			once := c.Append(nil, 1, MinFrame)
			again, _, err := follow(t, bytes.NewReader(once))
			if err != nil || len(again) != 1 || !bytes.Equal(again[0].Append(nil, 1, MinFrame), once) {
				t.Errorf("%+v became %+v, %v", c, again, err)
			}
		}
	})
}
