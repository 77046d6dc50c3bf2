package amqp_test

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/standin"
	embedded "github.com/mqlab/mqlab/brokers/standin/amqp"
	"github.com/mqlab/mqlab/internal/short"
)

// golden is the transcript of a real RabbitMQ.
const golden = "probe.txt"

var update = flag.Bool("update", false, "write the real broker's transcript to "+golden)

// instead lists where this server's texts differ from golden.
func instead() []string {
	return []string{
		"x-match: 406 PRECONDITION_FAILED - Invalid x-match field value <<\"some\">>; expected all, any, all-with-x, or any-with-x",
		"x-match: 540 NOT_IMPLEMENTED - headers exchange is not supported by mqlab's simulated broker",
		"x-match of another type: 406 PRECONDITION_FAILED - Invalid x-match field type signedint (value 1); expected longstr",
		"x-match of another type: 540 NOT_IMPLEMENTED - headers exchange is not supported by mqlab's simulated broker",
		"recover without requeue: 540 NOT_IMPLEMENTED - requeue=false",
		"recover without requeue: 540 NOT_IMPLEMENTED - basic.recover is not supported by mqlab's simulated broker",
	}
}

// TestProbe compares this server's transcript with that of a real RabbitMQ.
func TestProbe(t *testing.T) {
	short.Skip(t)
	s, err := embedded.Open(t.Context(), standin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	brokertest.Compare(t, golden, runProbe(t, s.URL(), embedded.NotServed()), instead()...)
}

// TestProbeOnRealBroker is the same on RabbitMQ itself.
func TestProbeOnRealBroker(t *testing.T) {
	got := runProbe(t, brokertest.RealBroker(t, rabbitmq.Driver{}).URL().String(), nil)
	if *update {
		if err := os.WriteFile(filepath.Join("testdata", golden), []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	brokertest.Compare(t, golden, got)
}

// probe records a client's observations, without timings.
type probe struct {
	t   *testing.T
	url string
	out bytes.Buffer
	c   *amqp.Connection
	ch  *amqp.Channel // in confirm mode
}

// bound is the timeout for expected events.
const bound = 15 * time.Second

const prefix = "mqlab-probe."

func name(s string) string { return prefix + s }

// runProbe skips sections about unsupported features.
func runProbe(t *testing.T, url string, notServed []string) string {
	p := &probe{t: t, url: url}
	p.c = p.dial(amqp.Config{})
	defer func() { _ = p.c.Close() }()
	p.ch = p.channel(p.c)
	p.must(p.ch.Confirm(false))
	p.clean()
	defer p.clean()
	for _, section := range sections() {
		p.say("# %s", section.title)
		if about := features()[section.title]; slices.Contains(notServed, about) {
			p.say("skipped: %s", about)
			continue
		}
		section.run(p)
	}
	return p.out.String()
}

type section struct {
	title string
	run   func(*probe)
}

// features names the optional feature that a section needs.
func features() map[string]string {
	return map[string]string{"headers": "headers exchange", "CC and BCC": "CC and BCC headers", "recover": "basic.recover"}
}

func sections() []section {
	var all []section
	for _, part := range [][]section{deliverySections(), deathSections(), routingSections(), contentSections(), errorSections(), queueSections(), txSections()} {
		all = append(all, part...)
	}
	return all
}

// clean removes the leftovers of this probe or an earlier failed probe.
func (p *probe) clean() {
	for _, q := range append(queueNames(), patternNames()...) {
		_, _ = p.ch.QueueDelete(name(q), false, false, false) // the queue may be missing
	}
	for _, x := range exchangeNames() {
		_ = p.ch.ExchangeDelete(name(x), false, false)
	}
}

func queueNames() []string {
	return []string{"a", "b", "work", "retry", "dlq", "ttl", "max", "bytes", "cycle", "cc1", "cc2", "big", "many",
		"frozen", "auto", "args", "x", "excl", "bound", "cut"}
}

func exchangeNames() []string {
	return []string{"dlx", "direct", "topic", "headers", "fanout", "auto", "gone", "internal", "x"}
}

func (p *probe) say(format string, args ...any) {
	fmt.Fprintf(&p.out, format+"\n", args...)
}

func (p *probe) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *probe) dial(config amqp.Config) *amqp.Connection {
	p.t.Helper()
	c, err := amqp.DialConfig(p.url, config)
	p.must(err)
	return c
}

func (p *probe) channel(c *amqp.Connection) *amqp.Channel {
	p.t.Helper()
	ch, err := c.Channel()
	p.must(err)
	return ch
}

// client opens a separate connection and channel.
func (p *probe) client() (*amqp.Connection, *amqp.Channel) {
	p.t.Helper()
	c := p.dial(amqp.Config{})
	return c, p.channel(c)
}

// queue declares a fresh durable queue.
func (p *probe) queue(q string, args amqp.Table) {
	p.t.Helper()
	_, err := p.ch.QueueDelete(name(q), false, false, false)
	p.must(err)
	_, err = p.ch.QueueDeclare(name(q), true, false, false, false, args)
	p.must(err)
}

// publish waits for the confirm, so the message is in its queues.
func (p *probe) publish(exchange, key, id string, change func(*amqp.Publishing)) {
	p.t.Helper()
	m := amqp.Publishing{MessageId: id, DeliveryMode: 2, Body: []byte("body of " + id)}
	if change != nil {
		change(&m)
	}
	dc, err := p.ch.PublishWithDeferredConfirm(exchange, key, false, false, m)
	p.must(err)
	p.confirmed(dc)
}

func (p *probe) confirmed(dc *amqp.DeferredConfirmation) bool {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), bound)
	defer cancel()
	ok, err := dc.WaitContext(ctx)
	p.must(err)
	return ok
}

