package tap_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"testing"

	client "github.com/rabbitmq/amqp091-go"
	"go.uber.org/goleak"

	"github.com/mqlab/mqlab/brokers/rabbitmq/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/brokers/standin/amqp"
	codec "github.com/mqlab/mqlab/brokers/wire/amqp"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/observe/wire/wiretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// stage is a client whose login and virtual host are wrong, a proxy that puts them
// right, and a broker.
func stage(t *testing.T, d *wiretest.Diary) (*client.Channel, *wire.Proxy) {
	t.Helper()
	s, err := amqp.Open(t.Context(), standin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() }) //nolint:errcheck // the test is over
	broker, err := url.Parse(s.URL())
	if err != nil {
		t.Fatal(err)
	}
	p, err := wire.ListenAt(context.WithoutCancel(t.Context()), 0, tap.Protocol(), broker, d)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	c, err := client.Dial(fmt.Sprintf("amqp://nobody:wrong@127.0.0.1:%d/elsewhere", p.Port()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() }) //nolint:errcheck // as above
	ch, err := c.Channel()
	if err != nil {
		t.Fatal(err)
	}
	return ch, p
}

func must[T any](t testing.TB) func(T, error) T {
	return func(v T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// The watcher sees the commands in order, and a message of many frames once.
func TestTap(t *testing.T) {
	d := &wiretest.Diary{}
	ch, _ := stage(t, d)
	q := must[client.Queue](t)(ch.QueueDeclare("q", false, false, false, false, nil))
	long := strings.Repeat("x", 300_000)
	for i, body := range []string{"a", "b", "c", long, "e"} {
		if err := ch.PublishWithContext(t.Context(), "", q.Name, false, false, client.Publishing{MessageId: fmt.Sprint(i), Body: []byte(body)}); err != nil {
			t.Fatal(err)
		}
	}
	if err := ch.Qos(4, 0, false); err != nil {
		t.Fatal(err)
	}
	ds := must[<-chan client.Delivery](t)(ch.Consume(q.Name, "", false, false, false, false, nil))
	var got []client.Delivery
	for range 4 {
		got = append(got, <-ds)
	}
	if string(got[3].Body) != long {
		t.Error("the long message was changed on its way")
	}
	for _, err := range []error{got[1].Ack(true), got[2].Nack(false, true), got[3].Reject(false)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	last := map[string]bool{}
	for range 2 {
		m := <-ds
		last[string(m.Body)] = m.Redelivered
	}
	if !last["c"] || last["e"] {
		t.Errorf("redelivered: %v", last)
	}
	for _, want := range []string{"published a", "published LONG", "subscribed to q by , prefetch 4", "q is transient",
		"delivered a redelivered=false id=0", "delivered b redelivered=false id=1",
		"delivered c redelivered=false id=2", "delivered LONG redelivered=false id=3",
		"acknowledged [a b]", "given back [c] again=true", "given back [LONG] again=false"} {
		d.Told(t, strings.ReplaceAll(want, "LONG", long))
	}
}

// An acknowledgement that is held never gets to the broker: with the client gone,
// the message comes again.
func TestHeldAcknowledgement(t *testing.T) {
	d := &wiretest.Diary{Hold: make(chan struct{})}
	ch, p := stage(t, d)
	q := must[client.Queue](t)(ch.QueueDeclare("q", false, false, false, false, nil))
	if err := ch.PublishWithContext(t.Context(), "", q.Name, false, false, client.Publishing{Body: []byte("a")}); err != nil {
		t.Fatal(err)
	}
	ds := must[<-chan client.Delivery](t)(ch.Consume(q.Name, "", false, false, false, false, nil))
	m := <-ds
	if err := m.Ack(false); err != nil {
		t.Fatal(err)
	}
	d.Told(t, "acknowledged [a]")
	if n := p.Cut(); n != 1 {
		t.Errorf("%d connections were cut, want 1", n)
	}
	close(d.Hold)
	again := must[*client.Connection](t)(client.Dial(fmt.Sprintf("amqp://127.0.0.1:%d/", p.Port())))
	defer again.Close() //nolint:errcheck // the test is over
	ch = must[*client.Channel](t)(again.Channel())
	ds = must[<-chan client.Delivery](t)(ch.Consume("q", "", true, false, false, false, nil))
	if m := <-ds; !m.Redelivered {
		t.Error("it did not come again")
	}
}

// What cannot be read is refused in words.
func TestRefused(t *testing.T) {
	d := &wiretest.Diary{}
	_, p := stage(t, d)
	c, err := tls.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", p.Port()), &tls.Config{InsecureSkipVerify: true}) //nolint:gosec // it never gets as far
	if err == nil {
		c.Close() //nolint:errcheck // it should not be there
		t.Fatal("TLS went through")
	}
	d.Told(t, "refused: the program speaks TLS")
}

// An ack and a publish in a transaction count at the commit, and never after a rollback.
func TestTransaction(t *testing.T) {
	frames := func(methods ...codec.Method) (b []byte) {
		for _, m := range methods {
			b = m.Append(b, 1)
			if m.ID == codec.BasicDeliver || m.ID == codec.BasicPublish {
				b = codec.AppendFrame(b, codec.FrameHeader, 1, []byte{0, 60, 11: 1, 13: 0}) // a body of one byte
				b = codec.AppendFrame(b, codec.FrameBody, 1, []byte("a"))
			}
		}
		return b
	}
	ack, publish := codec.Method{ID: codec.BasicAck, DeliveryTag: 1}, codec.Method{ID: codec.BasicPublish}
	d := &wiretest.Diary{}
	follower := tap.Protocol().Tap(d, &url.URL{}, nil)
	delivered := frames(codec.Method{ID: codec.BasicDeliver, DeliveryTag: 1})
	sent := frames(codec.Method{ID: codec.TxSelect}, publish, ack, codec.Method{ID: codec.TxRollback}, publish, ack, codec.Method{ID: codec.TxCommit}, publish)
	for _, err := range []error{follower.FromBroker(t.Context(), bytes.NewReader(delivered), io.Discard),
		follower.FromProgram(t.Context(), strings.NewReader(codec.Greeting+string(sent)), io.Discard)} {
		if !errors.Is(err, io.EOF) {
			t.Fatal(err)
		}
	}
	if got, want := d.Lines()[1:], []string{"acknowledged [a]", "published a"}; !slices.Equal(got, want) {
		t.Errorf("told %q, want %q", got, want)
	}
}

// confirmed publishes to a queue and reports whether the broker has confirmed the message.
func confirmed(t *testing.T, ch *client.Channel, queue, body string) bool {
	t.Helper()
	m := client.Publishing{Body: []byte(body), DeliveryMode: client.Persistent}
	return must[*client.DeferredConfirmation](t)(ch.PublishWithDeferredConfirm("", queue, false, false, m)).Wait()
}

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// another opens a channel on a new connection.
func another(t *testing.T, p *wire.Proxy) *client.Channel {
	t.Helper()
	c := must[*client.Connection](t)(client.Dial(fmt.Sprintf("amqp://127.0.0.1:%d/", p.Port())))
	t.Cleanup(func() { c.Close() }) //nolint:errcheck // the test is over
	return must[*client.Channel](t)(c.Channel())
}

func TestFaultsWithConfirms(t *testing.T) {
	d := &wiretest.Diary{Faults: map[string]error{"b": wire.ErrRefuse, "d": wire.ErrLoseConfirm}}
	ch, p := stage(t, d)
	must[client.Queue](t)(ch.QueueDeclare("q", true, false, false, false, nil))
	check(t, ch.Confirm(false))
	for i, body := range []string{"a", "b", "c", "d"} {
		if got := confirmed(t, ch, "q", body); got != (i%2 == 0) {
			t.Errorf("%s confirmed: %v", body, got)
		}
	}
	q := must[client.Queue](t)(another(t, p).QueueDeclarePassive("q", true, false, false, false, nil))
	if q.Messages != 3 {
		t.Errorf("the queue has %d messages, want 3", q.Messages)
	}
	if first := d.Sent()[0]; first.Transient || first.Unconfirmed || len(d.Lines()) != 4 {
		t.Errorf("%+v, %q", first, d.Lines())
	}
}

func TestRefusalWithoutConfirmsClosesTheChannel(t *testing.T) {
	d := &wiretest.Diary{Faults: map[string]error{"event": wire.ErrRefuse}}
	ch, p := stage(t, d)
	closed := ch.NotifyClose(make(chan *client.Error, 1))
	must[client.Queue](t)(ch.QueueDeclare("q", false, false, false, false, nil))
	check(t, ch.Publish("", "q", false, false, client.Publishing{Body: []byte("a"), DeliveryMode: client.Persistent}))
	m := <-must[<-chan client.Delivery](t)(ch.Consume("q", "", false, false, false, false, nil))
	check(t, ch.Publish("", "q", false, false, client.Publishing{Body: []byte("event")}))
	m.Ack(false) //nolint:errcheck // the channel may be closed already
	_ = ch.Publish("", "q", false, false, client.Publishing{Body: []byte("late")})
	if <-closed == nil {
		t.Fatal("the channel has closed without an error")
	}
	again := <-must[<-chan client.Delivery](t)(another(t, p).Consume("q", "", false, false, false, false, nil))
	if first := d.Sent()[0]; !again.Redelivered || !first.Transient || !first.Unconfirmed {
		t.Errorf("redelivered: %v, first publish: %+v", again.Redelivered, first)
	}
	if told := strings.Join(d.Lines(), "\n"); strings.Contains(told, "acknowledged") || strings.Contains(told, "late") {
		t.Errorf("the watcher heard of a closed channel:\n%s", told)
	}
}

func TestObjections(t *testing.T) {
	d := &wiretest.Diary{}
	ch, p := stage(t, d)
	returns := ch.NotifyReturn(make(chan client.Return, 9))
	send := func(exchange, key string, mandatory bool, body string) {
		check(t, ch.Publish(exchange, key, mandatory, false, client.Publishing{Body: []byte(body)}))
	}
	send("", "receipts", false, "a")
	send("amq.topic", "unbound", false, "b")
	send("amq.topic", "unbound", true, "c")
	if r := <-returns; string(r.Body) != "c" {
		t.Errorf("the program got the return of %s", r.Body)
	}
	send("events", "x", false, "d")
	d.Told(t, "not taken a to receipts: there is no queue receipts")
	d.Told(t, "not taken c to amq.topic/unbound")
	d.Told(t, "not taken d to events/x: NOT_FOUND - no exchange 'events'")
	check(t, another(t, p).Ack(1, false))
	d.Told(t, "complained: PRECONDITION_FAILED - unknown delivery tag 1")
	if told := strings.Join(d.Lines(), "\n"); strings.Count(told, "not taken") != 3 {
		t.Error(told)
	}
}

func TestUnservedFeatureEndsTheTest(t *testing.T) {
	d := &wiretest.Diary{}
	ch, _ := stage(t, d)
	if ch.ExchangeDeclare("x", "headers", true, false, false, false, nil) == nil {
		t.Fatal("the simulated broker serves headers exchanges")
	}
	if told := strings.Join(d.Lines(), "\n"); !strings.Contains(told, "simulated broker; pass --broker real") {
		t.Error(told)
	}
}

func TestDirectReplyTo(t *testing.T) {
	const pseudoQueue = "amq.rabbitmq.reply-to"
	d := &wiretest.Diary{}
	asker, p := stage(t, d)
	must[client.Queue](t)(asker.QueueDeclare("q", false, false, false, false, nil))
	replies := must[<-chan client.Delivery](t)(asker.Consume(pseudoQueue, "", true, false, false, false, nil))
	check(t, asker.Publish("", "q", false, false, client.Publishing{ReplyTo: pseudoQueue}))
	server := another(t, p)
	question := <-must[<-chan client.Delivery](t)(server.Consume("q", "", true, false, false, false, nil))
	check(t, server.Publish("", question.ReplyTo, false, false, client.Publishing{Body: []byte("answer")}))
	if reply := <-replies; string(reply.Body) != "answer" {
		t.Errorf("the reply is %q", reply.Body)
	}
}
