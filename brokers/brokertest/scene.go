package brokertest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

const (
	// caseTimeout ends a case that hangs.
	caseTimeout = 30 * time.Second
	// closeTimeout bounds the cleanup after a case, and each await.
	closeTimeout = 10 * time.Second
	pollEvery    = 5 * time.Millisecond
)

// scene is a running case with its own destination. Clients opened through the scene are
// closed when the case ends.
type scene struct {
	*testing.T
	s    Subject
	out  io.Writer // the transcript
	ctx  context.Context
	dest brokers.Destination
}

func newScene(t *testing.T, s Subject, out io.Writer, timeout time.Duration) *scene {
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	t.Cleanup(cancel)
	sc := &scene{T: t, s: s, out: out, ctx: ctx, dest: s.Destination}
	sc.dest.Suffix = strings.ToLower(rand.Text()[:10])
	return sc
}

// say writes a line of the transcript.
func (sc *scene) say(format string, args ...any) {
	sc.Helper()
	if _, err := fmt.Fprintf(sc.out, format+"\n", args...); err != nil {
		sc.Fatal(err)
	}
}

// skip skips the case and records the reason in the transcript.
func (sc *scene) skip(reason string) {
	sc.Helper()
	sc.say("skipped: %s", reason)
	sc.Skip(reason)
}

// need skips the case unless the driver reports all the given metrics.
func (sc *scene) need(figures ...string) {
	sc.Helper()
	for _, f := range figures {
		if !slices.Contains(sc.s.Driver.Figures(), f) {
			sc.skip("the driver has no figure " + f)
		}
	}
}

func (sc *scene) must(err error) {
	sc.Helper()
	if err != nil {
		sc.Fatal(err)
	}
}

// want fails the case unless err wraps kind.
func (sc *scene) want(what string, err, kind error) {
	sc.Helper()
	if !errors.Is(err, kind) {
		sc.Fatalf("%s: got error %v, want %q", what, err, kind)
	}
}

// wantUnless is like want, but expects success if habit is set.
func (sc *scene) wantUnless(habit bool, what string, err, kind error) {
	sc.Helper()
	if habit {
		sc.must(err)
		return
	}
	sc.want(what, err, kind)
}

// afterwards runs f during cleanup with a new context, because the case's context is done by then.
func (sc *scene) afterwards(what string, f func(context.Context) error) {
	sc.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(sc.ctx), closeTimeout)
		defer cancel()
		if err := f(ctx); err != nil {
			sc.Errorf("%s: %v", what, err)
		}
	})
}

// prepare creates the destination and schedules its removal.
func (sc *scene) prepare() {
	sc.Helper()
	sc.must(sc.s.Driver.Check(sc.dest))
	sc.must(sc.s.Driver.Prepare(sc.ctx, sc.s.Address, sc.dest))
	sc.afterwards("remove", func(ctx context.Context) error {
		return sc.s.Driver.Remove(ctx, sc.s.Address, sc.dest)
	})
}

func (sc *scene) producer() brokers.Producer {
	sc.Helper()
	return sc.producerAt(sc.s.Address)
}

func (sc *scene) producerAt(at brokers.Address) brokers.Producer {
	sc.Helper()
	p, err := sc.s.Driver.OpenProducer(sc.ctx, at, sc.dest, brokers.ProducerOptions{ClientName: "mqlab test producer"})
	sc.must(err)
	sc.afterwards("close the producer", p.Close)
	return p
}

func (sc *scene) consumer(name string, prefetch int) brokers.Consumer {
	sc.Helper()
	return sc.consumerAt(sc.s.Address, name, prefetch)
}

func (sc *scene) consumerAt(at brokers.Address, name string, prefetch int) brokers.Consumer {
	sc.Helper()
	c, err := sc.s.Driver.OpenConsumer(sc.ctx, at, sc.dest, sc.consumerOptions(name, prefetch))
	sc.must(err)
	sc.afterwards("close consumer "+name, c.Close)
	return c
}

func (sc *scene) consumerOptions(name string, prefetch int) brokers.ConsumerOptions {
	o := sc.s.Consumer
	o.ClientName, o.Consumer, o.Prefetch, o.Attempts = "mqlab test consumer", name, prefetch, sc.dest.Attempts()
	return o
}

func (sc *scene) inspector() brokers.Inspector {
	sc.Helper()
	i, err := sc.s.Driver.OpenInspector(sc.ctx, sc.s.Address)
	sc.must(err)
	sc.afterwards("close the inspector", func(context.Context) error { return i.Close() })
	return i
}

