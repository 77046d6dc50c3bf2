package remoting

import (
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

const (
	// scheduleTopic holds delayed messages, with a queue per delay level.
	scheduleTopic = "SCHEDULE_TOPIC_XXXX"
	// timerTopic holds the messages that name their own delay.
	timerTopic = "rmq_sys_wheel_timer"
	// halfTopic holds uncommitted half messages.
	halfTopic   = "RMQ_SYS_TRANS_HALF_TOPIC"
	retryPrefix = "%RETRY%"
	deadPrefix  = "%DLQ%"

	permRead  = 4
	permWrite = 2
	readWrite = permRead | permWrite

	maxBody       = 4 << 20 // bytes, the real broker's default
	maxProperties = 1<<15 - 1
)

// The properties that the broker itself reads or writes (MessageConst).
const (
	propKeys       = "KEYS"
	propTags       = "TAGS"
	propDelay      = "DELAY"
	propRealTopic  = "REAL_TOPIC"
	propRealQueue  = "REAL_QID"
	propRetryTopic = "RETRY_TOPIC"
	propOriginID   = "ORIGIN_MESSAGE_ID"
	propUnique     = "UNIQ_KEY"
	propHalf       = "TRAN_MSG"
	propSender     = "PGROUP"
)

// delays returns the real broker's default delay for each level.
func delays() []time.Duration {
	const m, h = time.Minute, time.Hour
	return []time.Duration{time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second,
		m, 2 * m, 3 * m, 4 * m, 5 * m, 6 * m, 7 * m, 8 * m, 9 * m, 10 * m, 20 * m, 30 * m, h, 2 * h}
}

type topic struct {
	read, write int // how many queues may be read and written
	perm        int
	pulled      bool // a consumer has asked for messages
	queues      [][]*wire.Message
}

func newTopic(queues, perm int) *topic {
	return &topic{read: queues, write: queues, perm: perm, queues: make([][]*wire.Message, queues)}
}

// ensureTopic creates a missing retry or dead-letter topic.
func (b *broker) ensureTopic(name string) {
	if b.topics[name] == nil {
		b.topics[name] = newTopic(1, readWrite)
	}
}

// queue returns the messages of queue n, or nil if the topic or queue is missing.
func (t *topic) queue(n int64) []*wire.Message {
	exists := t != nil && 0 <= n && n < int64(len(t.queues))
	if !exists {
		return nil
	}
	return t.queues[n]
}

// store appends a message to its queue and wakes suspended pulls. The topic and queue
// must exist. A stored message and its properties must not be modified.
func (b *broker) store(m *wire.Message) {
	t := b.topics[m.Topic]
	m.Offset, m.Place, m.Stored, m.StoreHost = int64(len(t.queues[m.Queue])), b.logEnd, time.Now().UnixMilli(), b.addr
	b.logEnd += int64(len(m.Body) + 256) // offsets only need to increase
	t.queues[m.Queue] = append(t.queues[m.Queue], m)
	b.log[m.Place] = m
	b.release(func(p *pull) bool { return p.topic == m.Topic && p.queue == int64(m.Queue) && p.from <= m.Offset })
}

// removeTopic deletes a topic and its messages.
func (b *broker) removeTopic(name string) {
	t := b.topics[name]
	if t == nil {
		return
	}
	for _, q := range t.queues {
		for _, m := range q {
			delete(b.log, m.Place)
		}
	}
	delete(b.topics, name)
	for _, g := range b.groups {
		delete(g.offsets, name)
	}
}
