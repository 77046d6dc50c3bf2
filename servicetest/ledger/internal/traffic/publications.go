package traffic

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Publish notes a publication that reaches the broker.
func (m *Log) Publish(p wire.Publication) {
	published := m.publication(p)
	published.Altered = m.alters(p)
	m.Published, m.bodies = append(m.Published, published), append(m.bodies, bytes.Clone(p.Body))
}

// alters reports whether a publication repeats the previous one to its destination with other IDs or times. Further
// steps of a saga, which the program reads itself, may lie between the two.
func (m *Log) alters(p wire.Publication) bool {
	for i, earlier := range slices.Backward(m.Published) {
		switch body := m.bodies[i]; {
		case earlier.To != p.To:
		case bytes.Equal(body, p.Body):
			return false
		case moment.General(string(body)) == moment.General(string(p.Body)):
			return true
		case !earlier.Read:
			return false
		}
	}
	return false
}

func (m *Log) publication(p wire.Publication) history.Publication {
	isCopy := m.delivered(p.Body, bytes.Equal)
	return history.Publication{
		To:          p.To,
		Names:       history.NamesOf(p.To, isCopy),
		Copy:        isCopy,
		Contains:    m.delivered(p.Body, bytes.Contains) || m.passesOn(p),
		Half:        p.Half,
		Expires:     p.Expires,
		Delayed:     p.Delayed,
		Returned:    p.Returned,
		Transient:   p.Transient,
		Unconfirmed: p.Unconfirmed,
	}
}

// passesOn reports whether a publication takes an event that the program has read, such as a step of a saga, to
// another destination than the event's own.
func (m *Log) passesOn(p wire.Publication) bool {
	for i, event := range m.Published {
		if bytes.Contains(p.Body, m.bodies[i]) && m.read[sha256.Sum256(m.bodies[i])] {
			return event.To != p.To
		}
	}
	return false
}

// NotSent notes a publication that has not reached its destination.
func (m *Log) NotSent(p wire.Publication, why string) {
	if len(m.Unsent) >= timing.MostWork {
		return
	}
	failed := m.publication(p)
	failed.Why, failed.Late = why, m.Call.Answered
	m.Unsent = append(m.Unsent, failed)
}

// Retract takes back a publication that the broker has not kept.
func (m *Log) Retract(p wire.Publication) {
	for i, earlier := range slices.Backward(m.Published) {
		if earlier.To == p.To && bytes.Equal(m.bodies[i], p.Body) {
			m.unpublish(i)
			return
		}
	}
}

func (m *Log) unpublish(i int) {
	m.Published, m.bodies = slices.Delete(m.Published, i, i+1), slices.Delete(m.bodies, i, i+1)
}

// origin reports whether a body is the event by which the program has sent the message to itself.
func (m *Log) origin(body []byte) bool { return m.ownEvent && bytes.Equal(body, m.Body) }

// compare compares the message with the publications that have come before its first delivery. A
// publication with the message's own body is the origin of that delivery, and no retry.
func (m *Log) compare() {
	for i, body := range m.bodies {
		p := &m.Published[i]
		p.Read = bytes.Equal(body, m.Body)
		if p.Read {
			m.ownEvent = true
		} else {
			p.Contains = bytes.Contains(body, m.Body)
		}
	}
}

// Events describes the distinct events about a message.
func (m *Log) Events() (events []string) {
	for i, p := range m.Published {
		events = append(events, moment.General(p.To+" "+string(m.bodies[i])))
	}
	return slices.Compact(slices.Sorted(slices.Values(events)))
}
