package ledger

import (
	"bytes"
	"context"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// cycle follows the messages that share a number. Each is a part, and the ledger keeps a single Message for them all.
type cycle struct {
	Parts []labs.Fixture
	Rest  []int // the parts that are still to be sent, in that order

	sent     []int     // the parts that have gone to the source
	arrivals []arrival // of those parts, in the same order
	latest   int       // the part that was sent last
}

// arrival is the first delivery of a part.
type arrival struct {
	from, id string
	body     []byte
	rejected bool // and not delivered since
}

// Midway reports whether a life cycle waits for its next part. It needs the lock.
func (m *Message) Midway() bool { return len(m.Rest) > 0 && !m.Optional }

// BrokenOff reports whether a failed request has ended a life cycle. It needs the lock.
func (m *Message) BrokenOff() bool { return m.Optional && len(m.Parts) > 1 }

// Begin gives a new message the parts of its life cycle. The part that is sent first takes the seed.
func (m *Message) Begin(parts []labs.Fixture, first int) {
	m.Parcel.Fixture = parts[first]
	m.Parcel.Seed, parts[0].Seed = parts[0].Seed, ""
	for i := range parts {
		if i != first {
			m.Rest = append(m.Rest, i)
		}
	}
	if m.Parts, m.latest, m.Owed = parts, first, 0; m.Parcel.Request == "" {
		m.sent, m.Owed = []int{m.latest}, 1
	}
}

// Proceed notes that a due part is about to be sent. Its request is optional if it comes before its turn.
func (r *Records) Proceed(m *Message, part int, word history.Word, destination string) {
	m.Rest = slices.DeleteFunc(slices.Clone(m.Rest), func(due int) bool { return due == part })
	m.latest, m.work = part, map[string]bool{}
	if r.Touch(); !m.open() {
		m.trace.acker, m.trace.stored = nil, false
	}
	f := m.Parts[part]
	if f.Request == "" {
		m.Parcel.Fixture, m.sent, m.Owed = f, append(m.sent, part), m.Owed+1
		if m.Owed+m.Deliveries > 1 {
			m.coming++
		}
		m.trial.note(history.Moment{Status: word, Message: m.ID}, "destination", destination, "as", f.Envelope.MessageID)
	} else if !m.early(part) {
		m.Parcel.Fixture, m.Call = f, history.Call{}
	}
}

// early reports whether a part goes out before an earlier part has had its turn.
func (m *Message) early(part int) bool {
	waits := slices.ContainsFunc(m.calls, func(c *Call) bool { return c.part < part })
	return waits || len(m.Rest) > 0 && m.Rest[0] < part
}

// arrives notes a delivery, and reports whether it is the first of a part.
func (m *Message) arrives(d *wire.Delivery) bool {
	if len(m.read) < timing.MostWork && len(d.Body) > 0 {
		m.read[string(d.Body)] = true
	}
	if i := m.arrivalOf(d); i >= 0 {
		if a := &m.arrivals[i]; a.from == d.From && a.id == d.ID || len(m.arrivals) == len(m.sent) {
			a.rejected = false
			return false
		}
	}
	published := slices.ContainsFunc(m.bodies, func(body []byte) bool { return bytes.Equal(body, d.Body) })
	if published || len(m.Parts) < 2 || len(m.arrivals) == len(m.sent) {
		return false
	}
	m.arrivals = append(m.arrivals, arrival{from: d.From, id: d.ID, body: bytes.Clone(d.Body)})
	return true
}

// arrivalOf returns the index of the part that a delivery repeats, or -1. Two parts may differ only in their headers.
func (m *Message) arrivalOf(d *wire.Delivery) int {
	alike := func(a arrival) bool { return bytes.Equal(a.body, d.Body) }
	return max(slices.IndexFunc(m.arrivals, alike), slices.IndexFunc(m.arrivals, func(a arrival) bool { return alike(a) && a.id == d.ID }))
}

// ending notes how some deliveries have ended, and returns the ending of the whole life cycle.
func (m *Message) ending(ds []*wire.Delivery, end history.Ending) history.Ending {
	for _, d := range ds {
		if i := m.arrivalOf(d); i >= 0 {
			m.arrivals[i].rejected = end == history.Rejected
			m.settledPart(m.sent[i])
		}
	}
	if slices.ContainsFunc(m.arrivals, func(a arrival) bool { return a.rejected }) {
		return history.Rejected
	}
	return end
}

// settledPart moves a part to the end of the sequence.
func (m *Message) settledPart(part int) {
	if len(m.Parts) > 1 {
		m.Sequence = append(slices.DeleteFunc(slices.Clone(m.Sequence), func(p int) bool { return p == part+1 }), part+1)
	}
}

// delivered reports whether a body matches that of the message, or of another part.
func (m *Message) delivered(body []byte, matches func(body, ours []byte) bool) bool {
	return m.Deliveries > 0 && !m.origin(body) &&
		(matches(body, m.body) || slices.ContainsFunc(m.arrivals, func(a arrival) bool { return matches(body, a.body) }))
}

// knownAs reports whether the message or another part has first arrived under an ID.
func (m *Message) knownAs(id string) bool {
	return id == m.id || slices.ContainsFunc(m.arrivals, func(a arrival) bool { return a.id == id })
}

// Events describes the distinct events about a message. It needs the lock.
func (m *Message) Events() (events []string) {
	for i, p := range m.Published {
		events = append(events, moment.General(p.To+" "+string(m.bodies[i])))
	}
	return slices.Compact(slices.Sorted(slices.Values(events)))
}

// partAt returns the part of the life cycle to which the trial has come at a moment.
func (t *Trial) partAt(m moment.Moment) int {
	if m.Arrives() && t.Fed < len(t.Messages) {
		t.strike.part = t.Messages[t.Fed].latest
	}
	return t.strike.part
}

// awaitFollowers holds a struck program until the later parts are in the source, where a retry would find them.
func (w Watcher) awaitFollowers(ctx context.Context) {
	timing.Until(ctx, w.ledger.Clock, timing.Reaction, func() bool {
		return Read(w.ledger, func(r *Records) bool {
			return !r.Current.JustStruck() || len(r.Current.Messages) == 0 || len(r.Current.Messages[0].Parts) < 2
		})
	})
}
