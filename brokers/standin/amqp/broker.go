package amqp

import (
	"crypto/rand"
	"encoding/base64"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// broker is the state of the only vhost. mu also guards the state of channels and
// consumers. Code that holds mu must write to an outbox, never to a socket.
type broker struct {
	methods map[wire.ID]method // constant
	started time.Time
	beats   simclock.Clock // times the heartbeats

	mu        sync.Mutex
	exchanges map[string]*exchange
	queues    map[string]*queue
	seq       uint64
	deaths    []death     // dead letters that still have to be routed
	runnable  []*queue    // queues that may have something to deliver
	postponed []postponed // the first is due first
	alarm     alarm
}

func newBroker() *broker {
	return &broker{methods: methods(), started: time.Now(), exchanges: predeclared(), queues: map[string]*queue{},
		alarm: alarm{changed: make(chan struct{}, 1)}}
}

// do runs op under the lock, then routes the resulting dead letters and deliveries. A
// dead letter can cause another, so do loops rather than recursing.
func (b *broker) do(op func() error) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := op()
	for len(b.deaths) > 0 || len(b.runnable) > 0 {
		deaths, runnable := b.deaths, b.runnable
		b.deaths, b.runnable = nil, nil
		for _, d := range deaths {
			b.publishDeadLetter(d)
		}
		for _, q := range runnable {
			q.scheduled = false
			b.run(q)
		}
	}
	return err
}

// schedule marks the queue for processing by do.
func (b *broker) schedule(q *queue) {
	if !q.scheduled {
		q.scheduled = true
		b.runnable = append(b.runnable, q)
	}
}

// now returns the broker's clock in nanoseconds. The clock starts at 1 because 0 means never.
func (b *broker) now() int64 { return int64(time.Since(b.started)) + 1 }

// randomName generates a name in the format of rabbit_guid.
func randomName(prefix string) string {
	var raw [16]byte
	_, _ = rand.Read(raw[:]) // never fails
	return prefix + base64.RawURLEncoding.EncodeToString(raw[:])
}
