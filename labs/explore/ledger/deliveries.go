package ledger

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// deliveries follows the messages from the broker to the program, until they are settled.
type deliveries struct {
	records *Records
	inHand  map[*wire.Delivery]context.Context // from a queue, with the context of the connection
	// consumes holds the queues and topics in which the program uses messages up. A private queue gets only
	// copies, and a reader without a group leaves a topic as it is.
	consumes map[string]bool
}

// delivered notes a delivery to an instance. fromTested is false for the program's other queues.
func (in *deliveries) delivered(d *wire.Delivery, numbers []string, to *Instance, fromTested bool) {
	r := in.records
	if hasPosition(d) {
		r.Contact.Offsets[d.At.Partition] = d.At.Offset
	}
	for _, n := range numbers {
		m := r.messages[n]
		if m.Owed == 0 && !m.Settled.IsZero() {
			m.Away = max(m.Away, timing.Since(r.config.Clock, m.Settled))
		}
		if m.deliver(d, fromTested); hasPosition(d) {
			m.Copies[d.At], m.partition = to, d.At.Partition
		}
		m.DeliveredIn, to.Used, r.Moved = r.Current, true, r.config.Clock.Now()
		m.trial.strike.awaited--
		to.desk.take(m, r.Moved)
	}
	r.messages.noteEach(numbers, to, "received", "redelivered", d.Redelivered)
}

// browsed reports whether the program reads a record without a group, as it reads a changelog when it starts.
// No commit will follow, so such a record is no delivery. It may still be the retry of an unfinished message.
func (in *deliveries) browsed(d *wire.Delivery, numbers []string, by *Instance) bool {
	r := in.records
	if !d.Groupless {
		return false
	}
	for _, n := range numbers {
		m := r.messages[n]
		if m.cameBack(d, false); m.Deliveries > 0 && bytes.Contains(d.Body, m.body) {
			m.browser = by
		}
		r.Moved = r.config.Clock.Now()
	}
	return true
}

func (m *Message) deliver(d *wire.Delivery, fromTested bool) {
	if m.arrives(d) && m.Deliveries > 0 { // a later part is no redelivery
		m.coming, m.Owed = max(0, m.coming-1), max(1, m.Owed)
		return
	}
	m.Redelivered = m.Redelivered || m.Deliveries > 0 && m.trial.Struck()
	switch {
	case m.Deliveries == 0:
		m.Owed, m.body, m.id = 1+m.coming, bytes.Clone(d.Body), d.ID
		m.compare()
	case m.Copies[d.At] != nil, !hasPosition(d) && d.Redelivered == "true":
		m.Owed = max(1, m.Owed)
		m.attemptFailed()
	case m.coming > 0:
		m.coming, m.Renamed = m.coming-1, m.Renamed || !m.knownAs(d.ID) && !hasPosition(d)
	default:
		m.Owed++
		m.Renamed = m.Renamed || !m.knownAs(d.ID) && (len(m.Published) == 0 || m.origin(d.Body)) // a retry may have a new ID
		m.cameBack(d, fromTested)
	}
	if m.returns++; d.Redelivered != "true" {
		m.returns = 0
	}
	m.Deliveries, m.Returns = m.Deliveries+1, max(m.Returns, m.returns)
}

func hasPosition(d *wire.Delivery) bool { return d.At != wire.Position{} }

// cameBack finds the publication that has led to a delivery. A copy in the tested queue is no event.
func (m *Message) cameBack(d *wire.Delivery, fromTested bool) {
	found := -1
	for i, p := range m.Published {
		mayLead := !p.Read && (!hasPosition(d) || p.To == d.From) // only a queue gets messages from elsewhere
		searching := found < 0 || m.Published[found].To != d.From
		if searching && mayLead && bytes.Equal(m.bodies[i], d.Body) {
			found = i
		}
	}
	switch {
	case found < 0:
	case fromTested:
		m.Looped = append(slices.Clip(m.Looped[:min(len(m.Looped), timing.MostWork)]), m.Published[found].Names[0])
		m.unpublish(found)
	case m.Published[found].To == d.From:
		m.Published[found].Read = true
	}
}

// settle notes that deliveries have left the broker. The deliveries may belong to other messages too.
func (in *deliveries) settle(ds []*wire.Delivery, numbers []string, end history.Ending) {
	r := in.records
	for _, d := range ds {
		delete(in.inHand, d)
	}
	for _, n := range numbers {
		m := r.messages[n]
		m.browser, r.Moved = nil, r.config.Clock.Now()
		if m.Ending == history.Unsettled {
			r.Advanced = r.Moved
		}
		for _, d := range ds {
			delete(m.Copies, d.At)
		}
		m.Owed, m.Ending, m.Settled = max(len(m.Copies), m.Owed-1), m.ending(ds, end), r.Moved
	}
}

// heldBy reports whether an instance that the function accepts has an unacknowledged copy.
func (m *Message) heldBy(accepts func(*Instance) bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(m.Copies)), accepts)
}
