package remoting

import (
	"maps"
	"strconv"
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

const (
	// askEvery is how long a sender has to decide before it is asked, and again; the
	// real broker's transactionTimeOut and transactionCheckInterval in our labs.
	askEvery = time.Second
	// maxAsked is how often that is done before the message is given up, the real
	// broker's default.
	maxAsked = 15
)

// storeHalf keeps a message back until its sender has decided.
func (b *broker) storeHalf(m *wire.Message) {
	m.Properties[propRealTopic], m.Properties[propRealQueue] = m.Topic, strconv.Itoa(int(m.Queue))
	m.Topic, m.Queue = halfTopic, 0
	b.store(m)
	b.halves[m.Place] = 0
	time.AfterFunc(askEvery, func() { b.askBack(m) })
}

// askBack asks one of the senders about a message that is still open. The real broker
// asks about a new copy each time; this one has one.
func (b *broker) askBack(m *wire.Message) {
	b.mu.Lock()
	defer b.mu.Unlock()
	asked, open := b.halves[m.Place]
	if !open || asked == maxAsked {
		delete(b.halves, m.Place)
		return
	}
	b.halves[m.Place] = asked + 1
	if cs := b.senders[m.Properties[propSender]]; len(cs) > 0 {
		q := good("tranStateTableOffset", m.Offset, "commitLogOffset", m.Place, "msgId", m.Properties[propUnique],
			"transactionId", m.Properties[propUnique], "offsetMsgId", m.ID())
		q.Code, q.Flag = wire.CheckTransaction, wire.OneWay
		whole := meant(m)
		whole.Properties[propHalf] = "true"
		q.Body = whole.Append(nil)
		cs[asked%len(cs)].send(q)
	}
	time.AfterFunc(askEvery, func() { b.askBack(m) })
}

// meant is a half message as its consumers get it.
func meant(m *wire.Message) *wire.Message {
	out := *m
	queue, _ := strconv.Atoi(m.Properties[propRealQueue])
	out.Topic, out.Queue, out.Properties = m.Properties[propRealTopic], int32(queue), maps.Clone(m.Properties)
	for _, name := range []string{propRealTopic, propRealQueue, propHalf} {
		delete(out.Properties, name)
	}
	return &out
}

// endTransaction stores a half message where it was meant for, or forgets it.
func (b *broker) endTransaction(_ *conn, q *wire.Frame) *wire.Frame {
	place, decision := q.Number("commitLogOffset"), q.Number("commitOrRollback")
	m := b.log[place]
	switch _, open := b.halves[place]; {
	case m == nil || !open:
		return bad(wire.SystemError, "Find prepared transaction message failed")
	case m.Properties[propSender] != q.Fields["producerGroup"]:
		return bad(wire.SystemError, "The producer group wrong")
	case m.Offset != q.Number("tranStateTableOffset"):
		return bad(wire.SystemError, "The transaction state table offset wrong")
	case decision != wire.Commit && decision != wire.Rollback:
		return nil // nothing was decided, and the real broker does not answer
	}
	delete(b.halves, place)
	if whole := meant(m); decision == wire.Commit && b.topics[whole.Topic] != nil {
		b.put(whole)
	}
	return good()
}
