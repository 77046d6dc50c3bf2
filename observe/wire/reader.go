package wire

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"
)

// gathering is how long an instance must add no partition before its partitions count as complete.
const gathering = 500 * time.Millisecond

// Reader is the part of Offsets that concerns one instance.
type Reader struct {
	o  *Offsets
	by Caller
}

// Of returns the reader for the context that the proxy has passed to a tap.
func (o *Offsets) Of(ctx context.Context) Reader { return Reader{o, CallerOf(ctx)} }

// cursor returns a blank cursor for a partition that the instance has not read. The caller holds the lock.
func (r Reader) cursor(at Partition) *cursor {
	if p := r.o.partitions[at]; p != nil && p.cursors[r.by.Instance()] != nil {
		return p.cursors[r.by.Instance()]
	}
	return &cursor{held: map[int64]held{}}
}

// Ask notes that the instance fetches from a position. The instance becomes the partition's reader,
// unless the owner reads the partition. An evicted member fetches until it learns of its eviction.
func (r Reader) Ask(at Position) {
	r.o.mu.Lock()
	defer r.o.mu.Unlock()
	if r.o.partitions == nil {
		r.o.partitions, r.o.begun = map[Partition]*partition{}, map[Partition]bool{}
	}
	c, p := r.cursor(at.Partition), r.o.partitions[at.Partition]
	if p == nil {
		p = &partition{first: at.Offset, cursors: map[*Entrance]*cursor{}}
		r.o.partitions[at.Partition] = p
	}
	if p.reader != c {
		c.since = time.Now()
	}
	c.by, c.asked, c.reached = r.by, at.Offset, at.Offset
	p.cursors[r.by.Instance()] = c
	if now := p.reader; now == nil || now.by.Gone() || now.by.Instance() != r.o.owners[at.Partition] {
		p.reader = c
	}
}

// Assign notes that the group has given a partition to the instance, or has taken the partition
// away. In a fetch session, a client that regains a partition need not name its position again.
func (r Reader) Assign(at Partition, owns bool) {
	r.o.mu.Lock()
	defer r.o.mu.Unlock()
	if r.o.owners == nil {
		r.o.owners = map[Partition]*Entrance{}
	}
	if owns {
		r.o.owners[at] = r.by.Instance()
	}
	switch p, c := r.o.partitions[at], r.cursor(at); {
	case p == nil:
	case !owns && p.reader == c:
		p.reader = nil
	case owns && p.reader != c && !c.since.IsZero():
		p.reader, c.by = c, r.by
	}
}

// Reads reports whether the instance has a position in a partition.
func (r Reader) Reads(at Partition) bool {
	r.o.mu.Lock()
	defer r.o.mu.Unlock()
	p := r.o.partitions[at]
	return p != nil && p.reader == r.cursor(at)
}

// Gathered reports whether an instance has a position in all partitions that it is going to read.
// Gathered serves instances whose assignment is unknown. The topic has a number of partitions, and
// their names begin with prefix.
func (r Reader) Gathered(topic, prefix string, partitions int) bool {
	r.o.mu.Lock()
	defer r.o.mu.Unlock()
	var ever, now int
	steady, key := true, Partition{topic, prefix}
	for at, p := range r.o.partitions {
		if at.Topic != topic || !strings.HasPrefix(at.Name, prefix) {
			continue
		}
		if ever++; p.reader == r.cursor(at) {
			now, steady = now+1, steady && time.Since(p.reader.since) > gathering
		}
	}
	asBefore := r.o.begun[key] && now == ever
	if now == 0 || now < partitions && !steady && !asBefore {
		return false
	}
	r.o.begun[key] = true
	return true
}

// Asked returns the offset from which the instance has last fetched.
func (r Reader) Asked(at Partition) int64 {
	r.o.mu.Lock()
	defer r.o.mu.Unlock()
	return r.cursor(at).asked
}

// Deliver tells the watcher about the messages of a response that ends before next.
func (r Reader) Deliver(ctx context.Context, w Watcher, ds []*Delivery, next Position) error {
	for _, d := range ds {
		if err := w.Delivered(ctx, d); err != nil {
			return err
		}
	}
	r.o.mu.Lock()
	defer r.o.mu.Unlock()
	c := r.cursor(next.Partition)
	for _, d := range ds {
		c.held[d.At.Offset] = held{Delivery: d}
	}
	c.reached = max(c.reached, next.Offset)
	c.highest = max(c.highest, c.reached)
	return nil
}

// Below returns the uncommitted deliveries that commits would cover, in order. A delivery to
// another instance counts only if this instance has not got the same message.
func (r Reader) Below(commits ...Position) (ds []*Delivery) {
	r.o.mu.Lock()
	defer r.o.mu.Unlock()
	for _, to := range commits {
		p, own := r.o.partitions[to.Partition], r.cursor(to.Partition)
		if p == nil {
			continue
		}
		if len(own.held) > 0 && to.Offset > max(own.highest, own.asked) {
			r.o.Overshot.Store(true)
		}
		all := map[int64]held{}
		for _, c := range p.cursors {
			maps.Copy(all, c.held)
		}
		maps.DeleteFunc(all, func(offset int64, h held) bool { return h.covered || offset < own.committed })
		maps.Copy(all, own.held)
		for _, offset := range slices.Sorted(maps.Keys(all)) {
			if offset < to.Offset {
				ds = append(ds, all[offset].Delivery)
			}
		}
	}
	return ds
}

// Commit forgets deliveries whose commit has gone to the broker.
func (r Reader) Commit(ds []*Delivery) {
	r.o.mu.Lock()
	defer r.o.mu.Unlock()
	for _, d := range ds {
		p := r.o.partitions[d.At.Partition]
		if p == nil {
			continue
		}
		own := r.cursor(d.At.Partition)
		own.committed = d.At.Offset + 1
		delete(own.held, d.At.Offset)
		for _, c := range p.cursors {
			if h, ok := c.held[d.At.Offset]; ok {
				c.held[d.At.Offset] = held{Delivery: h.Delivery, covered: true}
			}
		}
	}
}
