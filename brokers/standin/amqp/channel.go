package amqp

import (
	"errors"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// maxBody is RabbitMQ's default limit for a message, in octets.
const maxBody = 128 << 20

// channel is one channel of a connection. The reader of the connection alone puts
// its commands together and closes it; all else is under the broker's lock.
type channel struct {
	conn      *conn
	id        uint16
	assembly  wire.Assembly
	closing   bool // we sent channel.close and wait for the answer
	confirm   bool
	confirmed uint64 // the number of the last publish that was confirmed
	lastTag   uint64
	lastQueue string // what an empty queue name means
	prefetch  int    // of consumers to come
	limit     int    // of the channel as a whole, 0 for none
	pending   int    // unsettled deliveries to consumers
	unacked   ledger
	tx        *transaction // nil before tx.select
	consumers map[string]*consumer
}

func newChannel(c *conn, id uint16) *channel {
	return &channel{conn: c, id: id, assembly: wire.Assembly{MaxBody: maxBody}, consumers: map[string]*consumer{}}
}

func (ch *channel) send(m wire.Method) { ch.conn.send(ch.id, wire.Command{Method: m}) }

// reply sends the answer unless the client did not want one.
func (ch *channel) reply(to *wire.Command, m wire.Method) error {
	if !to.NoWait {
		ch.send(m)
	}
	return nil
}

// frame takes one frame for this channel; the lock is only taken when there is
// something to do.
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
		ch.shut() // the client has nothing any more when it hears of the end
		ch.closing = true
		ch.send(e.Close(wire.ChannelClose))
		return nil
	})
}

func (ch *channel) run(m *wire.Command) error {
	served, known := ch.conn.b.methods[m.ID]
	switch {
	case !known:
		return blame(m.ID, wire.Errorf(wire.CommandInvalid, "unexpected method %d.%d", m.ID>>16, uint16(m.ID)))
	case served.serve == nil:
		return blame(m.ID, notServed(served.name))
	}
	return blame(m.ID, served.serve(ch, m))
}

// end throws everything away but the end of the channel.
func (ch *channel) end(f wire.Frame) error {
	if f.Kind != wire.FrameMethod {
		return nil
	}
	m, _ := wire.ParseMethod(f.Payload)
	return ch.conn.b.do(func() error {
		switch m.ID {
		case wire.ChannelCloseOk:
			delete(ch.conn.channels, ch.id)
		case wire.ChannelClose: // crossed with ours
			ch.send(wire.Method{ID: wire.ChannelCloseOk})
		}
		return nil
	})
}

// shut takes the consumers away and gives back what was not settled.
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
