package amqp

import (
	"crypto/rand"
	"encoding/base64"
	"sync"
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// broker is the state of the one vhost. One mutex guards all of it, also what
// channels and consumers keep; nothing is written to a socket while it is held,
// frames only go to an outbox.
type broker struct {
	methods map[wire.ID]method // constant
	started time.Time

	mu        sync.Mutex
	exchanges map[string]*exchange
	queues    map[string]*queue
	seq       uint64
	deaths    []death  // dead letters that still have to be routed
	runnable  []*queue // queues that may have something to deliver
	alarm     alarm
}

func newBroker() *broker {
	return &broker{methods: methods(), started: time.Now(), exchanges: predeclared(), queues: map[string]*queue{},
		alarm: alarm{changed: make(chan struct{}, 1)}}
}

// do runs one operation under the lock and brings the state to rest after it. It
// is a loop and not a recursion because a dead letter can cause the next one.
func (b *broker) do(op func() error) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := op()
	for len(b.deaths) > 0 || len(b.runnable) > 0 {
		deaths, runnable := b.deaths, b.runnable
		b.deaths, b.runnable = nil, nil
		for _, d := range deaths {
			b.bury(d)
		}
		for _, q := range runnable {
			q.scheduled = false
			b.run(q)
		}
	}
	return err
}

// schedule makes do look at the queue.
func (b *broker) schedule(q *queue) {
	if !q.scheduled {
		q.scheduled = true
		b.runnable = append(b.runnable, q)
	}
}

// now is the broker's clock in nanoseconds; it starts at 1 since 0 means never.
func (b *broker) now() int64 { return int64(time.Since(b.started)) + 1 }

// randomName is a name as rabbit_guid makes them.
func randomName(prefix string) string {
	var raw [16]byte
	_, _ = rand.Read(raw[:]) // never fails
	return prefix + base64.RawURLEncoding.EncodeToString(raw[:])
}
