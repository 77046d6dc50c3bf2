package tap

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers/wire/amqp"
	"github.com/mqlab/mqlab/observe/wire"
)

// replySuccess is the reply code of a close without an error.
const replySuccess = 200

// objection follows the broker's answers to publishes, and returns the frames for the program.
// The error wire.ErrLoseConfirm breaks the connection. The caller holds the lock.
func (t *tap) objection(c *channel, m *amqp.Command, frames []byte) ([]byte, error) {
	switch m.ID {
	case amqp.BasicAck, amqp.BasicNack:
		return t.confirmed(c, m.Method, frames)
	case amqp.BasicCancelOk:
		return c.notice(m.ConsumerTag, frames), nil
	case amqp.TxCommitOk:
		lost := slices.ContainsFunc(c.flights, func(f flight) bool { return f.lost })
		if c.flights = nil; lost {
			return nil, wire.ErrLoseConfirm
		}
	case amqp.BasicReturn:
		why := "there is no queue " + m.RoutingKey
		if m.Exchange != "" {
			why = fmt.Sprintf("the exchange %s has no route for %q", m.Exchange, m.RoutingKey)
		}
		p := t.publication(c, m)
		held := t.routes.delays(m.Exchange) && p.Delayed // the plugin returns each mandatory message that it holds back
		if !held && !strings.HasPrefix(m.RoutingKey, directReply) {
			wire.NotTaken(t.watch, []wire.Publication{p}, why)
		}
		if m.Exchange == "" && c.watched[m.RoutingKey] {
			return nil, nil
		}
	case amqp.ChannelClose, amqp.ConnectionClose:
		t.complained(c, m.Method)
	}
	return frames, nil
}

// confirmed follows a basic.ack or basic.nack, which may cover several publishes.
func (t *tap) confirmed(c *channel, m amqp.Method, frames []byte) ([]byte, error) {
	var singly []byte
	var refused, lost bool
	c.flights = slices.DeleteFunc(c.flights, func(f flight) bool {
		if !covers(m.DeliveryTag, m.Multiple, f.number) {
			return false
		}
		if m.ID == amqp.BasicNack {
			wire.NotTaken(t.watch, f.sent, "the broker has answered with basic.nack")
		}
		single := amqp.Method{ID: m.ID, DeliveryTag: f.number}
		if f.refused {
			single.ID = amqp.BasicNack
		}
		singly, refused, lost = single.Append(singly, c.number), refused || f.refused, lost || f.lost
		return true
	})
	switch {
	case lost:
		return nil, wire.ErrLoseConfirm
	case refused:
		return singly, nil
	}
	return frames, nil
}

// complained follows a close by the broker.
func (t *tap) complained(c *channel, m amqp.Method) {
	if m.ReplyCode == replySuccess {
		return
	}
	wire.Unserved(t.watch, m.ReplyText)
	c.closed, c.complaint = true, m.ReplyText
	if strings.Contains(m.ReplyText, nowhere) { // the watcher has asked for this close
		return
	}
	wire.Complained(t.watch, m.ReplyText)
	for _, f := range c.flights[c.firstIgnored(m):] {
		wire.NotTaken(t.watch, f.sent, m.ReplyText)
	}
	c.flights = nil
}

// firstIgnored returns the index of the first flight that a closed channel has not carried out.
// The broker does not say which command has failed, so the tap compares the text with the flights.
func (c *channel) firstIgnored(m amqp.Method) int {
	if m.Cause != amqp.BasicPublish {
		settles := m.Cause == amqp.BasicAck || m.Cause == amqp.BasicNack || m.Cause == amqp.BasicReject
		at := slices.IndexFunc(c.flights, func(f flight) bool { return f.number >= c.afterWrongTag })
		if !settles || c.afterWrongTag == 0 || at < 0 {
			return len(c.flights)
		}
		return at
	}
	named := func(p wire.Publication) bool {
		exchange, _, _ := strings.Cut(p.To, "/")
		return strings.Contains(m.ReplyText, "exchange '"+exchange+"'") ||
			strings.Contains(m.ReplyText, fmt.Sprintf("message size %d ", len(p.Body)))
	}
	if at := slices.IndexFunc(c.flights, func(f flight) bool { return slices.ContainsFunc(f.sent, named) }); at >= 0 {
		return at
	}
	if c.confirms {
		return 0
	}
	return max(0, len(c.flights)-1)
}
