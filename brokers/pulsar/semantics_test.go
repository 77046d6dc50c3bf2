package pulsar_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/pulsar"
	"github.com/mqlab/mqlab/brokers/standin"
	embedded "github.com/mqlab/mqlab/brokers/standin/pulsar"
	"github.com/mqlab/mqlab/internal/short"
)

// stage is a broker with a topic of its own.
type stage struct {
	*testing.T
	ctx context.Context
	at  brokers.Address
	d   brokers.Destination
}

// onEach runs a test on the simulated broker and, if configured, on the real broker.
func onEach(t *testing.T, f func(*stage)) {
	t.Helper()
	s, err := embedded.Open(t.Context(), standin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	for name, address := range map[string]func(*testing.T) brokers.Address{
		"embedded": func(t *testing.T) brokers.Address { return brokertest.Address(t, s.URL()) },
		"real":     func(t *testing.T) brokers.Address { return brokertest.RealBroker(t, pulsar.Driver{}) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel() // these tests mostly wait
			at := address(t)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			st := &stage{t, ctx, at, brokers.Destination{Topic: "semantics", Suffix: strings.ToLower(rand.Text()[:10])}}
			st.must(pulsar.Driver{}.Prepare(ctx, at, st.d))
			defer func() { st.must(pulsar.Driver{}.Remove(context.WithoutCancel(ctx), at, st.d)) }()
			f(st)
		})
	}
}

func (st *stage) must(err error) {
	st.Helper()
	if err != nil {
		st.Fatal(err)
	}
}

func (st *stage) consumer(at brokers.Address, kind, name string) brokers.Consumer {
	st.Helper()
	c, err := pulsar.Driver{}.OpenConsumer(st.ctx, at, st.d, brokers.ConsumerOptions{Consumer: name, Settings: brokers.Settings{"subscription-type": kind}})
	st.must(err)
	st.Cleanup(func() { st.must(c.Close(context.WithoutCancel(st.ctx))) })
	return c
}

func (st *stage) send(ids ...string) {
	st.Helper()
	p, err := pulsar.Driver{}.OpenProducer(st.ctx, st.at, st.d, brokers.ProducerOptions{})
	st.must(err)
	for _, id := range ids {
		key, _, _ := strings.Cut(id, "-")
		r, err := p.Send(st.ctx, brokers.Message{ID: id, Key: key, Body: []byte("{}")})
		st.must(err)
		if len(r.Fields) != 1 || r.Fields[0].Key != "brokerMessageId" || strings.Count(r.Fields[0].Value, ":") != 2 {
			st.Errorf("receipt %+v", r)
		}
	}
	st.must(p.Close(st.ctx))
}

// receive returns the next delivery, shown as ID/attempt.
func (st *stage) receive(c brokers.Consumer) (brokers.Delivery, string) {
	st.Helper()
	d, err := c.Receive(st.ctx)
	st.must(err)
	return d, fmt.Sprintf("%s/%d", d.Message().ID, d.Marks().Attempt)
}

// settled receives n messages and acknowledges them.
func (st *stage) settled(c brokers.Consumer, n int) (got []string) {
	st.Helper()
	for range n {
		d, name := st.receive(c)
		st.must(d.Ack(st.ctx))
		got = append(got, name)
	}
	return got
}

