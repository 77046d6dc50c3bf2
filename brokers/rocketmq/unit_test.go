package rocketmq

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/brokers/standin/remoting"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

func TestCheck(t *testing.T) {
	long := strings.Repeat("x", maxName+1)
	for _, d := range []brokers.Destination{
		{}, {Topic: "a b"}, {Topic: "%RETRY%t"},
		{Topic: "заказы"}, {Topic: long}, {Topic: "t", Group: "a b"}, {Topic: "t", Group: long},
		{Topic: "t", DLQ: &brokers.Place{Topic: "a b"}}, {Topic: "t", DLQ: &brokers.Place{Topic: "mine", Settings: brokers.Settings{"by": "broker"}}},
	} {
		if err := (Driver{}).Check(d); err == nil {
			t.Errorf("%+v was accepted", d)
		}
	}
	if err := (Driver{}).Check(brokers.Destination{Topic: "orders-1_a|b", Group: "readers"}); err != nil {
		t.Error(err)
	}
}

func TestVersion(t *testing.T) {
	for n, want := range map[int]string{213: "4.0.0", 411: "4.9.9", 413: "5.0.0", 493: "5.4.0", 512: "5.5.0", 513: "5.5.0"} {
		if got := version(n); got != want {
			t.Errorf("%d is %s, want %s", n, got, want)
		}
	}
}

// Partial credentials and unknown settings are errors, which never reveal the secret.
func TestSettings(t *testing.T) {
	for _, text := range []string{"rocketmq://h:1?admin=x", "rocketmq://key@h:1", "rocketmq://h:1/namespace"} {
		if _, _, err := settings(brokertest.Address(t, text)); err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
	hostPort, a, err := settings(brokertest.Address(t, "rocketmq://key:s3cr%2Ft@h?tls=true"))
	if err != nil || hostPort != "h:9876" || a.cred.SecretKey != "s3cr/t" || !a.tls {
		t.Errorf("%s, %+v, %v", hostPort, a, err)
	}
}

// A request that a busy server dropped is retried.
func TestBusyServer(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close() //nolint:errcheck // the test is over
	go func() {      // ends with the connection
		nc, err := ln.Accept()
		for code := wire.SystemBusy; err == nil; code = wire.Success {
			var q *wire.Frame
			if q, err = wire.Read(nc); err == nil {
				b, _ := (&wire.Frame{Code: code, Opaque: q.Opaque, Flag: wire.Answer}).Append(nil)
				_, err = nc.Write(b)
			}
		}
	}()
	l, err := dial(t.Context(), ln.Addr().String(), access{})
	if err != nil {
		t.Fatal(err)
	}
	defer l.close()
	if _, err := l.ask(t.Context(), wire.Heartbeat, nil, nil); err != nil {
		t.Error(err)
	}
}

// Values that contain RocketMQ's separators survive a round trip.
func TestMessageComesBack(t *testing.T) {
	for _, m := range []brokers.Message{
		{ID: "a\x01b\x02c", Key: "two keys \x00", Type: "100%25", CorrelationID: "\xff\xfe", TraceID: "", Body: []byte{}},
		{ID: "%zz", Key: "k", Type: "ü", CorrelationID: "a+b", TraceID: "  ", Body: []byte{0}},
	} {
		w := toWire("t", m)
		received := &wire.Message{Body: w.Body, Properties: wire.ParseProperties(w.MarshallProperties())}
		got := fromWire(received)
		got.Headers = nil // Headers holds the encoded properties
		if diff := cmp.Diff(m, got); diff != "" {
			t.Errorf("sent (-) and received (+):\n%s", diff)
		}
	}
}

// fixture starts a simulated broker with a prepared destination.
func fixture(t *testing.T) (brokers.Address, brokers.Destination) {
	t.Helper()
	s, err := remoting.Open(context.WithoutCancel(t.Context()), standin.Options{}) // the consumers end after the test
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() }) //nolint:errcheck // never fails
	at := brokertest.Address(t, s.URL())
	d := brokers.Destination{Topic: "orders", Group: "readers"}
	if err := (Driver{}).Prepare(t.Context(), at, d); err != nil {
		t.Fatal(err)
	}
	return at, d
}

func consume(t *testing.T, at brokers.Address, d brokers.Destination, instance string) brokers.Consumer {
	t.Helper()
	c, err := (Driver{}).OpenConsumer(t.Context(), at, d, brokers.ConsumerOptions{Settings: brokers.Settings{"instance": instance}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close(context.Background()) }) //nolint:errcheck // the test's context is over by then
	return c
}

// send sends m1.
func send(t *testing.T, at brokers.Address, d brokers.Destination) {
	t.Helper()
	publish(t, at, d, brokers.Message{ID: "m1", Body: []byte("x")})
}

