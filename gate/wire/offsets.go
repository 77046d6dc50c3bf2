package wire

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
)

// Partition is a part of a topic with an order of its own.
type Partition struct{ Topic, Name string }

// Position is a message's place in a topic. A commit names the position after its last message.
type Position struct {
	Partition
	Offset int64
}

// Offsets follows a program that acknowledges by committing offsets. Such a program may fetch
// on one connection and commit on another. The zero value is ready for use.
type Offsets struct {
	// AskedFirst and AskedLast are set when the program looks up the beginning or the end of a topic.
	AskedFirst, AskedLast atomic.Bool
	// Overshot is set when the program commits an offset beyond all messages that it has received.
	Overshot atomic.Bool

	mu      sync.Mutex
	cursors map[Partition]*cursor
}

type cursor struct {
	asked   int64               // the offset in the latest request
	reached int64               // the offset after the latest response
	highest int64               // the highest value of reached
	held    map[int64]*Delivery // delivered and not committed
}

// cursor returns a blank cursor for a partition that the program does not read. The caller holds the lock.
func (o *Offsets) cursor(p Partition) *cursor {
	if c := o.cursors[p]; c != nil {
		return c
	}
	return &cursor{held: map[int64]*Delivery{}}
}

// Ask notes that the program fetches from a position.
func (o *Offsets) Ask(at Position) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.cursors == nil {
		o.cursors = map[Partition]*cursor{}
	}
	c := o.cursor(at.Partition)
	c.asked, c.reached, o.cursors[at.Partition] = at.Offset, at.Offset, c
}

// Asked returns the offset from which the program has last fetched.
func (o *Offsets) Asked(p Partition) int64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.cursor(p).asked
}

// Deliver tells the watcher about the messages of a response that ends before next.
func (o *Offsets) Deliver(ctx context.Context, w Watcher, ds []*Delivery, next Position) error {
	for _, d := range ds {
		if err := w.Delivered(ctx, d); err != nil {
			return err
		}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	c := o.cursor(next.Partition)
	for _, d := range ds {
		c.held[d.At.Offset] = d
	}
	c.reached = max(c.reached, next.Offset)
	c.highest = max(c.highest, c.reached)
	return nil
}

// Below returns the uncommitted deliveries that commits would cover, in order.
func (o *Offsets) Below(commits ...Position) (ds []*Delivery) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, to := range commits {
		c := o.cursor(to.Partition)
		if len(c.held) > 0 && to.Offset > max(c.highest, c.asked) {
			o.Overshot.Store(true)
		}
		for _, offset := range slices.Sorted(maps.Keys(c.held)) {
			if offset < to.Offset {
				ds = append(ds, c.held[offset])
			}
		}
	}
	return ds
}

// Uncommitted reports whether any delivery has not been committed.
func (o *Offsets) Uncommitted() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.ContainsFunc(slices.Collect(maps.Values(o.cursors)), func(c *cursor) bool { return len(c.held) > 0 })
}

// Commit forgets deliveries whose commit has gone to the broker.
func (o *Offsets) Commit(ds []*Delivery) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, d := range ds {
		delete(o.cursor(d.At.Partition).held, d.At.Offset)
	}
}

// Read returns how many partitions of a topic the program reads, and the sum of the offsets
// that the program has reached in them.
func (o *Offsets) Read(topic string) (partitions int, reached int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for p, c := range o.cursors {
		if p.Topic == topic {
			partitions, reached = partitions+1, reached+c.reached
		}
	}
	return partitions, reached
}

// reset forgets a program that has ended.
func (o *Offsets) reset() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.cursors = nil
}
