package pulsar

import (
	"math/bits"
	"slices"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// kind is a subscription's type (CommandSubscribe.SubType).
type kind uint64

const (
	exclusive kind = iota
	shared
	failover
	keyShared
)

func (k kind) String() string {
	return []string{"Exclusive", "Shared", "Failover", "Key_Shared"}[k]
}

// single reports whether the type has a single active consumer.
func (k kind) single() bool { return k == exclusive || k == failover }

// subscription is a durable cursor. Entries below mark or in acked are acknowledged.
// Entries from next onward await delivery. All other entries are held by a consumer,
// await redelivery or are not yet due.
type subscription struct {
	t    *topic
	name string
	kind kind

	mark, next uint64
	acked      map[uint64]struct{}
	ackSets    map[uint64][]uint64  // of partly acknowledged batches
	held       map[uint64]*consumer // delivered entries; shared and key-shared only
	again      []uint64             // entries awaiting redelivery, sorted
	early      map[uint64]bool      // entries that were passed over because they are not yet due
	count      map[uint64]uint64    // redeliveries

	consumers []*consumer // oldest first
	active    *consumer   // exclusive and failover only
	turn      int
}

// backlog counts the unacknowledged entries.
func (s *subscription) backlog() int64 { return int64(s.t.end()-s.mark) - int64(len(s.acked)) }

// unacknowledged returns the number of unacknowledged messages in the unsettled entry n.
func (s *subscription) unacknowledged(n uint64) (count int64) {
	set, partly := s.ackSets[n]
	if !partly {
		return s.t.at(n).messages
	}
	for _, word := range set {
		count += int64(bits.OnesCount64(word))
	}
	return count
}

// settle acknowledges entry n, except for the messages of a batch whose bits are set in ackSet.
func (s *subscription) settle(n uint64, ackSet ...uint64) {
	_, done := s.acked[n]
	outOfRange := n < s.mark || n >= s.t.end()
	if done || outOfRange {
		return
	}
	if earlier, ok := s.ackSets[n]; ok {
		ackSet = ackSet[:min(len(ackSet), len(earlier))]
		for i := range ackSet {
			ackSet[i] &= earlier[i]
		}
	}
	s.ackSets[n] = ackSet
	if s.unacknowledged(n) > 0 {
		return
	}
	delete(s.ackSets, n)
	s.acked[n] = struct{}{}
	delete(s.held, n)
	delete(s.early, n)
	delete(s.count, n)
	if i, ok := slices.BinarySearch(s.again, n); ok {
		s.again = slices.Delete(s.again, i, i+1)
	}
	for {
		if _, ok := s.acked[s.mark]; !ok {
			break
		}
		delete(s.acked, s.mark)
		s.mark++
	}
	s.next = max(s.next, s.mark)
	s.t.trim()
}

// rewind restarts delivery at the first unacknowledged entry and resets the redelivery counts.
func (s *subscription) rewind() {
	s.next, s.again = s.mark, nil
	clear(s.early)
	clear(s.held)
	clear(s.count)
}

// requeue schedules an entry for redelivery.
func (s *subscription) requeue(n uint64) {
	delete(s.held, n)
	if i, ok := slices.BinarySearch(s.again, n); !ok {
		s.again = slices.Insert(s.again, i, n)
	}
}

// elect selects the active consumer after a join or leave. As on Pulsar, names decide
// rather than arrival order. A new active consumer starts at the first unacknowledged
// entry.
func (s *subscription) elect() {
	if !s.kind.single() {
		return
	}
	if best := s.first(); best != s.active {
		s.active = best
		s.rewind()
		s.announce()
	}
}

// dispatch delivers entries while consumers have permits.
func (s *subscription) dispatch() {
	switch {
	case len(s.consumers) == 0:
	case s.kind == keyShared:
		s.dispatchByKey()
	default:
		for {
			co := s.ready()
			if co == nil {
				return
			}
			n, ok := s.take()
			if !ok {
				return
			}
			s.deliver(co, n)
		}
	}
}

// ready returns the next consumer with permits, round-robin.
func (s *subscription) ready() *consumer {
	if s.kind.single() {
		if s.active.permits > 0 {
			return s.active
		}
		return nil
	}
	for range s.consumers {
		s.turn++
		if co := s.consumers[s.turn%len(s.consumers)]; co.permits > 0 {
			return co
		}
	}
	return nil
}

// take returns the next entry to deliver.
func (s *subscription) take() (n uint64, ok bool) {
	if len(s.again) > 0 {
		n = s.again[0]
		s.again = s.again[1:]
		return n, true
	}
	for s.next < s.t.end() {
		n = s.next
		s.next++
		if s.waitsFor(n) {
			s.early[n] = true
			continue
		}
		if _, done := s.acked[n]; !done {
			return n, true
		}
	}
	return 0, false
}

func (s *subscription) deliver(co *consumer, n uint64) {
	e := s.t.at(n)
	co.permits -= s.unacknowledged(n)
	if !s.kind.single() {
		s.held[n] = co
	}
	b := wire.Body(nil).Number(1, co.id).Blob(2, s.t.id(n))
	if c := s.count[n]; c > 0 {
		b = b.Number(3, c)
	}
	for _, word := range s.ackSets[n] {
		b = b.Number(4, word)
	}
	if s.kind.single() && co.epoch != none {
		b = b.Number(5, co.epoch)
	}
	co.c.out.Add(func(out []byte) []byte { return wire.Append(out, wire.Message, b, e.payload) })
}

// dispatchByKey delivers each key's entries in order to the key's owner. A key is blocked
// while another consumer holds unacknowledged entries for that key.
func (s *subscription) dispatchByKey() {
	waiting := map[string]bool{}
	holder := map[string]*consumer{}
	for n, co := range s.held {
		holder[s.t.at(n).key] = co
	}
	var later []uint64
	wanted := func(co *consumer) bool { return co.permits > 0 }
	for slices.ContainsFunc(s.consumers, wanted) {
		n, ok := s.take()
		if !ok {
			break
		}
		key := s.t.at(n).key
		co := s.owner(key)
		heldByOther := holder[key] != nil && holder[key] != co
		keyBlocked := waiting[key] || heldByOther
		if keyBlocked || co.permits <= 0 {
			waiting[key] = true
			later = append(later, n)
			continue
		}
		holder[key] = co
		s.deliver(co, n)
	}
	s.again = append(later, s.again...)
}
