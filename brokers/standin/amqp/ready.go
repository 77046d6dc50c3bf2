package amqp

import (
	"cmp"
	"slices"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// message is a queue entry. Queues share the published Command, which must not be modified.
type message struct {
	*wire.Command
	seq         uint64 // position in the queue, preserved on requeue
	redelivered bool
	returns     int64 // requeue count, in a quorum queue
	expires     int64 // on the broker's clock, 0 for never
}

// readyList holds a queue's ready messages, sorted by seq.
type readyList struct {
	back  []*message // requeued messages, all older than fresh
	fresh []*message
	bytes int64
}

func (r *readyList) len() int { return len(r.back) + len(r.fresh) }

// front returns the list that holds the first message.
func (r *readyList) front() *[]*message {
	if len(r.back) > 0 {
		return &r.back
	}
	return &r.fresh
}

func (r *readyList) first() *message { return (*r.front())[0] }

func (r *readyList) push(m *message) {
	r.fresh = append(r.fresh, m)
	r.bytes += int64(len(m.Body))
}

func (r *readyList) pop() *message {
	list := r.front()
	m := (*list)[0]
	(*list)[0] = nil // drop the backing array's reference
	*list = (*list)[1:]
	r.bytes -= int64(len(m.Body))
	return m
}

// putBack restores messages to their original positions.
func (r *readyList) putBack(ms ...*message) {
	r.back = append(r.back, ms...)
	slices.SortFunc(r.back, func(a, b *message) int { return cmp.Compare(a.seq, b.seq) })
	for _, m := range ms {
		r.bytes += int64(len(m.Body))
	}
}
