package wire

import (
	"context"
	"maps"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Partition is a part of a topic with an order of its own. In Offsets, Name is the partition's
// number, which may follow a group's name and a slash.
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
	// PollMillis is the longest wait of the latest fetch that a tap has shortened for Settling.
	PollMillis atomic.Int32
	// Joins counts the program's requests to join a group.
	Joins atomic.Int32

	mu         sync.Mutex
	partitions map[Partition]*partition // that the program has ever read
	begun      map[Partition]bool       // by topic and group: an instance has had all its positions
	owners     map[Partition]*Entrance  // the instance to which a group has last given a partition
}

// partition passes from instance to instance.
type partition struct {
	first   int64   // the offset in the first request of the first instance
	reader  *cursor // of the instance that reads the partition now; may be nil
	cursors map[*Entrance]*cursor
}

// cursor is the state of an instance in a partition.
type cursor struct {
	by        Caller
	since     time.Time      // when the instance became the reader
	asked     int64          // the offset in the latest request
	reached   int64          // the offset after the latest response
	highest   int64          // the highest value of reached
	committed int64          // the offset after the last delivery that the instance has committed
	held      map[int64]held // delivered to the instance and not committed by the instance
}

type held struct {
	*Delivery
	covered bool // another instance has committed the offset
}

// Ask is Reader.Ask for a program without an Entrance.
func (o *Offsets) Ask(at Position) { Reader{o: o}.Ask(at) }

// Asked is Reader.Asked for a program without an Entrance.
func (o *Offsets) Asked(p Partition) int64 { return Reader{o: o}.Asked(p) }

// Deliver is Reader.Deliver for the caller in ctx.
func (o *Offsets) Deliver(ctx context.Context, w Watcher, ds []*Delivery, next Position) error {
	return o.Of(ctx).Deliver(ctx, w, ds, next)
}

// Below is Reader.Below for a program without an Entrance.
func (o *Offsets) Below(commits ...Position) []*Delivery { return Reader{o: o}.Below(commits...) }

// Commit is Reader.Commit for a program without an Entrance.
func (o *Offsets) Commit(ds []*Delivery) { Reader{o: o}.Commit(ds) }

// Uncommitted reports whether any delivery has not been committed.
func (o *Offsets) Uncommitted() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, p := range o.partitions {
		for _, c := range p.cursors {
			for _, h := range c.held {
				if !h.covered {
					return true
				}
			}
		}
	}
	return false
}

// Read returns how many partitions of a topic the program reads, and the sum of the offsets
// that their present readers have reached.
func (o *Offsets) Read(topic string) (partitions int, reached int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for at, p := range o.partitions {
		if at.Topic == topic && p.reader != nil {
			partitions, reached = partitions+1, reached+p.reader.reached
		}
	}
	return partitions, reached
}

// Progress is the state of a partition that the program has read.
type Progress struct {
	First   int64 // the offset in the first request of the first instance
	Reached int64 // the position of the present reader, or 0 without a reader
}

// Progress returns the partitions of a topic that the program has ever read, by number. Partitions
// that are named after another group are left out.
func (o *Offsets) Progress(topic, group string) map[int]Progress {
	o.mu.Lock()
	defer o.mu.Unlock()
	all := map[int]Progress{}
	for at, p := range o.partitions {
		if number, err := strconv.Atoi(strings.TrimPrefix(at.Name, group+"/")); err == nil && at.Topic == topic {
			progress := Progress{First: p.first}
			if p.reader != nil {
				progress.Reached = p.reader.reached
			}
			all[number] = progress
		}
	}
	return all
}

// bury forgets the instances that have ended. A forsaken instance loses its partitions and keeps
// its deliveries, because that instance may wake up and commit them.
func (o *Offsets) bury() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, p := range o.partitions {
		if p.reader != nil && p.reader.by.Gone() {
			p.reader = nil
		}
		maps.DeleteFunc(p.cursors, func(_ *Entrance, c *cursor) bool { return c.by.Ended() })
	}
}
