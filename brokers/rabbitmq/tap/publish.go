package tap

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers/wire/amqp"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
)

const (
	// nowhere names a queue and an exchange that do not exist.
	nowhere = "mqlab.refuses-this-publish"
	// directReply begins the routing key of a direct reply-to. RabbitMQ 3 returns each mandatory reply.
	directReply = "amq.rabbitmq.reply-to"
	persistent  = 2 // the delivery mode
)

// publication describes a basic.publish or a basic.return. The caller holds the lock.
func (t *tap) publication(c *channel, m *amqp.Command) wire.Publication {
	p := wire.Publication{To: m.RoutingKey, Labels: labels(m), Body: m.Body, Expires: m.Message.Expiration != "",
		Transient: t.routes.isTransient(m), Unconfirmed: !c.confirms && !c.inTx}
	p.Sample = func() message.Sample { return sampleOf(m) }
	_, p.Delayed = m.Message.Headers.Get("x-delay")
	if m.Exchange != "" {
		p.To = m.Exchange + "/" + m.RoutingKey
	}
	return p
}

// publish passes on the frames of a basic.publish when the watcher allows it.
func (t *tap) publish(ctx context.Context, c *channel, m *amqp.Command, frames []byte, to io.Writer) error {
	t.mu.Lock()
	sent, inTx := []wire.Publication{t.publication(c, m)}, c.inTx
	if inTx {
		c.later = append(c.later, sent...)
	}
	t.watchRoute(c, m, frames)
	t.mu.Unlock()
	if inTx {
		wire.Staged(t.watch, c, sent)
	} else {
		fault := wait(to, func() error { return t.watch.Published(ctx, sent) })
		switch {
		case errors.Is(fault, wire.ErrRefuse):
			return t.refuse(c, to)
		case fault != nil && !errors.Is(fault, wire.ErrLoseConfirm):
			return fault
		}
		t.passes(c, flight{sent: sent, lost: fault != nil})
	}
	_, err := to.Write(frames)
	return err
}

// watchRoute sets the mandatory flag of a publish to a queue, so that the broker says if the queue
// is missing. The program does not get that basic.return. The caller holds the lock.
func (t *tap) watchRoute(c *channel, m *amqp.Command, frames []byte) {
	if _, witness := t.watch.(wire.Witness); !witness || m.Exchange != "" {
		return
	}
	if m.Mandatory || strings.HasPrefix(m.RoutingKey, directReply) {
		delete(c.watched, m.RoutingKey)
		return
	}
	c.watched[m.RoutingKey] = true
	marked := m.Method
	marked.Mandatory = true
	copy(frames, marked.Append(nil, c.number))
}

// commit passes on a tx.commit when the watcher allows it. The watcher may call pass under its own
// lock, so pass must not take the tap's lock.
func (t *tap) commit(c *channel, to io.Writer) action {
	acked, sent := ofEntries(c.acked), c.later
	c.later, c.acked = nil, nil
	wire.Concluded(t.watch, c)
	return func(ctx context.Context, pass func() error) error {
		err := wire.Forward(ctx, t.watch, acked, sent, pass)
		if errors.Is(err, wire.ErrRefuse) {
			return t.refuse(c, to) // the closed channel ignores the commit
		}
		if lost := errors.Is(err, wire.ErrLoseConfirm); err == nil || lost {
			t.passes(c, flight{sent: sent, lost: lost})
			return nil
		}
		return err
	}
}

// refuse sends the broker a message without a destination instead of the program's message.
// With confirms, that message keeps the broker's numbers in step, and the tap turns its confirm
// into a basic.nack. Otherwise the broker closes the channel, because the exchange does not exist.
func (t *tap) refuse(c *channel, to io.Writer) error {
	stand := amqp.Command{Method: amqp.Method{ID: amqp.BasicPublish, RoutingKey: nowhere}}
	t.mu.Lock()
	if c.confirms {
		c.add(flight{refused: true})
	} else {
		stand.Exchange, c.closed = nowhere, true
	}
	t.mu.Unlock()
	_, err := to.Write(stand.Append(nil, c.number, amqp.MinFrame))
	return err
}

// passes notes messages that the watcher has let pass. Their channel may have closed meanwhile.
func (t *tap) passes(c *channel, f flight) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if c.closed {
		wire.NotTaken(t.watch, f.sent, c.complaint)
		return
	}
	c.add(f)
}

// mostFlights bounds the publishes that a channel without confirms remembers.
const mostFlights = 1024

// flight is a publish or a transaction that the broker may still object to.
type flight struct {
	number        uint64 // in its channel; with confirms, the number of the confirm
	sent          []wire.Publication
	refused, lost bool // see wire.ErrRefuse and wire.ErrLoseConfirm
}

func (c *channel) add(f flight) {
	c.published++
	f.number = c.published
	if c.flights = append(c.flights, f); !c.confirms && len(c.flights) > mostFlights {
		c.flights = slices.Delete(c.flights, 0, mostFlights/2)
	}
}
