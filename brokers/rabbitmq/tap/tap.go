// Package tap follows AMQP 0-9-1 for the proxy.
package tap

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers/wire/amqp"
	"github.com/mqlab/mqlab/observe/wire"
)

// Protocol returns RabbitMQ's protocol.
func Protocol() wire.Protocol {
	routes := newRoutes()
	return wire.Protocol{Port: 5672, Secure: 5671, Beside: []int{5551, 5552, 15671, 15672}, KeepsPath: true,
		Greets:  func(first []byte) bool { return bytes.HasPrefix(first, []byte("AMQP")) },
		Schemes: []string{"amqp", "amqps", "pyamqp", "librabbitmq"}, Names: []string{"RABBIT", "AMQP", "RMQ"},
		Tap: func(w wire.Watcher, broker *url.URL, _ wire.Through) wire.Tap {
			return &tap{watch: w, broker: broker, routes: routes,
				channels: map[uint16]*channel{}, declared: map[string]amqp.Method{}, aliases: map[string]string{}}
		}}
}

// beat is how often the side that waits for a watcher gets a heartbeat; clients
// expect a heartbeat every 10 to 60 s.
const beat = 4 * time.Second

// consumerTimeout is the default time after which RabbitMQ closes the channel of an unacknowledged delivery.
const consumerTimeout = 30 * time.Minute

// largest bounds a frame, in bytes. No peer agrees to larger frames.
const largest = 128 << 20

// tap follows one connection.
type tap struct {
	watch  wire.Watcher
	broker *url.URL
	routes *routes
	closed bool // the broker has confirmed the end; only FromBroker uses the field

	mu        sync.Mutex
	open      bool          // the program has opened a channel and has not closed the connection
	announced bool          // the program takes the broker to be shutting down
	heartbeat time.Duration // the timeout that the program has chosen; 0: none
	program   io.Writer     // nil until FromBroker has begun
	channels  map[uint16]*channel
	declared  map[string]amqp.Method // the program's queue.declare, by queue
	aliases   map[string]string      // of the server-named queues
}

// channel holds the state of an AMQP channel.
type channel struct {
	number    uint16
	prefetch  int
	lastQueue string                 // the latest that was declared; an empty name stands for it
	asked     []amqp.Method          // the basic.consume without an answer yet
	consumers map[string]amqp.Method // basic.consume by tag
	cancelled []string               // the tags of the consumers that the tap is ending
	polled    map[string]bool        // queues that were read with basic.get
	polls     []amqp.Method          // the basic.get without an answer
	unsettled []entry                // in the order of their tags

	sent   amqp.Assembly // assembles the program's commands
	unsent []byte        // the frames of the program's unfinished command
	inTx   bool
	later  []wire.Publication // the publishes of the open transaction
	acked  []entry            // the acks of the open transaction
	whole  amqp.Assembly      // assembles the broker's commands
	part   []byte             // the frames of the broker's unfinished command

	confirms      bool
	published     uint64 // the number of the latest flight
	flights       []flight
	watched       map[string]bool // the queues for which the tap sets the mandatory flag
	afterWrongTag uint64          // the number of the first flight after an ack for an unknown delivery, or 0
	closed        bool            // the broker ignores further commands
	complaint     string          // the broker's reason for the close
}

type entry struct {
	tag uint64
	d   *wire.Delivery
}

func (t *tap) channel(n uint16) *channel {
	c := t.channels[n]
	if c == nil {
		c = &channel{number: n, consumers: map[string]amqp.Method{}, polled: map[string]bool{},
			watched: map[string]bool{}}
		t.channels[n] = c
	}
	return c
}

// wait runs f, and meanwhile sends heartbeats to the waiting side.
func wait(to io.Writer, f func() error) error {
	return wire.Meanwhile(beat, func() error {
		_, err := to.Write(amqp.AppendFrame(nil, amqp.FrameHeartbeat, 0, nil))
		return err
	}, f)
}

// FromProgram follows the program's commands.
func (t *tap) FromProgram(ctx context.Context, from io.Reader, to io.Writer) error {
	r := amqp.NewReader(from)
	r.Max = largest
	hello, err := r.Greeting()
	if err != nil {
		return err
	}
	if string(hello) != amqp.Greeting {
		return &wire.Error{Why: "the program does not speak AMQP 0-9-1"}
	}
	if _, err := to.Write(hello); err != nil {
		return err
	}
	for {
		f, err := r.Next()
		if err != nil {
			return err
		}
		out := f.Raw
		if f.Kind == amqp.FrameHeader && wire.Settling(t.watch) { // a client that publishes sends no heartbeats
			t.echo()
		}
		if f.Kind == amqp.FrameHeartbeat {
			t.echo()
		} else if out, err = t.said(ctx, f, to); err != nil {
			return err
		}
		if len(out) == 0 {
			continue
		}
		if _, err := to.Write(out); err != nil {
			return err
		}
	}
}