func publish(t *testing.T, at brokers.Address, d brokers.Destination, messages ...brokers.Message) {
	t.Helper()
	p, err := (Driver{}).OpenProducer(t.Context(), at, d, brokers.ProducerOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close(t.Context()) //nolint:errcheck // never fails
	for _, m := range messages {
		if _, err := p.Send(t.Context(), m); err != nil {
			t.Fatal(err)
		}
	}
}

// The simulated broker passes the readiness check.
func TestTry(t *testing.T) {
	at, _ := fixture(t)
	if version, err := brokers.Try(t.Context(), Driver{}, at); err != nil || version != "5.4.0" {
		t.Errorf("version %q, %v", version, err)
	}
}

// Prepare refuses an existing topic with a different queue count.
func TestPrepareOtherQueues(t *testing.T) {
	at, d := fixture(t)
	s, err := open(t.Context(), at, "")
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	if _, err := s.broker.ask(t.Context(), wire.CreateTopic, fields{"topic": "orders", "readQueueNums": "4", "writeQueueNums": "4", "perm": "6"}, nil); err != nil {
		t.Fatal(err)
	}
	if err := (Driver{}).Prepare(t.Context(), at, d); !errors.Is(err, brokers.ErrRefused) {
		t.Errorf("prepare: %v", err)
	}
}

// After a queue is reassigned, the previous owner's ack is refused and the new owner gets
// the message.
func TestAckAfterTheQueueMoved(t *testing.T) {
	at, d := fixture(t)
	send(t, at, d)
	late := receive(t, consume(t, at, d, "2"))
	other := receive(t, consume(t, at, d, "1")) // the first name gets the only queue
	if err := late.Ack(t.Context()); !errors.Is(err, brokers.ErrAckRefused) {
		t.Errorf("the late ack: %v", err)
	}
	if err := other.Ack(t.Context()); err != nil {
		t.Error(err)
	}
}

// A consumer reports a deleted group and does not recreate it.
func TestDeletedGroup(t *testing.T) {
	at, d := fixture(t)
	c := consume(t, at, d, "")
	if err := (Driver{}).Remove(t.Context(), at, d); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Receive(t.Context()); !errors.Is(err, brokers.ErrRefused) {
		t.Errorf("receive: %v", err)
	}
	if _, err := (Driver{}).OpenConsumer(t.Context(), at, d, brokers.ConsumerOptions{}); !errors.Is(err, brokers.ErrNotFound) {
		t.Errorf("the topic was recreated: %v", err)
	}
}

// A pull must not commit an offset: a stale offset sent after an ack would undo the ack.
func TestAckIsNotUndone(t *testing.T) {
	at, d := fixture(t)
	i, err := (Driver{}).OpenInspector(t.Context(), at)
	if err != nil {
		t.Fatal(err)
	}
	defer i.Close() //nolint:errcheck // never fails
	c := consume(t, at, d, "")
	for n := range 150 {
		send(t, at, d)
		if err := receive(t, c).Ack(t.Context()); err != nil {
			t.Fatal(err)
		}
		st, err := i.State(t.Context(), d)
		if err != nil {
			t.Fatal(err)
		}
		if st.Left != 0 {
			t.Fatalf("after ack %d the broker still counts %d message(s)", n+1, st.Left)
		}
	}
}

// An ack with a cancelled context has no effect and can be retried.
func TestAckRespectsContext(t *testing.T) {
	at, d := fixture(t)
	send(t, at, d)
	m := receive(t, consume(t, at, d, ""))
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := m.Ack(ended); !errors.Is(err, context.Canceled) {
		t.Errorf("with a cancelled context: %v", err)
	}
	if err := m.Ack(t.Context()); err != nil {
		t.Error(err)
	}
}

// Marks and receipts include the message's position and the group's plain name.
func TestFields(t *testing.T) {
	at, d := fixture(t)
	d.Suffix = "run1"
	if err := (Driver{}).Prepare(t.Context(), at, d); err != nil {
		t.Fatal(err)
	}
	p, err := (Driver{}).OpenProducer(t.Context(), at, d, brokers.ProducerOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close(t.Context()) //nolint:errcheck // never fails
	r, err := p.Send(t.Context(), brokers.Message{ID: "m1", Body: []byte("x")})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Fields) != 3 || r.Fields[1] != (brokers.Field{Key: "offset", Value: "0"}) || len(r.Fields[2].Value) != 32 {
		t.Errorf("the receipt: %v", r.Fields)
	}
	m := receive(t, consume(t, at, d, ""))
	want := []brokers.Field{{Key: "partitionOrQueue", Value: "0"}, {Key: "offset", Value: "0"}, {Key: "consumerGroup", Value: "readers"}}
	if diff := cmp.Diff(want, m.Marks().Fields); diff != "" {
		t.Error(diff)
	}
	if err := m.Ack(t.Context()); err != nil {
		t.Error(err)
	}
}

// receive takes m1.
func receive(t *testing.T, c brokers.Consumer) brokers.Delivery {
	t.Helper()
	m, err := c.Receive(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if m.Message().ID != "m1" {
		t.Fatalf("received %s, want m1", m.Message().ID)
	}
	return m
}
