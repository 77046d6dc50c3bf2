package amqp

import (
	"errors"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// maxBody is RabbitMQ's default limit for a message, in octets.
const maxBody = 128 << 20

// channel is an AMQP channel. Only the connection's reader uses assembly and closing; the
// broker's lock guards the other fields.
type channel struct {
	conn      *conn
	id        uint16
	assembly  wire.Assembly
	closing   bool // we sent channel.close and wait for the answer
	confirm   bool
	confirmed uint64 // the number of the last publish that was confirmed
	lastTag   uint64
	lastQueue string // the default for an empty queue name
	prefetch  int    // applies to new consumers
	limit     int    // channel-wide prefetch; 0 for no limit
	pending   int    // unsettled deliveries to consumers
	unacked   ledger
	tx        *transaction // nil before tx.select
	consumers map[string]*consumer
	replies   *queue // behind the pseudo-queue of direct reply-to; may be nil
}

func newChannel(c *conn, id uint16) *channel {
	return &channel{conn: c, id: id, assembly: wire.Assembly{MaxBody: maxBody}, consumers: map[string]*consumer{}}
}

func (ch *channel) send(m wire.Method) { ch.conn.send(ch.id, wire.Command{Method: m}) }

// reply sends m unless the request has no-wait set.
func (ch *channel) reply(to *wire.Command, m wire.Method) error {
	if !to.NoWait {
		ch.send(m)
	}
	return nil
}

// frame handles a frame, taking the lock only for a complete command or an error.
func (ch *channel) frame(f wire.Frame) error {
	if ch.closing {
		return ch.end(f)
	}
	m, err := ch.assembly.Add(f)
	if m == nil && err == nil {
		return nil
	}
	return ch.conn.b.do(func() error {
		if err == nil {
			err = ch.run(m)
		}
		var e *wire.Error
		if !errors.As(err, &e) || e.Hard() {
			return err
		}
		ch.conn.logf("channel %d closed: %v", ch.id, e)
		ch.shut() // requeue before the client learns of the close
		ch.closing = true
		ch.send(e.Close(wire.ChannelClose))
		return nil
	})
}

func (ch *channel) run(m *wire.Command) error {
	served, known := ch.conn.b.methods[m.ID]
	switch {
	case !known:
		return withCause(m.ID, wire.Errorf(wire.CommandInvalid, "unexpected method %d.%d", m.ID>>16, uint16(m.ID)))
	case served.serve == nil:
		return withCause(m.ID, notServed(served.name))
	}
	return withCause(m.ID, served.serve(ch, m))
}

// end discards all frames except channel.close and channel.close-ok.
func (ch *channel) end(f wire.Frame) error {
	if f.Kind != wire.FrameMethod {
		return nil
	}
	m, _ := wire.ParseMethod(f.Payload)
	return ch.conn.b.do(func() error {
		switch m.ID {
		case wire.ChannelCloseOk:
			delete(ch.conn.channels, ch.id)
		case wire.ChannelClose: // both sides closed at the same time
			ch.send(wire.Method{ID: wire.ChannelCloseOk})
		}
		return nil
	})
}

// shut removes the consumers and requeues unacknowledged messages.
func (ch *channel) shut() {
	for _, c := range ch.consumers {
		ch.conn.b.removeConsumer(c)
	}
	if ch.tx != nil {
		ch.rollback()
	}
	ch.requeue(ch.settled(ch.unacked.through(ch.lastTag)))
}

func (ch *channel) open(*wire.Command) error {
	return wire.Errorf(wire.ChannelError, "second 'channel.open' seen")
}

func (ch *channel) close(*wire.Command) error {
	ch.shut()
	delete(ch.conn.channels, ch.id)
	ch.send(wire.Method{ID: wire.ChannelCloseOk})
	return nil
}

func (ch *channel) flow(m *wire.Command) error {
	if !m.Active {
		return wire.Errorf(wire.NotImplemented, "active=false")
	}
	return ch.reply(m, wire.Method{ID: wire.ChannelFlowOk, Active: true})
}

func (ch *channel) confirmSelect(m *wire.Command) error {
	if ch.tx != nil {
		return preconditionFailed("cannot switch from tx to confirm mode")
	}
	ch.confirm = true
	return ch.reply(m, wire.Method{ID: wire.ConfirmSelectOk})
}
