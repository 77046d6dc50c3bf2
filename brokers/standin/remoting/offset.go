package remoting

import (
	"sort"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// queryOffset returns a group's offset. Messages never expire, so the offset defaults to
// 0 unless the client sets setZeroIfNotFound=false.
func (b *broker) queryOffset(_ *conn, q *wire.Frame) *wire.Frame {
	if g := b.groups[q.Fields["consumerGroup"]]; g != nil {
		if n, ok := g.offsets[q.Fields["topic"]][q.Number("queueId")]; ok && n >= 0 {
			return success("offset", n)
		}
	}
	if q.Fields["setZeroIfNotFound"] == "false" {
		return failure(wire.QueryNotFound, "Not found, do not set to zero, maybe this group boot first")
	}
	return success("offset", 0)
}

// updateOffset commits, forwards or backwards.
func (b *broker) updateOffset(_ *conn, q *wire.Frame) *wire.Frame {
	name, topic := q.Fields["consumerGroup"], q.Fields["topic"]
	g, t := b.groups[name], b.topics[topic]
	switch {
	case g == nil:
		return failure(wire.GroupMissing, "Group %s not exist!", name)
	case t == nil:
		return failure(wire.TopicMissing, "Topic %s not exist!", topic)
	}
	g.commit(topic, q.Number("queueId"), q.Number("commitOffset"))
	return success()
}

// minOffset answers 0, because messages never expire.
func (b *broker) minOffset(*conn, *wire.Frame) *wire.Frame { return success("offset", 0) }

// maxOffset returns a queue's next offset, or 0 for a missing queue.
func (b *broker) maxOffset(_ *conn, q *wire.Frame) *wire.Frame {
	return success("offset", len(b.topics[q.Fields["topic"]].queue(q.Number("queueId"))))
}

// searchOffset returns the offset of the first message stored at or after a timestamp.
func (b *broker) searchOffset(_ *conn, q *wire.Frame) *wire.Frame {
	messages := b.topics[q.Fields["topic"]].queue(q.Number("queueId"))
	since := q.Number("timestamp")
	return success("offset", sort.Search(len(messages), func(i int) bool { return messages[i].Stored >= since }))
}

// earliestTime returns when the first message was stored, or -1 for an empty queue.
func (b *broker) earliestTime(_ *conn, q *wire.Frame) *wire.Frame {
	messages := b.topics[q.Fields["topic"]].queue(q.Number("queueId"))
	if len(messages) == 0 {
		return success("timestamp", -1)
	}
	return success("timestamp", messages[0].Stored)
}
