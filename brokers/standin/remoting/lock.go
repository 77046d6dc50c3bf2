package remoting

import (
	"encoding/json"
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// lockLife is how long a queue lock lasts without renewal (rocketmq.broker.rebalance.lockMaxLiveTime).
// The value matches the real broker that mqlab starts; the default is a minute.
// A lock outlives its client's connection, as on the real broker.
const lockLife = 5 * time.Second

// messageQueue names a queue in a lock request.
type messageQueue struct {
	Topic  string `json:"topic"`
	Broker string `json:"brokerName"`
	Queue  int    `json:"queueId"`
}

type lockKey struct {
	group string
	queue messageQueue
}

// queueLock reserves a queue for a single orderly consumer of a group.
type queueLock struct {
	client  string
	renewed time.Time
	over    *conn // the connection of the latest renewal
}

// lockQueues serves LockQueues and UnlockQueues. A queue that another client has locked is skipped.
func (b *broker) lockQueues(c *conn, q *wire.Frame) *wire.Frame {
	var body struct {
		Group  string         `json:"consumerGroup"`
		Client string         `json:"clientId"`
		Queues []messageQueue `json:"mqSet"`
	}
	if err := json.Unmarshal(q.Body, &body); err != nil {
		return failure(wire.SystemError, "read the lock request: %v", err)
	}
	locked := []messageQueue{}
	for _, queue := range body.Queues {
		key := lockKey{body.Group, queue}
		switch l := b.locks[key]; {
		case l.client != body.Client && time.Since(l.renewed) <= lockLife:
		case q.Code == wire.UnlockQueues:
			delete(b.locks, key)
		default:
			b.locks[key] = queueLock{body.Client, time.Now(), c}
			locked = append(locked, queue)
		}
	}
	return successBody(map[string]any{"lockOKMQSet": locked})
}

// abandonLocks lets skipped time count for the locks of a closed connection. Other locks keep
// real time, because their clients would have renewed them.
func (b *broker) abandonLocks(c *conn) {
	for key, l := range b.locks {
		if l.over != c {
			continue
		}
		b.clock.AfterFunc(lockLife-time.Since(l.renewed), func() {
			b.mu.Lock()
			defer b.mu.Unlock()
			if b.locks[key] == l {
				delete(b.locks, key)
			}
		})
	}
}
