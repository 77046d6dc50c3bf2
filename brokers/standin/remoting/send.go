package remoting

import (
	"net"
	"strings"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// sendMessage stores a message or a batch. A batch is stored whole or not at all.
func (b *broker) sendMessage(c *conn, q *wire.Frame) *wire.Frame {
	messages, err := wire.SentRaw(q)
	if err != nil {
		return failure(wire.IllegalMessage, "the message is illegal, %v", err)
	}
	first := &messages[0]
	name, queue := first.Topic, max(0, first.Queue)
	t := b.topics[name]
	switch {
	case name == scheduleTopic, name == timerTopic, name == halfTopic:
		return failure(wire.NoPermission, "Sending message to topic[%s] is forbidden.", name)
	case t == nil:
		return failure(wire.TopicMissing, "topic[%s] not exist, apply first please!", name)
	case t.perm&permWrite == 0:
		return failure(wire.NoPermission, "the broker[%v] sending message is forbidden", b.addr)
	case queue >= int32(t.write):
		return failure(wire.BadParameter, "request queueId[%d] is illegal, topic:[%s] topicConfig.writeQueueNums:[%d]", queue, name, t.write)
	}
	for i := range messages {
		if refusal := illegal(&messages[i]); refusal != nil {
			return refusal
		}
	}
	var ids []string
	for i := range messages {
		m := &messages[i]
		m.Queue, m.BornHost = queue, c.nc.RemoteAddr().(*net.TCPAddr).AddrPort()
		b.divertExhausted(q, m)
		if m.Properties[propHalf] == "true" {
			b.storeHalf(m)
		} else {
			b.put(m)
		}
		ids = append(ids, m.ID())
	}
	offset := first.Offset
	if first.Topic == scheduleTopic {
		offset = 0
	}
	return success("msgId", strings.Join(ids, ","), "queueId", queue, "queueOffset", offset, "transactionId", first.Properties[propUnique],
		"MSG_REGION", "DefaultRegion", "TRACE_ON", "true")
}

// illegal refuses messages that the real broker refuses.
func illegal(m *wire.Message) *wire.Frame {
	switch {
	case len(m.Body) == 0:
		return failure(wire.SystemError, "java.lang.NullPointerException: the message has no body")
	case len(m.Body) > maxBody || len(wire.FormatProperties(m.Properties)) > maxProperties:
		return failure(wire.IllegalMessage, "the message is illegal, maybe msg body or properties length not matched. msg body length limit %dB, msg properties length limit 32KB.", maxBody)
	}
	if _, err := timerDelay(m); err != nil {
		return failure(wire.IllegalMessage, "timer message illegal, %v", err)
	}
	return nil
}
