package amqp

import (
	"context"
	"time"
)

// alarm is the next expiry of a queue or of a message at the head of a queue.
type alarm struct {
	at      int64 // on the broker's clock, 0 for never
	changed chan struct{}
}

// wakeAt makes reap check the queues no later than t.
func (b *broker) wakeAt(t int64) {
	if b.alarm.at != 0 && b.alarm.at <= t {
		return
	}
	b.alarm.at = t
	select {
	case b.alarm.changed <- struct{}{}:
	default:
	}
}

// renew restarts the queue's x-expires timer.
func (b *broker) renew(q *queue) {
	if q.idle >= 0 {
		q.idleDeadline = b.now() + q.idle*int64(time.Millisecond)
		b.wakeAt(q.idleDeadline)
	}
}

// reap expires messages and queues until ctx is done. A single goroutine serves all queues.
func (b *broker) reap(ctx context.Context) {
	for {
		b.mu.Lock()
		var due <-chan time.Time
		if b.alarm.at != 0 {
			due = time.After(time.Duration(b.alarm.at - b.now()))
		}
		b.mu.Unlock()
		select {
		case <-ctx.Done():
			return
		case <-b.alarm.changed:
		case <-due:
			_ = b.do(b.expire)
		}
	}
}

func (b *broker) expire() error {
	b.alarm.at = 0
	b.routePostponed()
	for _, q := range b.queues {
		b.dropExpired(q)
		switch {
		case q.idle < 0 || len(q.consumers) > 0:
		case q.idleDeadline <= b.now():
			b.deleteQueue(q)
		default:
			b.wakeAt(q.idleDeadline)
		}
	}
	return nil
}
