package remoting

import (
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

const (
	// scheduleTopic holds what is passed on later, a queue for each delay level.
	scheduleTopic = "SCHEDULE_TOPIC_XXXX"
	// halfTopic holds messages whose senders have not decided.
	halfTopic   = "RMQ_SYS_TRANS_HALF_TOPIC"
	retryPrefix = "%RETRY%"
	deadPrefix  = "%DLQ%"

	permRead  = 4
	permWrite = 2
	readWrite = permRead | permWrite

	maxBody       = 4 << 20 // bytes, the real broker's default
	maxProperties = 1<<15 - 1
)

// The properties that the broker itself reads or writes, of MessageConst.
const (
	propKeys       = "KEYS"
	propDelay      = "DELAY"
	propRealTopic  = "REAL_TOPIC"
	propRealQueue  = "REAL_QID"
	propRetryTopic = "RETRY_TOPIC"
	propOriginID   = "ORIGIN_MESSAGE_ID"
	propUnique     = "UNIQ_KEY"
	propHalf       = "TRAN_MSG"
	propSender     = "PGROUP"
)

// delays are the levels' times, the real broker's default.
func delays() []time.Duration {
	const m, h = time.Minute, time.Hour
	return []time.Duration{time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second,
		m, 2 * m, 3 * m, 4 * m, 5 * m, 6 * m, 7 * m, 8 * m, 9 * m, 10 * m, 20 * m, 30 * m, h, 2 * h}
}

// topic is a topic with its queues.
type topic struct {
	read, write int // how many queues may be read and written
	perm        int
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

// queue is what lies in one queue, nothing if there is no such queue.
func (t *topic) queue(n int64) []*wire.Message {
	if t == nil || n < 0 || n >= int64(len(t.queues)) {
		return nil
	}
	return t.queues[n]
}

// store puts a message at the end of its queue and hands it to who waits there.
// The topic is there and has the queue. A stored message is never changed, and neither
// are its properties.
func (b *broker) store(m *wire.Message) {
	t := b.topics[m.Topic]
	m.Offset, m.Place, m.Stored, m.StoreHost = int64(len(t.queues[m.Queue])), b.logEnd, time.Now().UnixMilli(), b.addr
	b.logEnd += int64(len(m.Body) + 256) // places only have to grow
	t.queues[m.Queue] = append(t.queues[m.Queue], m)
	b.log[m.Place] = m
	b.release(func(p *pull) bool { return p.topic == m.Topic && p.queue == int64(m.Queue) && p.from <= m.Offset })
}

// forget deletes a topic and its messages.
func (b *broker) forget(name string) {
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
