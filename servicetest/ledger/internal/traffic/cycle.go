package traffic

import (
	"bytes"
	"slices"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
)

// arrival is the first delivery of a part.
type arrival struct {
	from, id string
	body     []byte
	rejected bool // and not delivered since
}

// BeginCycle says how many parts the message has. None of them is in the source yet.
func (m *Log) BeginCycle(parts int) { m.cycle, m.Owed = parts > 1, 0 }

// SentPart notes that a part goes to the source.
func (m *Log) SentPart(part int) {
	m.sent = append(m.sent, part)
	m.Owed++
	if m.Owed+m.Deliveries > 1 {
		m.Coming++
	}
}

// arrives notes a delivery, and reports whether it is the first of a part.
func (m *Log) arrives(d *wire.Delivery) bool {
	if !m.cycle {
		return false
	}
	complete := len(m.arrivals) == len(m.sent)
	if i := m.arrivalOf(d); i >= 0 {
		a := &m.arrivals[i]
		if complete || a.is(d) {
			a.rejected = false
			return false
		}
	}
	if complete {
		return false
	}
	if slices.ContainsFunc(m.bodies, func(body []byte) bool { return bytes.Equal(body, d.Body) }) { // the program has sent it
		return false
	}
	m.arrivals = append(m.arrivals, arrival{from: d.From, id: d.ID, body: bytes.Clone(d.Body)})
	return true
}

func (a arrival) is(d *wire.Delivery) bool { return a.from == d.From && a.id == d.ID }

// arrivalOf returns the index of the part that a delivery repeats, or -1. Two parts may differ only in their headers.
func (m *Log) arrivalOf(d *wire.Delivery) int {
	alike := func(a arrival) bool { return bytes.Equal(a.body, d.Body) }
	if i := slices.IndexFunc(m.arrivals, func(a arrival) bool { return alike(a) && a.id == d.ID }); i >= 0 {
		return i
	}
	return slices.IndexFunc(m.arrivals, alike)
}

// Settle notes how some deliveries have ended, and returns the ending of the whole life cycle.
func (m *Log) Settle(ds []*wire.Delivery, end history.Ending) history.Ending {
	for _, d := range ds {
		if i := m.arrivalOf(d); i >= 0 {
			m.arrivals[i].rejected = end == history.Rejected
			m.SettledPart(m.sent[i])
		}
	}
	if slices.ContainsFunc(m.arrivals, func(a arrival) bool { return a.rejected }) {
		return history.Rejected
	}
	return end
}

// SettledPart moves a part to the end of the sequence.
func (m *Log) SettledPart(part int) {
	if m.cycle {
		m.Sequence = append(slices.DeleteFunc(slices.Clone(m.Sequence), func(p int) bool { return p == part+1 }), part+1)
	}
}

// delivered reports whether a body matches that of the message, or of another part.
func (m *Log) delivered(body []byte, matches func(body, ours []byte) bool) bool {
	if m.Deliveries == 0 || m.origin(body) {
		return false
	}
	if matches(body, m.Body) {
		return true
	}
	return slices.ContainsFunc(m.arrivals, func(a arrival) bool { return matches(body, a.body) })
}

// knownAs reports whether the message or another part has first arrived under an ID.
func (m *Log) knownAs(id string) bool {
	return id == m.id || slices.ContainsFunc(m.arrivals, func(a arrival) bool { return a.id == id })
}
