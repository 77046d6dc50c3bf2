package tap

import (
	"context"
	"io"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/brokers/wire/amqp"
	"github.com/mqlab/mqlab/observe/wire"
)

// FromBroker follows the broker's commands. The frames of a message pass together.
func (t *tap) FromBroker(ctx context.Context, from io.Reader, to io.Writer) error {
	t.mu.Lock()
	t.program = to
	t.mu.Unlock()
	r := amqp.NewReader(from)
	r.Max = largest
	for {
		f, err := r.Next()
		if err != nil {
			return err
		}
		out := f.Raw
		if f.Kind != amqp.FrameHeartbeat {
			if out, err = t.answered(ctx, f, to); err != nil {
				return err
			}
		}
		to.Write(out) //nolint:errcheck // FromProgram notices the end, after the program's last commands
		if t.closed && ctx.Err() != nil {
			return nil
		}
	}
}

func (t *tap) answered(ctx context.Context, f amqp.Frame, to io.Writer) ([]byte, error) {
	t.mu.Lock()
	c := t.channel(f.Channel)
	c.part = append(c.part, f.Raw...)
	cmd, err := c.whole.Add(f)
	if err == nil && cmd == nil {
		t.mu.Unlock()
		return nil, nil // the rest of the message is to come
	}
	out := c.part
	c.part = out[:0] // out is written before the next frame is read
	if err != nil {  // an unknown command passes unchanged
		c.whole = amqp.Assembly{}
		t.mu.Unlock()
		return out, nil
	}
	d := t.deliveryOf(c, cmd)
	if d != nil && !d.Settled {
		c.unsettled = append(c.unsettled, entry{cmd.DeliveryTag, d})
	}
	out, err = t.objection(c, cmd, out)
	t.mu.Unlock()
	if d == nil || ctx.Err() != nil { // the program has gone
		return out, err
	}
	return out, wait(to, func() error { return t.watch.Delivered(ctx, d) })
}

// deliveryOf follows a command of the broker and returns its message, or nil. The caller holds the lock.
func (t *tap) deliveryOf(c *channel, cmd *amqp.Command) *wire.Delivery {
	d := &wire.Delivery{Body: cmd.Body, ID: cmd.Message.MessageID, Labels: labels(cmd), Redelivered: strconv.FormatBool(cmd.Redelivered)}
	switch cmd.ID {
	case amqp.BasicConsumeOk:
		if len(c.asked) > 0 {
			t.subscribed(c, c.asked[0], cmd.ConsumerTag)
			c.asked = c.asked[1:]
		}
		d = nil
	case amqp.BasicGetEmpty, amqp.BasicGetOk:
		if len(c.polls) > 0 {
			d.Settled, d.From = c.polls[0].NoAck, c.polls[0].Queue
			t.polled(c, c.polls[0])
			c.polls = c.polls[1:]
		}
		if cmd.ID == amqp.BasicGetEmpty {
			d = nil
		}
	case amqp.ChannelClose:
		if _, name, found := strings.Cut(cmd.ReplyText, "no queue '"); found && cmd.ReplyCode == amqp.NotFound {
			name, _, _ = strings.Cut(name, "'")
			t.watch.Missing(name)
		}
		d = nil
	case amqp.BasicDeliver:
		d.Settled, d.From = c.consumers[cmd.ConsumerTag].NoAck, c.consumers[cmd.ConsumerTag].Queue
	case amqp.QueueDeclareOk:
		d, c.lastQueue = nil, cmd.Queue
	case amqp.ConnectionCloseOk:
		d, t.closed = nil, true
	default:
		d = nil
	}
	return d
}

// polled reports the first answered basic.get of a queue as a subscription. It needs the lock.
func (t *tap) polled(c *channel, get amqp.Method) {
	if !c.polled[get.Queue] {
		c.polled[get.Queue] = true
		s := t.subscription(get)
		s.Prefetch = 1
		t.watch.Subscribed(s)
	}
}
