package remoting

import (
	"net"
	"strconv"
	"strings"
	"time"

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
	case name == scheduleTopic, name == halfTopic:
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

// illegal refuses messages that the real broker refuses, and timer messages, which are unsupported.
func illegal(m *wire.Message) *wire.Frame {
	switch {
	case len(m.Body) == 0:
		return failure(wire.SystemError, "java.lang.NullPointerException: the message has no body")
	case len(m.Body) > maxBody || len(wire.FormatProperties(m.Properties)) > maxProperties:
		return failure(wire.IllegalMessage, "the message is illegal, maybe msg body or properties length not matched. msg body length limit %dB, msg properties length limit 32KB.", maxBody)
	}
	for _, name := range []string{"TIMER_DELIVER_MS", "TIMER_DELAY_SEC", "TIMER_DELAY_MS"} {
		if m.Properties[name] != "" {
			return failure(wire.IllegalMessage,
				"the message is illegal, timer messages are not supported by mqlab's simulated broker")
		}
	}
	return nil
}

// put stores a message, in the schedule topic when it has a delay level.
func (b *broker) put(m *wire.Message) {
	level, _ := strconv.Atoi(m.Properties[propDelay])
	if level <= 0 || strings.HasPrefix(m.Topic, deadPrefix) {
		b.store(m)
		return
	}
	level = min(level, len(delays()))
	m.Properties[propRealTopic], m.Properties[propRealQueue] = m.Topic, strconv.Itoa(int(m.Queue))
	m.Topic, m.Queue = scheduleTopic, int32(level-1)
	b.store(m)
	time.AfterFunc(delays()[level-1], func() { b.releaseDelayed(level - 1) })
}

// releaseDelayed copies the next message of a delay level to its target queue, if that
// queue still exists. The schedule topic keeps the original.
func (b *broker) releaseDelayed(level int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	m := *b.topics[scheduleTopic].queues[level][b.passed[level]]
	b.passed[level]++
	queue, _ := strconv.Atoi(m.Properties[propRealQueue])
	m.Topic, m.Queue = m.Properties[propRealTopic], int32(queue) // the delay properties remain
	if t := b.topics[m.Topic]; t != nil && queue < len(t.queues) {
		b.store(&m)
	}
}
