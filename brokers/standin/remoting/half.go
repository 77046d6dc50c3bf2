package remoting

import (
	"maps"
	"strconv"
	"sync"
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

const (
	// checkInterval is the delay before and between transaction checks. The labs set the real
	// broker's transactionTimeOut and transactionCheckInterval to the same value.
	checkInterval = time.Second
	// skippedCheckInterval takes its place in skipped time. At a check a second, a short outage would use up
	// the checks for which a broker with default settings takes many minutes.
	skippedCheckInterval = time.Minute
	// maxChecks is the real broker's default number of checks before a half message is discarded.
	maxChecks = 15
)

// storeHalf hides a message until its producer commits.
func (b *broker) storeHalf(m *wire.Message) {
	m.Properties[propRealTopic], m.Properties[propRealQueue] = m.Topic, strconv.Itoa(int(m.Queue))
	m.Topic, m.Queue = halfTopic, 0
	b.store(m)
	b.halves[m.Place] = 0
	b.scheduleCheck(m)
}

// scheduleCheck makes the next check at the end of whichever interval passes first.
func (b *broker) scheduleCheck(m *wire.Message) {
	check := sync.OnceFunc(func() { b.checkTransaction(m) })
	skipped := b.clock.AfterFunc(skippedCheckInterval, check)
	time.AfterFunc(checkInterval, func() {
		skipped.Stop()
		check()
	})
}

// checkTransaction asks a producer of the group about an undecided message. Unlike the
// real broker, this server does not copy the message for each check.
func (b *broker) checkTransaction(m *wire.Message) {
	b.mu.Lock()
	defer b.mu.Unlock()
	asked, open := b.halves[m.Place]
	if !open || asked == maxChecks {
		delete(b.halves, m.Place)
		return
	}
	// A real broker asks so seldom that a producer has the time to register again, which can take 30 s.
	if cs := b.senders[m.Properties[propSender]]; len(cs) > 0 {
		b.halves[m.Place] = asked + 1
		q := success("tranStateTableOffset", m.Offset, "commitLogOffset", m.Place, "msgId", m.Properties[propUnique],
			"transactionId", m.Properties[propUnique], "offsetMsgId", m.ID())
		q.Code, q.Flag = wire.CheckTransaction, wire.OneWay
		whole := unwrapHalf(m)
		whole.Properties[propHalf] = "true"
		q.Body = whole.Append(nil)
		cs[asked%len(cs)].send(q)
	}
	b.scheduleCheck(m)
}

// unwrapHalf returns a half message as consumers will receive it.
func unwrapHalf(m *wire.Message) *wire.Message {
	out := *m
	queue, _ := strconv.Atoi(m.Properties[propRealQueue])
	out.Topic, out.Queue, out.Properties = m.Properties[propRealTopic], int32(queue), maps.Clone(m.Properties)
	for _, name := range []string{propRealTopic, propRealQueue, propHalf} {
		delete(out.Properties, name)
	}
	return &out
}

// endTransaction moves a half message to its target topic or discards the message.
func (b *broker) endTransaction(_ *conn, q *wire.Frame) *wire.Frame {
	place, decision := q.Number("commitLogOffset"), q.Number("commitOrRollback")
	m := b.log[place]
	switch _, open := b.halves[place]; {
	case m == nil || !open:
		return failure(wire.SystemError, "Find prepared transaction message failed")
	case m.Properties[propSender] != q.Fields["producerGroup"]:
		return failure(wire.SystemError, "The producer group wrong")
	case m.Offset != q.Number("tranStateTableOffset"):
		return failure(wire.SystemError, "The transaction state table offset wrong")
	case decision != wire.Commit && decision != wire.Rollback:
		return nil // nothing was decided, and the real broker does not answer
	}
	delete(b.halves, place)
	if whole := unwrapHalf(m); decision == wire.Commit && b.topics[whole.Topic] != nil {
		b.put(whole)
	}
	return success()
}