// message returns a test message derived from id.
func message(id string) brokers.Message {
	return brokers.Message{ID: id, Key: "order-" + id, Type: "OrderCreated",
		CorrelationID: "correlation-" + id, TraceID: "trace-" + id, Body: []byte(`{"messageId":"` + id + `"}`)}
}

func (sc *scene) send(p brokers.Producer, ids ...string) {
	sc.Helper()
	for _, id := range ids {
		_, err := p.Send(sc.ctx, message(id))
		sc.must(err)
	}
}

// receive returns the next delivery, which must have the given id.
func (sc *scene) receive(c brokers.Consumer, id string) brokers.Delivery {
	sc.Helper()
	d, err := c.Receive(sc.ctx)
	sc.must(err)
	if d.Message().ID != id {
		sc.Fatalf("received %s, want %s", show(d), id)
	}
	if !slices.Contains(sc.s.Driver.Redelivered(), d.Marks().Redelivered) {
		sc.Errorf("received %s, but the driver lists %v", show(d), sc.s.Driver.Redelivered())
	}
	return d
}

func (sc *scene) ack(d brokers.Delivery) {
	sc.Helper()
	sc.must(d.Ack(sc.ctx))
}

// show formats a delivery for the transcript.
func show(d brokers.Delivery) string {
	m := d.Marks()
	return fmt.Sprintf("%s redelivered=%s attempt=%d", d.Message().ID, m.Redelivered, m.Attempt)
}

// marked checks a delivery's marks.
func (sc *scene) marked(d brokers.Delivery, want brokers.Marks) {
	sc.Helper()
	if got := d.Marks(); got.Redelivered != want.Redelivered || got.Attempt != want.Attempt {
		sc.Errorf("got %s, want redelivered=%s attempt=%d", show(d), want.Redelivered, want.Attempt)
	}
}

// state queries the inspector without retrying, because State must be current.
func (sc *scene) state(i brokers.Inspector) brokers.State {
	sc.Helper()
	st, err := i.State(sc.ctx, sc.dest)
	sc.must(err)
	return st
}

// left fails the case unless State.Left equals want.
func (sc *scene) left(i brokers.Inspector, want int64) {
	sc.Helper()
	if st := sc.state(i); st.Left != want {
		sc.Fatalf("left is %d, want %d: %s", st.Left, want, sc.figures(st))
	}
}

// await polls until the state satisfies the predicate. Use await for asynchronous broker
// actions, such as pushing a message or detecting a disconnect.
func (sc *scene) await(i brokers.Inspector, what string, is func(brokers.State) bool) brokers.State {
	sc.Helper()
	ctx, cancel := context.WithTimeout(sc.ctx, closeTimeout)
	defer cancel()
	for {
		st, err := brokers.Look(sc.ctx, i, sc.dest)
		sc.must(err)
		if is(st) {
			return st
		}
		select {
		case <-ctx.Done():
			sc.Fatalf("timed out waiting for %s; the state is %s", what, sc.figures(st))
		case <-time.After(pollEvery):
		}
	}
}

// idle waits until the broker sees no consumer.
func (sc *scene) idle(i brokers.Inspector) {
	sc.Helper()
	sc.await(i, "an idle destination", func(st brokers.State) bool { return st.Idle })
}

// figures formats a state for the transcript, in the driver's order.
func (sc *scene) figures(st brokers.State) string {
	var b strings.Builder
	for _, name := range sc.s.Driver.Figures() {
		if v := st.Figures[name]; v == nil {
			fmt.Fprintf(&b, "%s=none ", name)
		} else {
			fmt.Fprintf(&b, "%s=%d ", name, *v)
		}
	}
	fmt.Fprintf(&b, "left=%d idle=%t", st.Left, st.Idle)
	return b.String()
}

// class returns the transcript's name for the contract error that err wraps.
func class(err error) string {
	kinds := []struct {
		kind error
		name string
	}{
		{brokers.ErrAckRefused, "acknowledgement refused"}, {brokers.ErrAckUnanswered, "acknowledgement unanswered"}, {brokers.ErrNotFound, "not found"},
		{brokers.ErrRefused, "refused"}, {brokers.ErrConnectionLost, "connection lost"}, {brokers.ErrClosed, "closed"},
		{context.Canceled, "context canceled"}, {context.DeadlineExceeded, "context deadline exceeded"},
	}
	for _, k := range kinds {
		if errors.Is(err, k.kind) {
			return k.name
		}
	}
	if err == nil {
		return "no error"
	}
	return "unclassified error"
}
