package pulsar

import (
	"context"
	"sync"
	"time"

	"github.com/apache/pulsar-client-go/pulsar"
)

// quiet is the idle time after which the consumer checks for a skipped message.
const quiet = time.Second

// rewind works around a broker bug on single-reader subscriptions (seen with 4.2.4).
// After a nack the broker rewinds to the first unacknowledged message. If a read is in
// progress, as happens on a busy machine, the broker can skip the following message,
// which then stays undelivered until the next rewind.
type rewind struct {
	mu          sync.Mutex
	unacked     map[position]bool // received but not yet acked or nacked
	nacked      position          // the last nacked message, until its redelivery
	redelivered bool              // the nacked message is back, so its successor may have been skipped
}

// position is a message's ledger, entry, batch index and partition.
type position [4]int64

func positionOf(id pulsar.MessageID) position {
	return position{id.LedgerID(), id.EntryID(), int64(id.BatchIdx()), int64(id.PartitionIdx())}
}

func (r *rewind) received(id pulsar.MessageID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := positionOf(id)
	r.unacked[at] = true
	if at == r.nacked {
		r.nacked, r.redelivered = position{}, true
	}
}

func (r *rewind) settled(id pulsar.MessageID, back bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.unacked, positionOf(id))
	if back {
		r.nacked, r.redelivered = positionOf(id), false
	}
}

// due returns a timer channel if a message may have been skipped, and nil otherwise.
func (r *rewind) due() <-chan time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.redelivered {
		return nil
	}
	return time.After(quiet)
}

// idle reports whether every received message was acked or nacked.
func (r *rewind) idle() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.unacked) == 0
}

// over stops checking for a skipped message.
func (r *rewind) over() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.redelivered = false
}

// skipped reports whether the broker has a backlog although the consumer is idle. A
// failed check is repeated after the next quiet period.
func (c *consumer) skipped(ctx context.Context) bool {
	if !c.rewind.idle() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	i, err := Driver{}.OpenInspector(ctx, c.at)
	if err != nil {
		return false
	}
	defer i.Close() //nolint:errcheck // never fails
	s, err := i.State(ctx, c.d)
	if err != nil {
		return false
	}
	c.rewind.over()
	return s.Left > 0
}
