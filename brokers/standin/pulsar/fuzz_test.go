package pulsar

import (
	"bytes"
	"testing"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// FuzzFrame feeds the decoders of everything that a client can send.
func FuzzFrame(f *testing.F) {
	f.Add(wire.Append(nil, wire.Connect, wire.Body(nil).Text(1, "x").Number(4, 20), nil))
	f.Add(wire.Append(nil, wire.Send, wire.Body(nil).Number(1, 1), message(meta().Number(11, 3).Text(6, "key"))))
	f.Add(wire.Append(nil, wire.Ack, wire.Body(nil).Number(1, 1).Number(2, 1).Blob(3, wire.Body(nil).Number(1, 1).Number(2, 1<<60)).Number(8, 1), nil))
	f.Add(wire.Append(nil, wire.Redeliver, wire.Body(nil).Number(1, 1).Blob(2, []byte{0xff}), nil))
	f.Add(wire.Append(nil, wire.Subscribe, subscribeBody(2, 2, keyShared), nil))
	f.Add(wire.Append(nil, wire.Flow, wire.Body(nil).Number(1, 1).Number(2, ^uint64(0)), nil))
	f.Fuzz(func(t *testing.T, raw []byte) {
		b := newBroker("127.0.0.1:1")
		b.create("t")
		c := newConn(b, nil, "")
		c.handle(wire.Frame{Kind: wire.Subscribe, Fields: mustDecode(t, subscribeBody(1, 1, keyShared))})
		c.handle(wire.Frame{Kind: wire.Producer, Fields: mustDecode(t, producerBody(1, 1))})
		r := bytes.NewReader(raw)
		for {
			cmd, err := wire.Read(r)
			if err != nil {
				break
			}
			c.handle(cmd)
		}
		for _, s := range b.topics["t"].subs {
			if n := s.backlog(); n < 0 || n > int64(s.t.end()) {
				t.Errorf("the backlog is %d of %d", n, s.t.end())
			}
		}
		c.leave()
	})
}

func mustDecode(t *testing.T, b wire.Body) wire.Fields {
	t.Helper()
	f, err := wire.Decode(b)
	if err != nil {
		t.Fatal(err)
	}
	return f
}