// echo answers a heartbeat of the program. A program whose clock skips would otherwise take the
// broker for dead.
func (t *tap) echo() {
	t.mu.Lock()
	program := t.program
	t.mu.Unlock()
	if program != nil {
		program.Write(amqp.AppendFrame(nil, amqp.FrameHeartbeat, 0, nil)) //nolint:errcheck // the next read notices a broken connection
	}
}

// said takes a frame of the program and returns the bytes for the broker. The frames of a message
// pass together. An unknown frame passes unchanged.
func (t *tap) said(ctx context.Context, f amqp.Frame, to io.Writer) ([]byte, error) {
	t.mu.Lock()
	c := t.channel(f.Channel)
	c.unsent = append(c.unsent, f.Raw...)
	m, err := c.sent.Add(f)
	if err == nil && m == nil {
		t.mu.Unlock()
		return nil, nil // the rest of the message is to come
	}
	raw := c.unsent
	c.unsent = raw[:0] // raw is written before the next frame is read
	if err != nil {
		c.sent = amqp.Assembly{}
	}
	t.mu.Unlock()
	if err != nil {
		return raw, nil
	}
	mention(ctx, m)
	return t.command(ctx, c, m, raw, to)
}

// command is said for a whole command.
func (t *tap) command(ctx context.Context, c *channel, m *amqp.Command, raw []byte, to io.Writer) (_ []byte, err error) {
	t.mu.Lock()
	switch {
	case t.announced: // the broker now waits only for the answer
		t.mu.Unlock()
		if m.ID == amqp.ConnectionCloseOk {
			return nil, io.EOF
		}
		return nil, nil
	case c.closed && m.ID != amqp.ChannelOpen && c.number != 0: // the broker ignores the command
		t.mu.Unlock()
		return raw, nil
	case t.enters(m):
		t.mu.Unlock()
		return m.Method.Append(nil, c.number), nil
	case m.ID == amqp.BasicPublish:
		t.mu.Unlock()
		return nil, t.publish(ctx, c, m, raw, to)
	}
	t.note(c, m, c.number)
	act := t.actionFor(c, m, to)
	if prepares(m.ID, c.number) {
		wire.MayPublish(t.watch, m.Queue)
	}
	t.mu.Unlock()
	if act == nil {
		return raw, nil
	}
	err = wait(to, func() error {
		return act(ctx, func() error {
			_, err := to.Write(raw)
			raw = nil
			return err
		})
	})
	return raw, err
}

// prepares reports whether a command may prepare for publishing.
func prepares(id amqp.ID, channel uint16) bool {
	return id == amqp.QueueDeclare || id == amqp.ExchangeDeclare || id == amqp.ConfirmSelect || id == amqp.ChannelOpen && channel > 1
}

// enters replaces the program's login and virtual host with those of the broker's
// address, and reports whether the method has changed.
func (t *tap) enters(m *amqp.Command) bool {
	switch m.ID {
	case amqp.ConnectionStartOk:
		user := t.broker.User
		otherLogin := m.Mechanism != "PLAIN" && m.Mechanism != "AMQPLAIN"
		if user == nil || otherLogin {
			return false
		}
		password, _ := user.Password()
		m.Mechanism, m.Response = "PLAIN", []byte("\x00"+user.Username()+"\x00"+password)
		return true
	case amqp.ConnectionOpen:
		m.VirtualHost = cmp.Or(strings.TrimPrefix(t.broker.Path, "/"), "/")
		return true
	}
	return false
}

// action tells the watcher about a command. pass sends the command to the broker.
type action func(ctx context.Context, pass func() error) error

// note follows the commands that are no moments. The caller holds the lock.
func (t *tap) note(c *channel, m *amqp.Command, n uint16) {
	switch m.ID {
	case amqp.ChannelOpen:
		t.channels[n], t.open = nil, true
	case amqp.ConnectionTuneOk:
		t.heartbeat = time.Duration(m.Heartbeat) * time.Second
	case amqp.ConnectionClose, amqp.ConnectionCloseOk:
		t.open = false
	case amqp.TxSelect:
		c.inTx = true
	case amqp.ConfirmSelect:
		if !c.confirms {
			c.confirms, c.published, c.flights = true, 0, nil
		}
	case amqp.TxRollback:
		c.rollBack()
		wire.Concluded(t.watch, c)
	case amqp.QueueDeclare, amqp.ExchangeDeclare, amqp.QueueBind, amqp.QueueUnbind, amqp.ExchangeBind, amqp.ExchangeUnbind:
		t.declares(c, m)
	case amqp.BasicQos:
		c.prefetch = int(m.PrefetchCount)
	case amqp.BasicConsume:
		m.Method = t.reading(c, m.Method)
		if m.NoWait {
			t.subscribed(c, m.Method, m.ConsumerTag)
		} else {
			c.asked = append(c.asked, m.Method)
		}
	case amqp.BasicGet:
		m.Method = t.reading(c, m.Method)
		c.polls = append(c.polls, m.Method)
	}
}

