package ledger

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// Message is a message of a test in progress.
type Message struct {
	history.Message
	Suspect     bool      // not done when the latest trial ended
	DeliveredIn *Trial    // during which the latest delivery came
	Settled     time.Time // when the message last left the source
	// Copies holds the unacknowledged deliveries from a topic, with the instance that got each.
	Copies map[wire.Position]*Instance

	trial  *Trial
	body   []byte          // as delivered
	bodies [][]byte        // of Published
	work   map[string]bool // the names of the moments that have mentioned the message
}

// Sent adds a message that is about to be sent. word and destination are for the timeline.
func (r *Records) Sent(t *Trial, f labs.Fixture, word history.Word, destination string) *Message {
	m := &Message{
		Message: history.Message{Number: f.Number, ID: f.Envelope.MessageID, Trial: t.Index, Owed: 1},
		Copies:  map[wire.Position]*Instance{},
		trial:   t,
		work:    map[string]bool{},
	}
	r.messages[m.Number], t.Messages = m, append(t.Messages, m)
	r.Matcher.Add(m.Number)
	r.note(t, history.Moment{Status: word, Message: m.ID}, "destination", destination)
	return m
}

// Forget drops the messages of the baseline run, which is about to start again.
func (r *Records) Forget() {
	clear(r.messages)
	r.Matcher.Forget()
	t := r.Trials[0]
	t.Messages, t.Fed, t.Unmarked = nil, 0, history.Events{}
}

// mentioned returns the numbers in data, or else the numbers in its labels.
func (r *Records) mentioned(data []byte, labels string) []string {
	if found := r.Matcher.Find(data); found != nil {
		return found
	}
	return r.Matcher.Find([]byte(labels))
}

// delivered notes a delivery to an instance. fromTested is false for the program's other queues.
func (r *Records) delivered(d *wire.Delivery, numbers []string, to *Instance, fromTested bool) {
	for _, n := range numbers {
		m := r.messages[n]
		m.deliver(d, to, fromTested)
		m.DeliveredIn, to.Used, r.Moved = r.Current, true, r.clock.Now()
		m.trial.strike.awaited--
	}
	r.noteEach(numbers, to, "received", "redelivered", d.Redelivered)
}

func (m *Message) deliver(d *wire.Delivery, to *Instance, fromTested bool) {
	m.Redelivered = m.Redelivered || m.Deliveries > 0 && m.trial.Struck()
	switch {
	case m.Deliveries == 0:
		m.Owed, m.body = 1, bytes.Clone(d.Body)
		m.compare(0)
	case m.Copies[d.At] != nil, !hasPosition(d) && d.Redelivered == "true":
		m.Owed = max(1, m.Owed)
	default:
		m.Owed++
		m.cameBack(d, fromTested)
	}
	if hasPosition(d) {
		m.Copies[d.At] = to
	}
	m.Deliveries++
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
		m.Published = slices.Delete(m.Published, found, found+1)
		m.bodies = slices.Delete(m.bodies, found, found+1)
	case m.Published[found].To == d.From:
		m.Published[found].Read = true
	}
}

// settle notes that deliveries have left the broker. The deliveries may belong to other messages too.
func (r *Records) settle(ds []*wire.Delivery, numbers []string, end history.Ending) {
	for _, d := range ds {
		delete(r.inHand, d)
	}
	for _, n := range numbers {
		m := r.messages[n]
		r.Moved = r.clock.Now()
		if m.Ending == history.Unsettled {
			r.Advanced = r.Moved
		}
		for _, d := range ds {
			delete(m.Copies, d.At)
		}
		m.Owed, m.Ending, m.Settled = max(len(m.Copies), m.Owed-1), end, r.Moved
	}
}

// heldBy reports whether an instance that the function accepts has an unacknowledged copy.
func (m *Message) heldBy(accepts func(*Instance) bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(m.Copies)), accepts)
}

// publish notes publications that reach the broker. about holds a moment for each.
func (r *Records) publish(sent []wire.Publication, about moment.Line, by *Instance) {
	for i, p := range sent {
		for _, n := range about[i].Numbers {
			r.messages[n].publish(p)
		}
		if kind := moment.General(p.To + " " + string(p.Body)); len(r.messages) == 0 {
			r.Contact.greetings[kind] = true
		} else if about[i].Numbers == nil && !r.Contact.greetings[kind] {
			r.Current.Unmarked[moment.General(p.To)]++
		}
		r.worked(about[i], by, published)
	}
}

func (m *Message) publish(p wire.Publication) {
	m.bodies = append(m.bodies, bytes.Clone(p.Body))
	m.Published = append(m.Published, history.Publication{
		To:       p.To,
		Names:    history.NamesOf(p.To, bytes.Equal(p.Body, m.body)),
		Expires:  p.Expires,
		Delayed:  p.Delayed,
		Returned: p.Returned,
	})
	m.compare(len(m.bodies) - 1)
}

// compare compares the message with its publications, from an index on.
func (m *Message) compare(from int) {
	for i := from; i < len(m.bodies); i++ {
		p := &m.Published[i]
		p.Copy, p.Contains = bytes.Equal(m.bodies[i], m.body), bytes.Contains(m.bodies[i], m.body)
	}
}

// worked notes a change or a publish. A moment that repeats itself, such as a polling query,
// does not keep the program from being at rest.
func (r *Records) worked(m moment.Moment, by *Instance, status history.Word) {
	starting := !r.Contact.Subscribed
	if starting && status == changed && m.Numbers == nil {
		return // a runtime makes hundreds of writes when it starts
	}
	name, about := m.Name(), ""
	for _, n := range m.Numbers {
		msg := r.messages[n]
		if !msg.work[name] && len(msg.work) < timing.MostWork {
			msg.work[name], r.Moved = true, r.clock.Now()
		}
		if about == "" || msg.trial == r.Current {
			about = msg.ID
		}
	}
	if m.Provisional {
		return
	}
	if rewrite := starting && m.Numbers != nil; rewrite && len(by.Rewrites) < timing.MostRewrites {
		by.Rewrites = append(by.Rewrites, m)
	}
	if len(r.Current.Line) > 0 {
		r.note(r.Current, history.Moment{Instance: by.ID, Status: status, Message: about}, "moment", m.String())
	}
}
