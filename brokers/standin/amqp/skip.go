package amqp

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
)

// delays reports whether the queue serves as a delay: no client reads it, and its first message will be dead-lettered.
//
// Only such a queue takes part in a skip. Elsewhere a message would expire although a consumer,
// or an operator, could have taken it in that time.
func (q *queue) delays() bool {
	if q.read || !q.deadLetter {
		return false
	}
	return q.ready.len() > 0 && q.ready.first().expires != 0
}

// outlastsHead reports whether the first message expires before x-expires deletes the queue.
func (q *queue) outlastsHead() bool { return q.idle < 0 || q.ready.first().expires < q.idleDeadline }

// advance skips time. A message that reaches a further delay queue starts that delay at the end of the skip.
func (b *broker) advance(by time.Duration) {
	b.beats.Advance(by)
	_ = b.do(func() error {
		var delaying []*queue
		for _, q := range b.queues {
			if q.delays() {
				delaying = append(delaying, q)
			}
		}
		b.expireInOrder(delaying, b.now()+int64(by))
		for _, q := range delaying {
			q.age(by)
			q.idleDeadline -= int64(by)
			if q.idle >= 0 && q.idleDeadline <= b.now() {
				b.deleteQueue(q)
			}
		}
		for i := range b.postponed {
			b.postponed[i].due -= int64(by)
		}
		return b.expire()
	})
}

// expireInOrder dead-letters the messages that are due until a time, in the order in which real time would.
func (b *broker) expireInOrder(queues []*queue, until int64) {
	for {
		var earliest *queue
		due := until + 1
		for _, q := range queues {
			waits := q.delays() && q.outlastsHead()
			if waits && q.ready.first().expires < due {
				earliest, due = q, q.ready.first().expires
			}
		}
		if earliest == nil {
			return
		}
		b.discard(earliest, earliest.ready.pop(), "expired")
	}
}

// nextDue returns the first expiry in a delay queue or an exchange from which a message will reach another queue.
func (b *broker) nextDue() (next simclock.Due) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, q := range b.queues {
		if q.delays() && b.passesOn(q) {
			next.Add(time.Duration(q.ready.first().expires-b.now()), q.name)
		}
	}
	for _, p := range b.postponed {
		if b.targetsOf(p) != nil {
			next.Add(time.Duration(p.due-b.now()), p.Exchange)
		}
	}
	return next
}

// passesOn reports whether a message of the queue has a route for its dead letter.
func (b *broker) passesOn(q *queue) bool {
	routable := func(m *message) bool {
		_, targets := b.routeDeadLetter(death{m, q, "expired"})
		return len(targets) > 0
	}
	return slices.ContainsFunc(q.ready.fresh, routable) // an unread queue has no requeued messages
}

// age brings the expiry of the queue's messages forward.
func (q *queue) age(by time.Duration) {
	for _, m := range slices.Concat(q.ready.back, q.ready.fresh) {
		if m.expires != 0 {
			m.expires = max(1, m.expires-int64(by))
		}
	}
}