// actionFor follows commits, acks and refusals. The result is nil unless the watcher must see the
// command before the broker does. The caller holds the lock.
func (t *tap) actionFor(c *channel, m *amqp.Command, to io.Writer) action {
	switch m.ID {
	case amqp.TxCommit:
		return t.commit(c, to)
	case amqp.BasicNack, amqp.BasicReject:
		ds := ofEntries(c.take(m.DeliveryTag, m.Multiple))
		for _, d := range ds {
			d.Nacked = m.ID == amqp.BasicNack
		}
		return func(context.Context, func() error) error { return t.watch.GivenBack(ds, m.Requeue) }
	case amqp.BasicAck:
		es := c.take(m.DeliveryTag, m.Multiple)
		if c.inTx {
			c.acked = append(c.acked, es...)
			return nil
		}
		return func(ctx context.Context, pass func() error) error {
			err := wire.Forward(ctx, t.watch, ofEntries(es), nil, pass)
			if errors.Is(err, wire.ErrDismiss) {
				return t.cancel(c, es[0].d.From, to)
			}
			return err
		}
	}
	return nil
}

// rollBack forgets a transaction: its acknowledgements never came.
func (c *channel) rollBack() {
	c.unsettled = append(c.unsettled, c.acked...)
	slices.SortFunc(c.unsettled, func(a, b entry) int { return cmp.Compare(a.tag, b.tag) })
	c.later, c.acked = nil, nil
}

// labels joins the texts that a message carries beside its body.
func labels(m *amqp.Command) string {
	all := []string{m.Message.MessageID, m.Message.CorrelationID, m.RoutingKey}
	for _, header := range m.Message.Headers {
		text, _ := m.Message.Headers.Text(header.Name)
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

// Leave sends connection.close for the program. After a broken connection RabbitMQ ends the
// channels at once, and an ack that it has received may or may not count.
func (t *tap) Leave(to io.Writer) bool {
	t.mu.Lock()
	open := t.open
	t.mu.Unlock()
	if !open {
		return false
	}
	m := amqp.Method{ID: amqp.ConnectionClose, ReplyCode: replySuccess, ReplyText: "the program has gone"}
	_, err := to.Write(m.Append(nil, 0))
	return err == nil
}

// subscribed reports a new consumer. The caller holds the lock.
func (t *tap) subscribed(c *channel, m amqp.Method, tag string) {
	c.consumers[tag] = m
	s := t.subscription(m)
	s.Alone, s.Prefetch, s.Revocable = m.Exclusive, c.prefetch, !c.inTx
	t.watch.Subscribed(s)
}

// subscription describes a basic.consume or basic.get. The caller holds the lock.
func (t *tap) subscription(m amqp.Method) wire.Subscription {
	q := t.declared[m.Queue]
	return wire.Subscription{To: m.Queue, Settled: m.NoAck, Transient: q.ID != 0 && !q.Durable,
		Vanishes: q.AutoDelete || q.Exclusive, Lease: leaseOf(m, t.routes.queue(m.Queue)), Silence: t.heartbeat}
}

// leaseOf returns the consumer timeout that a consumer or else its queue asks for.
func leaseOf(consumer, queue amqp.Method) time.Duration {
	for _, arguments := range []amqp.Table{consumer.Arguments, queue.Arguments} {
		value, _ := arguments.Get("x-consumer-timeout")
		if milliseconds, err := strconv.ParseInt(fmt.Sprint(value), 10, 64); err == nil && milliseconds > 0 {
			return time.Duration(milliseconds) * time.Millisecond
		}
	}
	return consumerTimeout
}

// take removes and returns the deliveries that an ack covers.
func (c *channel) take(tag uint64, multiple bool) []entry {
	var es []entry
	c.unsettled = slices.DeleteFunc(c.unsettled, func(e entry) bool {
		about := covers(tag, multiple, e.tag)
		if about {
			es = append(es, e)
		}
		return about
	})
	if unknown := tag != 0 && (es == nil || es[len(es)-1].tag != tag); unknown && c.afterWrongTag == 0 {
		c.afterWrongTag = c.published + 1
	}
	return es
}

// covers reports whether an ack or a confirm includes the message with a number.
func covers(tag uint64, multiple bool, number uint64) bool {
	return number == tag || multiple && (number < tag || tag == 0)
}

func ofEntries(es []entry) (ds []*wire.Delivery) {
	for _, e := range es {
		ds = append(ds, e.d)
	}
	return ds
}
