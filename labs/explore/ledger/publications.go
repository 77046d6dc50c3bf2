package ledger

import (
	"bytes"
	"crypto/sha256"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// publications follows the messages from the program to the broker.
type publications struct {
	records   *Records
	sent      map[[sha256.Size]byte]bool // the bodies of the program's publishes that mention no message
	greetings map[string]bool            // the messages that the program publishes when it starts
}

// publish notes publications that reach the broker. about holds a moment for each.
func (out *publications) publish(sent []wire.Publication, about moment.Line, by *Instance) {
	r := out.records
	for i, p := range sent {
		for _, n := range about[i].Numbers {
			if m := r.messages[n]; m.Published == nil && !p.Returned {
				r.Contact.Announced = append(r.Contact.Announced, n)
			}
			r.messages[n].publish(p)
		}
		if kind := moment.General(p.To + " " + string(p.Body)); len(r.messages) == 0 {
			out.greetings[kind] = true
		} else if about[i].Numbers == nil && !out.greetings[kind] {
			r.Current.Unmarked[moment.General(p.To)]++
		}
		r.keepLead(about[i], p.Body)
		r.worked(about[i], by, published)
	}
}

func (m *Message) publish(p wire.Publication) {
	published := m.publication(p)
	for i, earlier := range slices.Backward(m.Published) {
		if body := m.bodies[i]; earlier.To == p.To {
			published.Altered = !bytes.Equal(body, p.Body) && moment.General(string(body)) == moment.General(string(p.Body))
			break
		}
	}
	m.Published, m.bodies = append(m.Published, published), append(m.bodies, bytes.Clone(p.Body))
}

func (m *Message) publication(p wire.Publication) history.Publication {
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
func (m *Message) passesOn(p wire.Publication) bool {
	for i, event := range m.Published {
		if m.read[string(m.bodies[i])] && bytes.Contains(p.Body, m.bodies[i]) {
			return event.To != p.To
		}
	}
	return false
}

// retract takes back a publication that the broker has not kept. about is its moment.
func (out *publications) retract(p wire.Publication, about moment.Moment) {
	r := out.records
	if to := moment.General(p.To); about.Numbers == nil && r.Current.Unmarked[to] > 0 {
		r.Current.Unmarked[to]--
		maps.DeleteFunc(r.Current.Unmarked, func(_ string, n int) bool { return n == 0 })
	}
	for _, n := range about.Numbers {
		m := r.messages[n]
		for i, earlier := range slices.Backward(m.Published) {
			if earlier.To == p.To && bytes.Equal(m.bodies[i], p.Body) {
				m.unpublish(i)
				break
			}
		}
	}
}

func (m *Message) unpublish(i int) {
	m.Published, m.bodies = slices.Delete(m.Published, i, i+1), slices.Delete(m.bodies, i, i+1)
}

// unsent notes a publication that has not reached its destination. A publication that mentions
// no message is counted for the first message that has no such note.
func (out *publications) unsent(p wire.Publication, about moment.Moment, why string, by *Instance) {
	r := out.records
	numbers := about.Numbers
	first := slices.IndexFunc(r.Current.Messages, func(m *Message) bool { return m.Unsent == nil })
	if numbers == nil && first >= 0 {
		numbers = []string{r.Current.Messages[first].Number}
	}
	for _, n := range numbers {
		if m := r.messages[n]; len(m.Unsent) < timing.MostWork {
			failed := m.publication(p)
			failed.Why, failed.Late = why, m.Call.Answered
			m.Unsent = append(m.Unsent, failed)
		}
	}
	r.messages.noteEach(numbers, by, "send_failed", "destination", p.To, "reason", why)
}

// origin reports whether a body is the event by which the program has sent the message to itself.
func (m *Message) origin(body []byte) bool { return m.ownEvent && bytes.Equal(body, m.body) }

// compare compares the message with the publications that have come before its first delivery. A
// publication with the message's own body is the origin of that delivery, and no retry.
func (m *Message) compare() {
	for i, body := range m.bodies {
		p := &m.Published[i]
		if p.Read = bytes.Equal(body, m.body); p.Read {
			m.ownEvent = true
		} else {
			p.Contains = bytes.Contains(body, m.body)
		}
	}
}
