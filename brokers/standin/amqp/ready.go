package amqp

import (
	"cmp"
	"slices"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// message is a message in one queue. What was published is shared by all queues
// that hold it, so nothing in there may be changed.
type message struct {
	*wire.Command
	seq         uint64 // place in the queue, kept when it comes back
	redelivered bool
	returns     int64 // how often it came back, in a quorum queue
	expires     int64 // on the broker's clock, 0 for never
}

// readyList is the ready messages of a queue in order of their seq.
type readyList struct {
	back  []*message // came back from consumers: they are older than all that never left
	fresh []*message
	bytes int64
}

func (r *readyList) len() int { return len(r.back) + len(r.fresh) }

// front is the part that holds the first message.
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
	(*list)[0] = nil // the array lives on until it is full
	*list = (*list)[1:]
	r.bytes -= int64(len(m.Body))
	return m
}

// putBack gives messages their old places.
func (r *readyList) putBack(ms ...*message) {
	r.back = append(r.back, ms...)
	slices.SortFunc(r.back, func(a, b *message) int { return cmp.Compare(a.seq, b.seq) })
	for _, m := range ms {
		r.bytes += int64(len(m.Body))
	}
}
