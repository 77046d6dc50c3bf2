package pulsar

import (
	"time"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// topic is a log of entries, from which acknowledged entries are trimmed.
type topic struct {
	name      string
	ledger    uint64
	first     uint64 // the number of entries[0]
	entries   []entry
	producers map[*producer]struct{}
	subs      map[string]*subscription
	delayed   map[uint64]*simclock.Timer // the entries that are not yet due
	schemas   []string                   // encoded Schema messages, by version
	// last holds the highest sequence ID per producer name, or is nil without deduplication.
	last map[string]uint64
}

// fresh reports whether the sequence IDs are new, and records them.
func (t *topic) fresh(producer string, first, last uint64) bool {
	if before, known := t.last[producer]; known && first <= before {
		return false
	}
	if t.last != nil {
		t.last[producer] = max(first, last)
	}
	return true
}

// entry is the content of a SEND: a message or a batch.
type entry struct {
	payload   []byte // checksum, metadata and body, unchanged
	messages  int64
	key       string // routing key for key-shared subscriptions
	published uint64 // the producer's publish time in Unix milliseconds
	delay     time.Duration
}

// end returns the number of the next entry.
func (t *topic) end() uint64 { return t.first + uint64(len(t.entries)) }

func (t *topic) at(n uint64) entry { return t.entries[n-t.first] }

// add stores an entry and dispatches to all subscriptions.
func (t *topic) add(e entry) (number uint64) {
	number = t.end()
	t.entries = append(t.entries, e)
	for _, s := range t.subs {
		s.dispatch()
	}
	t.trim()
	return number
}

// trimAt is the number of obsolete entries that justifies copying the log.
const trimAt = 1024

// trim drops entries that every subscription has acknowledged. A topic without
// subscriptions keeps all entries for a future subscriber.
func (t *topic) trim() {
	if len(t.subs) == 0 {
		return
	}
	mark := t.end()
	for _, s := range t.subs {
		mark = min(mark, s.mark)
	}
	if mark-t.first < trimAt {
		return
	}
	t.entries = append([]entry(nil), t.entries[mark-t.first:]...)
	t.first = mark
}

// subscribe returns the named subscription, creating it if necessary.
func (t *topic) subscribe(name string, earliest bool) *subscription {
	if s := t.subs[name]; s != nil {
		return s
	}
	s := &subscription{t: t, name: name, mark: t.end(), acked: map[uint64]struct{}{}, early: map[uint64]bool{},
		ackSets: map[uint64][]uint64{}, held: map[uint64]*consumer{}, count: map[uint64]uint64{}}
	if earliest {
		s.mark = t.first
	}
	s.next = s.mark
	t.subs[name] = s
	return s
}

// id encodes a MessageIdData.
func (t *topic) id(number uint64) wire.Body {
	return wire.Body(nil).Number(1, t.ledger).Number(2, number)
}