func (st *stage) want(what string, got any, want ...string) {
	st.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		st.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// await polls until the state satisfies the predicate.
func (st *stage) await(what string, is func(brokers.State) bool) {
	st.Helper()
	i, err := pulsar.Driver{}.OpenInspector(st.ctx, st.at)
	st.must(err)
	defer i.Close() //nolint:errcheck // never fails
	for {
		s, err := i.State(st.ctx, st.d)
		st.must(err)
		if is(s) {
			return
		}
		if st.ctx.Err() != nil {
			st.Fatalf("timed out waiting for %s; the state is %+v", what, s)
		}
	}
}

func (st *stage) left(n int64) {
	st.Helper()
	st.await(fmt.Sprint(n, " left"), func(s brokers.State) bool { return s.Left == n })
}

func (st *stage) idle() {
	st.Helper()
	st.await("an idle topic", func(s brokers.State) bool { return s.Idle })
}

// A shared subscription counts nacks per message until the last consumer leaves.
func TestNackCounts(t *testing.T) {
	short.Skip(t)
	for _, kind := range []string{"shared", "key-shared"} {
		t.Run(kind, func(t *testing.T) {
			onEach(t, func(st *stage) {
				st.send("a-1")
				c := st.consumer(st.at, kind, "c-1")
				for _, want := range []string{"a-1/1", "a-1/2", "a-1/3"} {
					d, got := st.receive(c)
					if got != want {
						st.Fatalf("got %s, want %s", got, want)
					}
					st.must(d.Nack(st.ctx, true))
				}
				_, got := st.receive(c)
				if got != "a-1/4" {
					st.Errorf("got %s", got)
				}
				st.must(c.Close(st.ctx))
				st.idle()
				st.want("after the last consumer", st.settled(st.consumer(st.at, kind, "c-2"), 1), "a-1/1")
				st.left(0)
			})
		})
	}
}

// On exclusive and failover subscriptions a nack redelivers all unacknowledged messages
// without counting. Buffered messages arrive first.
func TestNackRewinds(t *testing.T) {
	for _, kind := range []string{"exclusive", "failover"} {
		t.Run(kind, func(t *testing.T) {
			onEach(t, func(st *stage) {
				st.send("a-1", "a-2")
				c := st.consumer(st.at, kind, "c-1")
				first, _ := st.receive(c)
				second, _ := st.receive(c)
				st.must(second.Nack(st.ctx, true))
				_, one := st.receive(c)
				_, two := st.receive(c)
				st.want("after a nack of a-2", []string{one, two}, "a-1/1", "a-2/1")
				st.must(first.Ack(st.ctx))
				st.must(second.Ack(st.ctx))
				st.left(0)
			})
		})
	}
}

// A broker that rewinds after a nack can skip the second message. The test simulates the
// skip by dropping the frame.
func TestSkippedMessage(t *testing.T) {
	short.Skip(t)
	onEach(t, func(st *stage) {
		r, through := newRelay(st.T, st.at)
		st.send("a-1", "a-2")
		r.lose(2, "a-2")
		c, err := pulsar.Driver{}.OpenConsumer(st.ctx, through, st.d, brokers.ConsumerOptions{Prefetch: 10})
		st.must(err)
		defer c.Close(st.ctx) //nolint:errcheck // never fails
		first, _ := st.receive(c)
		st.must(first.Nack(st.ctx, true))
		st.want("after the nack", st.settled(c, 2), "a-1/1", "a-2/1")
		st.left(0)
	})
}

// The check for a skipped message must not duplicate messages that arrived meanwhile.
func TestOnceAfterNack(t *testing.T) {
	short.Skip(t)
	onEach(t, func(st *stage) {
		st.send("a-1")
		c := st.consumer(st.at, "exclusive", "c-1")
		first, _ := st.receive(c)
		st.must(first.Nack(st.ctx, true))
		st.want("after the nack", st.settled(c, 1), "a-1/1")
		sent := time.AfterFunc(1050*time.Millisecond, func() { st.send("a-2") })
		defer sent.Stop()
		second, _ := st.receive(c)
		ctx, cancel := context.WithTimeout(st.ctx, time.Second)
		defer cancel()
		if d, err := c.Receive(ctx); err == nil {
			t.Errorf("%s was redelivered", d.Message().ID)
		}
		st.must(second.Ack(st.ctx))
	})
}

// On a failover subscription the standby consumer takes over at the first unacknowledged
// message. The broker chooses which consumer starts as active.
func TestFailover(t *testing.T) {
	onEach(t, func(st *stage) {
		cs := []brokers.Consumer{st.consumer(st.at, "failover", "c-1"), st.consumer(st.at, "failover", "c-2")}
		st.send("a-1", "a-2", "a-3")
		type answer struct {
			n   int
			d   brokers.Delivery
			err error
		}
		got := make(chan answer, len(cs))
		for n, c := range cs {
			go func() { // the standby's goroutine exits after the takeover
				d, err := c.Receive(st.ctx)
				got <- answer{n, d, err}
			}()
		}
		first := <-got
		st.must(first.err)
		st.must(first.d.Ack(st.ctx))
		if _, name := st.receive(cs[first.n]); name != "a-2/1" {
			st.Errorf("the first consumer got %s", name)
		}
		st.must(cs[first.n].Close(st.ctx))
		second := <-got
		st.must(second.err)
		if id := second.d.Message().ID; second.n == first.n || id != "a-2" {
			st.Errorf("consumer %d got %s", second.n, id)
		}
		st.must(second.d.Ack(st.ctx))
		st.want("the standby consumer", st.settled(cs[second.n], 1), "a-3/1")
		st.left(0)
	})
}

// Both brokers select the same consumer for given consumer names and topic or key.
func TestConsumerSelection(t *testing.T) {
	onEach(t, func(st *stage) {
		var byTopic, byKey string
		own := st.d
		for n := range 10 {
			st.d = brokers.Destination{Topic: fmt.Sprint("orders-", n), Suffix: "fixed"}
			st.must(pulsar.Driver{}.Prepare(st.ctx, st.at, st.d))
			byTopic += st.winner("failover", "key")
			st.must(pulsar.Driver{}.Remove(st.ctx, st.at, st.d))
		}
		st.d = own
		for n := range 10 {
			byKey += st.winner("key-shared", fmt.Sprint("key", n))
		}
		st.want("failover by topic, key-shared by key", []string{byTopic, byKey}, "BABAABABAA", "AAAAABBBAA")
	})
}

// winner returns which of two consumers receives a message.
func (st *stage) winner(kind, key string) string {
	st.Helper()
	ctx, cancel := context.WithCancel(st.ctx)
	got, done := make(chan string), make(chan struct{})
	var cs []brokers.Consumer
	for _, name := range []string{"A", "B"} {
		c, err := pulsar.Driver{}.OpenConsumer(st.ctx, st.at, st.d, brokers.ConsumerOptions{Consumer: name, Settings: brokers.Settings{"subscription-type": kind}})
		st.must(err)
		cs = append(cs, c)
	}
	for _, c := range cs {
		go func() { // ends with ctx
			if d, err := c.Receive(ctx); err == nil {
				st.must(d.Ack(st.ctx))
				got <- d.Marks().Consumer
			}
			done <- struct{}{}
		}()
	}
	st.send(key)
	name := <-got
	cancel()
	for _, c := range cs {
		<-done
		st.must(c.Close(st.ctx))
	}
	return name
}

// On a key-shared subscription a key's messages go to one consumer, in order.
func TestKeyShared(t *testing.T) {
	onEach(t, func(st *stage) {
		owner, last, got := map[string]string{}, map[string]string{}, make(chan [2]string)
		ctx, cancel := context.WithCancel(st.ctx)
		done := make(chan error, 2)
		for n := range 2 {
			c := st.consumer(st.at, "key-shared", fmt.Sprint("c-", n))
			go func() { // ends with ctx
				for {
					d, err := c.Receive(ctx)
					if err == nil {
						err = d.Ack(st.ctx)
					}
					if err != nil {
						done <- err
						return
					}
					got <- [2]string{fmt.Sprint(n), d.Message().ID}
				}
			}()
		}
		var ids []string
		for n := range 5 {
			for key := range 8 {
				ids = append(ids, fmt.Sprintf("k%d-%d", key, n))
			}
		}
		st.send(ids...)
		for range ids {
			g := <-got
			key, n, _ := strings.Cut(g[1], "-")
			if n <= last[key] {
				st.Errorf("%s came after %s", g[1], last[key])
			}
			last[key] = n
			if o, ok := owner[key]; ok && o != g[0] {
				st.Errorf("%s went to another consumer", g[1])
			}
			owner[key] = g[0]
		}
		cancel()
		for range 2 {
			if err := <-done; !errors.Is(err, context.Canceled) {
				st.Error(err)
			}
		}
		st.left(0)
	})
}

// A consumer reconnects and can still ack an earlier delivery, because Pulsar accepts
// acks from any consumer.
func TestReconnect(t *testing.T) {
	onEach(t, func(st *stage) {
		r, through := newRelay(st.T, st.at)
		st.send("a-1", "a-2")
		c := st.consumer(through, "shared", "c-1")
		d, _ := st.receive(c)
		r.cut()
		st.must(d.Ack(st.ctx))
		st.left(1)
		seen := map[string]bool{}
		for !seen["a-2/1"] { // a-1 is redelivered if the broker noticed the disconnect before the ack
			d, name := st.receive(c)
			st.must(d.Ack(st.ctx))
			seen[name] = true
		}
		st.left(0)
	})
}

// Calls to a silent broker fail within a bounded time.
func TestSilentBroker(t *testing.T) {
	short.Skip(t)
	onEach(t, func(st *stage) {
		r, through := newRelay(st.T, st.at)
		st.send("a-1")
		c := st.consumer(through, "exclusive", "c-1")
		d, _ := st.receive(c)
		r.hush()
		ctx, cancel := context.WithTimeout(st.ctx, 100*time.Millisecond)
		defer cancel()
		if err := d.Ack(ctx); !errors.Is(err, context.DeadlineExceeded) {
			st.Errorf("ack: %v", err)
		}
		start := time.Now()
		if _, err := c.Receive(st.ctx); !errors.Is(err, brokers.ErrConnectionLost) {
			st.Errorf("receive: %v", err)
		}
		took := time.Since(start)
		st.Logf("lost after %v", took)
		if took > 25*time.Second { // a busy machine takes twice as long
			st.Errorf("detecting the silent broker took %v", took)
		}
		if err := d.Ack(st.ctx); !errors.Is(err, brokers.ErrAckUnanswered) || !errors.Is(err, brokers.ErrConnectionLost) {
			st.Errorf("ack: %v", err)
		}
	})
}

// Clients survive two seconds of silence from a busy broker.
func TestBusyBroker(t *testing.T) {
	short.Skip(t)
	onEach(t, func(st *stage) {
		r, through := newRelay(st.T, st.at)
		p, err := pulsar.Driver{}.OpenProducer(st.ctx, through, st.d, brokers.ProducerOptions{})
		st.must(err)
		defer p.Close(st.ctx) //nolint:errcheck // never fails
		r.hush()
		time.AfterFunc(2*time.Second, r.speak)
		_, err = p.Send(st.ctx, brokers.Message{ID: "a-1", Body: []byte("{}")})
		st.must(err)
		st.left(1)
	})
}

// Consumers and producers do not recreate a deleted topic.
func TestDeletedTopicStaysDeleted(t *testing.T) {
	onEach(t, func(st *stage) {
		c := st.consumer(st.at, "exclusive", "c-1")
		p, err := pulsar.Driver{}.OpenProducer(st.ctx, st.at, st.d, brokers.ProducerOptions{})
		st.must(err)
		defer p.Close(st.ctx) //nolint:errcheck // never fails
		st.must(pulsar.Driver{}.Remove(st.ctx, st.at, st.d))
		if _, err := c.Receive(st.ctx); !errors.Is(err, brokers.ErrNotFound) {
			st.Errorf("receive: %v", err)
		}
		if _, err := p.Send(st.ctx, brokers.Message{ID: "a-1"}); err == nil {
			st.Error("Send to a deleted topic succeeded")
		}
		i, err := pulsar.Driver{}.OpenInspector(st.ctx, st.at)
		st.must(err)
		if _, err := i.State(st.ctx, st.d); !errors.Is(err, brokers.ErrNotFound) {
			st.Errorf("state: %v", err)
		}
		st.must(i.Close())
	})
}

// A subscription that Prepare did not create starts at the first message.
func TestLateGroup(t *testing.T) {
	onEach(t, func(st *stage) {
		st.send("a-1")
		st.d.Group = "late"
		st.want("the late group", st.settled(st.consumer(st.at, "exclusive", "c-1"), 1), "a-1/1")
	})
}

// An oversized message is refused, and the producer stays usable.
func TestTooLarge(t *testing.T) {
	onEach(t, func(st *stage) {
		p, err := pulsar.Driver{}.OpenProducer(st.ctx, st.at, st.d, brokers.ProducerOptions{})
		st.must(err)
		defer p.Close(st.ctx) //nolint:errcheck // never fails
		if _, err := p.Send(st.ctx, brokers.Message{ID: "large", Body: make([]byte, 6<<20)}); !errors.Is(err, brokers.ErrRefused) {
			st.Errorf("6 MiB: %v", err)
		}
		_, err = p.Send(st.ctx, brokers.Message{ID: "small", Body: []byte("{}")})
		st.must(err)
		st.left(1)
	})
}

// A call with a cancelled context returns the context's error, and the next call works.
func TestEndedContext(t *testing.T) {
	onEach(t, func(st *stage) {
		ended, cancel := context.WithCancel(st.ctx)
		cancel()
		p, err := pulsar.Driver{}.OpenProducer(st.ctx, st.at, st.d, brokers.ProducerOptions{})
		st.must(err)
		defer p.Close(st.ctx) //nolint:errcheck // never fails
		if _, err := p.Send(ended, brokers.Message{ID: "a-1"}); !errors.Is(err, context.Canceled) {
			st.Errorf("send: %v", err)
		}
		_, err = p.Send(st.ctx, brokers.Message{ID: "a-2", Body: []byte("{}")})
		st.must(err)
		c := st.consumer(st.at, "exclusive", "c-1")
		d, err := c.Receive(st.ctx)
		st.must(err)
		if err := d.Ack(ended); !errors.Is(err, context.Canceled) {
			st.Errorf("ack: %v", err)
		}
		st.must(d.Ack(st.ctx))
	})
}
