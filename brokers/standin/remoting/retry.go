package remoting

import (
	"cmp"
	"maps"
	"strconv"
	"strings"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// firstRetry is the default delay level of a message's first retry.
const firstRetry = 3

// sendBack copies a message to the group's retry topic, with a delay, or to the group's
// dead-letter topic.
func (b *broker) sendBack(_ *conn, q *wire.Frame) *wire.Frame {
	m := b.log[q.Number("offset")]
	if m == nil {
		return failure(wire.SystemError, "look message by offset failed, %d", q.Number("offset"))
	}
	name := q.Fields["group"]
	g := b.groups[name]
	if g == nil {
		return failure(wire.GroupMissing, "subscription group not exist, %s", name)
	}
	retries := int64(g.retries)
	if _, ok := q.Fields["maxReconsumeTimes"]; ok {
		retries = q.Number("maxReconsumeTimes")
	}
	back, ps := *m, maps.Clone(m.Properties)
	back.Queue, back.Reconsumed, back.Properties = 0, m.Reconsumed+1, ps
	delete(ps, propRealTopic)
	delete(ps, propRealQueue)
	ps[propRetryTopic] = cmp.Or(ps[propRetryTopic], m.Topic)
	ps[propOriginID] = cmp.Or(ps[propOriginID], m.ID())
	level := q.Number("delayLevel")
	if level < 0 || int64(m.Reconsumed) >= retries {
		back.Topic = deadPrefix + name
		delete(ps, propDelay)
	} else {
		back.Topic = retryPrefix + name
		if level == 0 {
			level = firstRetry + int64(m.Reconsumed)
		}
		ps[propDelay] = strconv.FormatInt(level, 10)
	}
	b.ensureTopic(back.Topic)
	b.put(&back)
	return success()
}

// divertExhausted readdresses a message from a retry topic to the dead-letter topic if no retry is left.
// An orderly consumer gives up on a message with such a send request instead of SendBack.
func (b *broker) divertExhausted(q *wire.Frame, m *wire.Message) {
	group, retry := strings.CutPrefix(m.Topic, retryPrefix)
	limit, err := strconv.Atoi(cmp.Or(q.Fields["maxReconsumeTimes"], q.Fields["l"]))
	exhausted := err == nil && int(m.Reconsumed) > limit
	if retry && exhausted {
		m.Topic, m.Queue = deadPrefix+group, 0
		b.ensureTopic(m.Topic)
	}
}
