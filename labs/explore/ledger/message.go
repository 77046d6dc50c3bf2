package ledger

import (
	"bytes"
	"cmp"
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
	cycle
	Rejections  int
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
	read     map[string]bool // the bodies of all deliveries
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

// PublishedBody returns the body of Published[i]. It needs the lock.
func (m *Message) PublishedBody(i int) []byte { return wire.Unzipped(m.bodies[i]) }

// Sent adds a message that is about to be sent. word and destination are for the timeline.
func (r *Records) Sent(t *Trial, f Parcel, word history.Word, destination string) *Message {
	m := &Message{
		Message: history.Message{Number: f.Number, ID: f.Envelope.MessageID, Trial: t.Index},
		Copies:  map[wire.Position]*Instance{},
		Parcel:  f,
		trial:   t,
		read:    map[string]bool{},
		work:    map[string]bool{},
	}
	r.messages[m.Number], t.Messages = m, append(t.Messages, m)
	r.Matcher.Add(m.Number)
	r.mode.sent(m, word, destination)
	return m
}

// SentAgain adds a further copy of a message. id is the ID of that copy.
func (r *Records) SentAgain(m *Message, id string, word history.Word) {
	m.Owed, m.coming, m.Renamed = m.Owed+1, m.coming+1, m.Renamed || id != m.Parcel.Envelope.MessageID
	m.trial.note(history.Moment{Status: word, Message: m.ID}, "destination", r.config.Source.Name, "as", id)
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
	m.Malformed, m.Parcel.Body, m.trial.truncated, m.Rest = true, body[:len(body)/2], m, nil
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
		r.Current.note(history.Moment{Instance: by.ID, Status: status, Message: about}, "moment", m.Titled())
	}
}
