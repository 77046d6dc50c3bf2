package kafka_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/kafka"
	"github.com/mqlab/mqlab/brokers/standin"
)

// everywhere runs a test on the simulated broker and, if configured, on the real broker.
func everywhere(t *testing.T, f func(t *testing.T, at brokers.Address)) {
	t.Run("embedded", func(t *testing.T) { f(t, brokertest.Address(t, startFake(t, standin.Options{}).URL())) })
	t.Run("real", func(t *testing.T) { f(t, brokertest.RealBroker(t, kafka.Driver{})) })
}

// topic creates a topic with messages for the duration of the test.
func topic(t *testing.T, at brokers.Address, ids ...string) brokers.Destination {
	t.Helper()
	d := brokers.Destination{Topic: "group", Suffix: strings.ToLower(rand.Text()[:10])}
	must(t, kafka.Driver{}.Prepare(t.Context(), at, d))
	t.Cleanup(func() { must(t, kafka.Driver{}.Remove(context.WithoutCancel(t.Context()), at, d)) })
	p, err := kafka.Driver{}.OpenProducer(t.Context(), at, d, brokers.ProducerOptions{})
	must(t, err)
	for _, id := range ids {
		_, err := p.Send(t.Context(), brokers.Message{ID: id, Body: []byte(id)})
		must(t, err)
	}
	must(t, p.Close(t.Context()))
	return d
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func consumer(t *testing.T, at brokers.Address, d brokers.Destination, o brokers.ConsumerOptions) brokers.Consumer {
	t.Helper()
	c, err := kafka.Driver{}.OpenConsumer(t.Context(), at, d, o)
	must(t, err)
	t.Cleanup(func() { must(t, c.Close(context.WithoutCancel(t.Context()))) })
	return c
}

func take(t *testing.T, c brokers.Consumer, id string) brokers.Delivery {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	d, err := c.Receive(ctx)
	must(t, err)
	if d.Message().ID != id {
		t.Fatalf("received %q, want %q", d.Message().ID, id)
	}
	return d
}

func state(t *testing.T, at brokers.Address, d brokers.Destination) brokers.State {
	t.Helper()
	i, err := kafka.Driver{}.OpenInspector(t.Context(), at)
	must(t, err)
	st, err := i.State(t.Context(), d)
	must(t, errors.Join(err, i.Close()))
	return st
}

// A restarted static member does not wait for its predecessor's session, and the state stays idle.
func TestStaticMember(t *testing.T) {
	everywhere(t, func(t *testing.T, at brokers.Address) {
		d := topic(t, at, "m1", "m2")
		o := brokers.ConsumerOptions{Settings: brokers.Settings{"instance": "pod", "session": "30s"}}
		first := consumer(t, at, d, o)
		take(t, first, "m1")
		must(t, first.Close(t.Context())) // does not leave the group
		if st := state(t, at, d); !st.Idle || *st.Figures["members"] != 1 || st.Figures["committed"] != nil || st.Left != 2 {
			t.Errorf("after the first: idle %t, members %d, committed %v, left %d", st.Idle, *st.Figures["members"], st.Figures["committed"], st.Left)
		}
		start := time.Now()
		second := consumer(t, at, d, o)
		must(t, take(t, second, "m1").Ack(t.Context()))
		if took := time.Since(start); took > 10*time.Second {
			t.Errorf("redelivery took %v", took)
		}
		if st := state(t, at, d); *st.Figures["committed"] != 1 || st.Left != 1 {
			t.Errorf("committed %d, left %d", *st.Figures["committed"], st.Left)
		}
	})
}

// A removed member's ack is refused. The member then receives nothing, because another
// member owns the polled records.
func TestRefusedAck(t *testing.T) {
	everywhere(t, func(t *testing.T, at brokers.Address) {
		d := topic(t, at, "m1", "m2")
		c := consumer(t, at, d, brokers.ConsumerOptions{Settings: brokers.Settings{"session": "5s"}})
		m := take(t, c, "m1")
		removeMember(t, at, d.OnWire(d.Readers()))
		if err := m.Ack(t.Context()); !errors.Is(err, brokers.ErrAckRefused) {
			t.Fatalf("ack: %v", err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		for range 2 {
			if m, err := c.Receive(ctx); !errors.Is(err, brokers.ErrAckRefused) {
				t.Fatalf("after the refusal: %v, %v", m, err)
			}
		}
		must(t, take(t, consumer(t, at, d, brokers.ConsumerOptions{}), "m1").Ack(t.Context()))
	})
}

// removeMember removes a group's only member, as an administrator would.
func removeMember(t *testing.T, at brokers.Address, group string) {
	t.Helper()
	cl, err := kgo.NewClient(kgo.SeedBrokers(at.URL().Host))
	must(t, err)
	defer cl.Close()
	gs, err := kadm.NewClient(cl).DescribeGroups(t.Context(), group)
	must(t, err)
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group = group
	req.Members = []kmsg.LeaveGroupRequestMember{{MemberID: gs[group].Members[0].MemberID}}
	_, err = req.RequestWith(t.Context(), cl)
	must(t, err)
}

// An ack also covers earlier messages, whose later acks must not move the offset back.
func TestAckOutOfOrder(t *testing.T) {
	everywhere(t, func(t *testing.T, at brokers.Address) {
		d := topic(t, at, "m1", "m2")
		c := consumer(t, at, d, brokers.ConsumerOptions{Prefetch: 2})
		m1, m2 := take(t, c, "m1"), take(t, c, "m2")
		must(t, m2.Ack(t.Context()))
		must(t, m1.Ack(t.Context()))
		if st := state(t, at, d); st.Left != 0 {
			t.Errorf("both are acked, left %d, committed %d", st.Left, *st.Figures["committed"])
		}
	})
}

// A KIP-848 group is managed by the broker and described by a different request.
func TestNextProtocol(t *testing.T) {
	everywhere(t, func(t *testing.T, at brokers.Address) {
		d := topic(t, at, "m1", "m2")
		o := brokers.ConsumerOptions{Settings: brokers.Settings{"protocol": "consumer"}}
		c := consumer(t, at, d, o)
		must(t, take(t, c, "m1").Ack(t.Context()))
		if st := state(t, at, d); st.Idle || *st.Figures["members"] != 1 || *st.Figures["committed"] != 1 || st.Left != 1 {
			t.Errorf("idle %t, members %d, committed %d, left %d", st.Idle, *st.Figures["members"], *st.Figures["committed"], st.Left)
		}
		must(t, c.Close(t.Context()))
		if st := state(t, at, d); !st.Idle || *st.Figures["members"] != 0 {
			t.Errorf("after close: idle %t, members %d", st.Idle, *st.Figures["members"])
		}
		take(t, consumer(t, at, d, o), "m2")
	})
}

// Remove deletes a group even if a member never left.
func TestRemoveWithMembers(t *testing.T) {
	everywhere(t, func(t *testing.T, at brokers.Address) {
		for _, o := range []brokers.ConsumerOptions{{Settings: brokers.Settings{"instance": "pod"}}, {Settings: brokers.Settings{"session": "30s"}}, {Settings: brokers.Settings{"protocol": "consumer"}}} {
			d := topic(t, at, "m1")
			c := consumer(t, at, d, o)
			must(t, take(t, c, "m1").Ack(t.Context()))
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			must(t, kafka.Driver{}.Remove(ctx, at, d))
			cancel()
			must(t, kafka.Driver{}.Prepare(t.Context(), at, d))
			if st := state(t, at, d); st.Figures["committed"] != nil {
				t.Errorf("%+v: the group's position is still there: %d", o, *st.Figures["committed"])
			}
		}
	})
}

// Control records and aborted messages occupy offsets, but must leave no lag once all
// messages are acked.
func TestTransactions(t *testing.T) {
	everywhere(t, func(t *testing.T, at brokers.Address) {
		for _, isolation := range []string{"read-committed", ""} {
			d := topic(t, at)
			transact(t, at, d, true, "m1", "m2", "m3")
			transact(t, at, d, false, "m4", "m5")
			awaitLeft(t, at, d, 7) // five messages and two control records, which the broker writes asynchronously
			c := consumer(t, at, d, brokers.ConsumerOptions{Settings: brokers.Settings{"isolation": isolation, "session": "5s"}})
			want := []string{"m1", "m2", "m3"}
			if isolation == "" {
				want = append(want, "m4", "m5")
			}
			for _, id := range want {
				must(t, take(t, c, id).Ack(t.Context()))
			}
			ctx, cancel := context.WithCancel(t.Context())
			received := make(chan error, 1)
			go func() { // ends with cancel
				_, err := c.Receive(ctx)
				received <- err
			}()
			awaitLeft(t, at, d, 0)
			cancel()
			if err := <-received; !errors.Is(err, context.Canceled) {
				t.Errorf("%q: a receive after the last message: %v", isolation, err)
			}
		}
	})
}

// awaitLeft waits until the group's lag equals left.
func awaitLeft(t *testing.T, at brokers.Address, d brokers.Destination, left int64) {
	t.Helper()
	for end := time.Now().Add(10 * time.Second); ; time.Sleep(5 * time.Millisecond) {
		st := state(t, at, d)
		if st.Left == left {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("left %d, want %d", st.Left, left)
		}
	}
}

// transact sends messages in one transaction and ends it.
func transact(t *testing.T, at brokers.Address, d brokers.Destination, commit bool, ids ...string) {
	t.Helper()
	cl, err := kgo.NewClient(kgo.SeedBrokers(at.URL().Host), kgo.TransactionalID(fmt.Sprint("tx-", rand.Text())))
	must(t, err)
	defer cl.Close()
	must(t, cl.BeginTransaction())
	for _, id := range ids {
		r := &kgo.Record{Topic: d.OnWire(d.Topic), Value: []byte(id), Headers: []kgo.RecordHeader{{Key: "messageId", Value: []byte(id)}}}
		must(t, cl.ProduceSync(t.Context(), r).FirstErr())
	}
	must(t, cl.EndTransaction(t.Context(), kgo.TransactionEndTry(commit)))
}

// Seeking back in a partition keeps the polled records of other partitions.
func TestNackKeepsTheOthers(t *testing.T) {
	everywhere(t, func(t *testing.T, at brokers.Address) {
		d := brokers.Destination{Topic: "group", Settings: brokers.Settings{"partitions": "4"}, Suffix: strings.ToLower(rand.Text()[:10])}
		must(t, kafka.Driver{}.Prepare(t.Context(), at, d))
		t.Cleanup(func() { must(t, kafka.Driver{}.Remove(context.WithoutCancel(t.Context()), at, d)) })
		p, err := kafka.Driver{}.OpenProducer(t.Context(), at, d, brokers.ProducerOptions{})
		must(t, err)
		for n := range 12 {
			_, err := p.Send(t.Context(), brokers.Message{ID: fmt.Sprint("m", n), Key: fmt.Sprint("k", n), Body: []byte("x")})
			must(t, err)
		}
		must(t, p.Close(t.Context()))
		c := consumer(t, at, d, brokers.ConsumerOptions{Prefetch: 20, Settings: brokers.Settings{"session": "5s"}})
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		seen := map[string]bool{}
		for n := 0; len(seen) < 12; n++ {
			m, err := c.Receive(ctx)
			must(t, err)
			if n == 0 {
				must(t, m.Nack(ctx, true))
				continue
			}
			seen[m.Message().ID] = true
			must(t, m.Ack(ctx))
		}
		awaitLeft(t, at, d, 0)
	})
}

// If the broker advertises an unreachable address, the error names that address.
func TestAdvertisedElsewhere(t *testing.T) {
	at := brokertest.Address(t, startFake(t, standin.Options{}).URL())
	var closedPort string
	through, _ := brokertest.Cut(t, at, func(broker, _ string) [][2][]byte {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		closedPort = ln.Addr().String()
		must(t, ln.Close())
		return metadata(t, broker, closedPort)
	})
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	_, err := kafka.Driver{}.Probe(ctx, through)
	if !errors.Is(err, brokers.ErrConnectionLost) || !strings.Contains(err.Error(), closedPort) {
		t.Errorf("want a lost connection to %s: %v", closedPort, err)
	}
}
