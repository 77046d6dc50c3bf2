package ledger

import (
	"bytes"
	"cmp"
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
	Parcel      Parcel
	Suspect     bool          // not done when the latest trial ended
	DeliveredIn *Trial        // during which the latest delivery came
	Settled     time.Time     // when the message last left the source
	Away        time.Duration // the longest time from then until the program's own publish has brought it back
	// Copies holds the unacknowledged deliveries from a topic, with the instance that got each.
	Copies map[wire.Position]*Instance

	partition wire.Partition // of the latest delivery

	trial    *Trial
	body     []byte          // as delivered
	bodies   [][]byte        // of Published
	work     map[string]bool // the names of the moments that have mentioned the message
	id       string          // of the first delivery
	coming   int             // the copies that mqlab has sent again and the proxy has not seen
	returns  int             // the current series; see Returns
	trace    trace
	browser  *Instance // has read a copy of the message without a group
	ownEvent bool      // the program has published the message itself
	calls    []*Call   // the open attempts of a request
	due      time.Time // when a failed request is repeated
}

// Parcel is a message as it was sent, and the partition that it was sent to.
type Parcel struct {
	labs.Fixture
	Lane int
}

// Body returns the body of the first delivery.
func (m *Message) Body() []byte { return m.body }

// Sent adds a message that is about to be sent. word and destination are for the timeline.
func (r *Records) Sent(t *Trial, f Parcel, word history.Word, destination string) *Message {
	m := &Message{
		Message: history.Message{Number: f.Number, ID: f.Envelope.MessageID, Trial: t.Index, Owed: 1},
		Copies:  map[wire.Position]*Instance{},
		Parcel:  f,
		trial:   t,
		work:    map[string]bool{},
	}
	r.messages[m.Number], t.Messages = m, append(t.Messages, m)
	r.Matcher.Add(m.Number)
	if r.config.Source.Requests { // the source gets the message only from the program
		m.Owed = 0
		return m
	}
	r.note(t, history.Moment{Status: word, Message: m.ID}, "destination", destination)
	return m
}

// SentAgain adds a further copy of a message. id is the ID of that copy.
func (r *Records) SentAgain(m *Message, id string, word history.Word) {
	m.Owed, m.coming, m.Renamed = m.Owed+1, m.coming+1, m.Renamed || id != m.ID
	r.note(m.trial, history.Moment{Status: word, Message: m.ID}, "destination", r.config.Source.Name, "as", id)
}

// Abandon stops waiting for a message.
func (m *Message) Abandon(end history.Ending) {
	m.Owed, m.coming, m.Ending = 0, 0, cmp.Or(m.Ending, end)
	clear(m.Copies)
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
	// A copy of a truncated message may lack the ID.
	if bad := r.Current.truncated; bad != nil && len(data) > 0 && bytes.Equal(data, bad.Parcel.Body) {
		return []string{bad.Number}
	}
	return r.Matcher.Find([]byte(labels))
}

// Truncate makes a message malformed: it gets the first half of a body.
func (m *Message) Truncate(body []byte) {
	m.Malformed, m.Parcel.Body, m.trial.truncated = true, body[:len(body)/2], m
}

// delivered notes a delivery to an instance. fromTested is false for the program's other queues.
func (r *Records) delivered(d *wire.Delivery, numbers []string, to *Instance, fromTested bool) {
	if hasPosition(d) {
		r.Contact.Offsets[d.At.Partition] = d.At.Offset
	}
	for _, n := range numbers {
		m := r.messages[n]
		if m.Owed == 0 && !m.Settled.IsZero() {
			m.Away = max(m.Away, timing.Since(r.config.Clock, m.Settled))
		}
		m.deliver(d, to, fromTested)
		m.DeliveredIn, to.Used, r.Moved = r.Current, true, r.config.Clock.Now()
		m.trial.strike.awaited--
		to.desk.take(m, r.Moved)
	}
	r.noteEach(numbers, to, "received", "redelivered", d.Redelivered)
}

// browsed reports whether the program reads a record without a group, as it reads a changelog when it starts.
// No commit will follow, so such a record is no delivery. It may still be the retry of an unfinished message.
func (r *Records) browsed(d *wire.Delivery, numbers []string, by *Instance) bool {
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

func (m *Message) deliver(d *wire.Delivery, to *Instance, fromTested bool) {
	m.Redelivered = m.Redelivered || m.Deliveries > 0 && m.trial.Struck()
	switch {
	case m.Deliveries == 0:
		m.Owed, m.body, m.id = 1+m.coming, bytes.Clone(d.Body), d.ID
		m.compare()
	case m.Copies[d.At] != nil, !hasPosition(d) && d.Redelivered == "true":
		m.Owed = max(1, m.Owed)
	case m.coming > 0:
		m.coming, m.Renamed = m.coming-1, m.Renamed || d.ID != m.id && !hasPosition(d)
	default:
		m.Owed++
		m.Renamed = m.Renamed || d.ID != m.id && (len(m.Published) == 0 || m.origin(d.Body)) // a retry may have a new ID
		m.cameBack(d, fromTested)
	}
	if hasPosition(d) {
		m.Copies[d.At], m.partition = to, d.At.Partition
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
func (r *Records) settle(ds []*wire.Delivery, numbers []string, end history.Ending) {
	for _, d := range ds {
		delete(r.inHand, d)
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
			if m := r.messages[n]; m.Published == nil && !p.Returned {
				r.Contact.Announced = append(r.Contact.Announced, n)
			}
			r.messages[n].publish(p)
		}
		if kind := moment.General(p.To + " " + string(p.Body)); len(r.messages) == 0 {
			r.Contact.greetings[kind] = true
		} else if about[i].Numbers == nil && !r.Contact.greetings[kind] {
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
	isCopy := m.Deliveries > 0 && !m.origin(p.Body) && bytes.Equal(p.Body, m.body)
	return history.Publication{
		To:          p.To,
		Names:       history.NamesOf(p.To, isCopy),
		Copy:        isCopy,
		Contains:    m.Deliveries > 0 && !m.origin(p.Body) && bytes.Contains(p.Body, m.body),
		Half:        p.Half,
		Expires:     p.Expires,
		Delayed:     p.Delayed,
		Returned:    p.Returned,
		Transient:   p.Transient,
		Unconfirmed: p.Unconfirmed,
	}
}

// retract takes back a publication that the broker has not kept. about is its moment.
func (r *Records) retract(p wire.Publication, about moment.Moment) {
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
func (r *Records) unsent(p wire.Publication, about moment.Moment, why string, by *Instance) {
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
	r.noteEach(numbers, by, "send_failed", "destination", p.To, "reason", why)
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
			msg.work[name], r.Moved = true, r.config.Clock.Now()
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
		r.note(r.Current, history.Moment{Instance: by.ID, Status: status, Message: about}, "moment", m.Titled())
	}
}