// fill publishes messages m0, m1 and so on.
func (p *probe) fill(q string, n int) {
	p.t.Helper()
	for i := range n {
		p.publish("", name(q), fmt.Sprint("m", i), nil)
	}
}

func (p *probe) consume(ch *amqp.Channel, q, tag string) <-chan amqp.Delivery {
	p.t.Helper()
	ds, err := ch.Consume(name(q), tag, false, false, false, false, nil)
	p.must(err)
	return ds
}

// next records the next delivery.
func (p *probe) next(ds <-chan amqp.Delivery) amqp.Delivery {
	p.t.Helper()
	select {
	case d, ok := <-ds:
		if !ok {
			p.say("  delivery channel closed")
			return d
		}
		p.say("  %s got %s redelivered=%v tag=%d exchange=%q key=%q", d.ConsumerTag, d.MessageId, d.Redelivered, d.DeliveryTag,
			strings.TrimPrefix(d.Exchange, prefix), strings.TrimPrefix(d.RoutingKey, prefix))
		return d
	case <-time.After(bound):
		p.t.Fatal("no delivery")
		return amqp.Delivery{}
	}
}

// counts polls until the queue has the two expected counts and records the last values.
func (p *probe) counts(label, q string, ready, consumers int) {
	p.t.Helper()
	end := time.Now().Add(bound)
	for {
		st, err := p.ch.QueueDeclarePassive(name(q), true, false, false, false, nil)
		p.must(err)
		if st.Messages == ready && st.Consumers == consumers || time.Now().After(end) {
			p.say("%s: ready=%d consumers=%d", label, st.Messages, st.Consumers)
			return
		}
		time.Sleep(time.Millisecond)
	}
}

// get polls for a message and records it.
func (p *probe) get(q string, autoAck bool) amqp.Delivery {
	p.t.Helper()
	end := time.Now().Add(bound)
	for {
		d, ok, err := p.ch.Get(name(q), autoAck)
		p.must(err)
		if ok {
			p.say("  get %s: %s redelivered=%v left=%d exchange=%q key=%q", q, d.MessageId, d.Redelivered, d.MessageCount,
				strings.TrimPrefix(d.Exchange, prefix), strings.TrimPrefix(d.RoutingKey, prefix))
			return d
		}
		if time.Now().After(end) {
			p.t.Fatalf("nothing in %s", q)
		}
		time.Sleep(time.Millisecond)
	}
}

// reason formats a client error.
func reason(err error) string {
	var ae *amqp.Error
	if errors.As(err, &ae) {
		return fmt.Sprintf("%d %s", ae.Code, ae.Reason)
	}
	return fmt.Sprint(err)
}

// cuttable is a connection that can lose its socket, or fall silent.
type cuttable struct {
	net.Conn
	frozen chan struct{}
}

// Write swallows everything once the client is frozen.
func (c *cuttable) Write(b []byte) (int, error) {
	select {
	case <-c.frozen:
		return len(b), nil
	default:
		return c.Conn.Write(b)
	}
}

func (p *probe) cuttable(heartbeat time.Duration) (*amqp.Channel, *cuttable, func()) {
	p.t.Helper()
	raw := &cuttable{frozen: make(chan struct{})}
	c := p.dial(amqp.Config{Heartbeat: heartbeat, Dial: func(network, addr string) (net.Conn, error) {
		nc, err := amqp.DefaultDial(bound)(network, addr)
		raw.Conn = nc
		return raw, err
	}})
	return p.channel(c), raw, func() { _ = c.Close() }
}
