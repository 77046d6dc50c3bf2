package remoting

import (
	"sort"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// queryOffset is a group's offset. One that was never committed is 0, since no
// message ever leaves its queue, unless the client wants to know.
func (b *broker) queryOffset(_ *conn, q *wire.Frame) *wire.Frame {
	if g := b.groups[q.Fields["consumerGroup"]]; g != nil {
		if n, ok := g.offsets[q.Fields["topic"]][q.Number("queueId")]; ok && n >= 0 {
			return good("offset", n)
		}
	}
	if q.Fields["setZeroIfNotFound"] == "false" {
		return bad(wire.QueryNotFound, "Not found, do not set to zero, maybe this group boot first")
	}
	return good("offset", 0)
}

// updateOffset commits, forwards or backwards.
func (b *broker) updateOffset(_ *conn, q *wire.Frame) *wire.Frame {
	name, topic := q.Fields["consumerGroup"], q.Fields["topic"]
	g, t := b.groups[name], b.topics[topic]
	switch {
	case g == nil:
		return bad(wire.GroupMissing, "Group %s not exist!", name)
	case t == nil:
		return bad(wire.TopicMissing, "Topic %s not exist!", topic)
	}
	g.commit(topic, q.Number("queueId"), q.Number("commitOffset"))
	return good()
}

// minOffset answers 0, because messages never expire.
func (b *broker) minOffset(*conn, *wire.Frame) *wire.Frame { return good("offset", 0) }

// maxOffset is where the next message will lie; a missing queue has 0.
func (b *broker) maxOffset(_ *conn, q *wire.Frame) *wire.Frame {
	return good("offset", len(b.topics[q.Fields["topic"]].queue(q.Number("queueId"))))
}

// searchOffset is the first message that was stored at a time or later.
func (b *broker) searchOffset(_ *conn, q *wire.Frame) *wire.Frame {
	messages := b.topics[q.Fields["topic"]].queue(q.Number("queueId"))
	since := q.Number("timestamp")
	return good("offset", sort.Search(len(messages), func(i int) bool { return messages[i].Stored >= since }))
}

// earliestTime is when the first message was stored, -1 for none.
func (b *broker) earliestTime(_ *conn, q *wire.Frame) *wire.Frame {
	messages := b.topics[q.Fields["topic"]].queue(q.Number("queueId"))
	if len(messages) == 0 {
		return good("timestamp", -1)
	}
	return good("timestamp", messages[0].Stored)
}
