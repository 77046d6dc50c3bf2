package records

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/jobs"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/traffic"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
)

// Message is a message of a test in progress.
type Message struct {
	history.Message
	Parts       []scenario.Fixture // of a life cycle: the messages that share this number
	Rest        []int              // the parts that are still to be sent, in that order
	Rejections  int
	Parcel      Parcel
	Suspect     bool          // not done when the latest trial ended
	DeliveredIn *Trial        // during which the latest delivery came
	Settled     time.Time     // when the message last left the source
	Away        time.Duration // the longest time from then until the program's own publish has brought it back
	// Copies holds the unacknowledged deliveries from a topic, with the instance that got each.
	Copies map[wire.Position]*Instance

	trial     *Trial
	traffic   traffic.Log
	work      work.Item
	job       jobs.Job
	fetch     string         // names the request that has first brought the job
	partition wire.Partition // of the latest delivery
	numbered  bool           // the user's command has published it with a readable number
	latest    int            // the part that was sent last
	browser   *Instance      // has read a copy of the message without a group
	calls     []*Attempt     // the open attempts of a request
	due       time.Time      // when a failed request is repeated
}

// Parcel is a message as it was sent, and the partition that it was sent to.
type Parcel struct {
	scenario.Fixture
	Lane int
}

// Body returns the body of the first delivery.
func (m *Message) Body() []byte { return m.traffic.Body }

// Events describes the distinct events about a message.
func (m *Message) Events() []string { return m.traffic.Events() }

// Survived reports whether the instance that has acknowledged the message still runs.
func (m *Message) Survived() bool { return m.work.Survived() }

// Aborted reports whether an attempt at the message has failed after its first write.
func (m *Message) Aborted() bool { return m.work.Aborted }

// Sent adds a message that is about to be sent. word and destination are for the timeline.
func (r *Records) Sent(t *Trial, f Parcel, word history.Word, destination string) *Message {
	m := &Message{
		Message: history.Message{Number: f.Number, ID: f.Envelope.MessageID, Trial: t.Index},
		Copies:  map[wire.Position]*Instance{},
		Parcel:  f,
		trial:   t,
	}
	m.traffic, m.work = traffic.Of(&m.Message), work.Item{Message: &m.Message}
	r.messages[m.Number], t.Messages = m, append(t.Messages, m)
	r.Matcher.Add(m.Number)
	r.mode.sent(m, word, destination)
	return m
}

// SentAgain adds a further copy of a message. id is the ID of that copy.
func (r *Records) SentAgain(m *Message, id string, word history.Word) {
	m.Owed++
	m.traffic.Coming++
	if id != m.Parcel.Envelope.MessageID {
		m.Renamed = true
	}
	m.trial.note(history.Moment{Status: word, Message: m.ID}, "destination", r.config.Source.Name, "as", id)
}

// Abandon stops waiting for a message.
func (m *Message) Abandon(end history.Ending) {
	m.Owed, m.traffic.Coming, m.Ending = 0, 0, cmp.Or(m.Ending, end)
	clear(m.Copies)
}

// Forget drops the messages of the baseline run, which is about to start again.
func (r *Records) Forget() {
	clear(r.messages)
	clear(r.unnumbered)
	clear(r.open)
	clear(r.endings.empty)
	r.Matcher.Forget()
	t := r.Trials[0]
	t.Messages, t.Fed, t.Unmarked = nil, 0, history.Events{}
}

// Mentioned returns the numbers in data, or else the numbers in its labels.
func (r Recorder) Mentioned(data []byte, labels string) []string {
	if found := r.Matcher.Find(data); found != nil {
		return found
	}
	if bad := r.Current.truncated; bad != nil && bad.wasSentAs(data) { // a copy of a truncated message may lack the ID
		return []string{bad.Number}
	}
	if r.config.Fixed {
		for _, m := range r.messages {
			if m.wasSentAs(data) {
				return []string{m.Number}
			}
		}
	}
	found := r.Matcher.Find([]byte(labels))
	if number := r.unnumbered[string(data)]; found == nil && number != "" {
		return []string{number}
	}
	return found
}

// SentByCommand takes a publish of the user's command for a message. If its number is encoded or encrypted, the
// message is later recognized by that body, unless the command sends the same body for another message too.
func (r *Records) SentByCommand(m *Message, p wire.Publication) {
	body := wire.Unzipped(p.Body)
	m.numbered = m.numbered || r.Matcher.Find(body) != nil || r.Matcher.Find([]byte(p.Labels)) != nil
	if m.numbered || len(body) == 0 {
		return
	}
	if r.unnumbered == nil {
		r.unnumbered = map[string]string{}
	}
	number := m.Number
	if earlier, known := r.unnumbered[string(body)]; known && earlier != number {
		number = ""
	}
	r.unnumbered[string(body)] = number
}

func (m *Message) wasSentAs(body []byte) bool {
	return len(body) > 0 && bytes.Equal(body, wire.Unzipped(m.Parcel.Body))
}

// Truncate makes a message malformed: it gets the first half of a body.
func (m *Message) Truncate(body []byte) {
	m.Malformed, m.Rest = true, nil
	m.Parcel.Body = body[:len(body)/2]
	m.trial.truncated = m
}

// open reports whether the source or the caller still waits for the program's word on a message.
func (m *Message) open() bool { return m.Owed > 0 || len(m.calls) > 0 }

// messages holds the messages of all trials by their numbers.
type messages map[string]*Message

// acknowledged notes an instance's ack.
func (all messages) acknowledged(numbers []string, by *Instance) {
	by.handler.PutAway(numbers)
	by.handler.Last = history.TheAck
	for _, n := range numbers {
		all[n].work.Acknowledged(&by.handler)
	}
}

func (all messages) items(numbers []string) (items []*work.Item) {
	for _, n := range numbers {
		items = append(items, &all[n].work)
	}
	return items
}

// noteEach adds an action to the timelines of the messages' own trials.
func (all messages) noteEach(numbers []string, by *Instance, status history.Word, details ...string) {
	for _, n := range numbers {
		m := all[n]
		m.trial.note(history.Moment{Instance: by.ID, Status: status, Message: m.ID}, details...)
	}
}

// Midway reports whether a life cycle waits for its next part. It needs the lock.
func (m *Message) Midway() bool { return len(m.Rest) > 0 && !m.Optional }

// BrokenOff reports whether a failed request has ended a life cycle. It needs the lock.
func (m *Message) BrokenOff() bool { return m.Optional && len(m.Parts) > 1 }

// Begin gives a new message the parts of its life cycle. The part that is sent first takes the seed.
func (m *Message) Begin(parts []scenario.Fixture, first int) {
	m.Parcel.Fixture = parts[first]
	m.Parcel.Seed, parts[0].Seed = parts[0].Seed, ""
	for i := range parts {
		if i != first {
			m.Rest = append(m.Rest, i)
		}
	}
	m.Parts, m.latest = parts, first
	m.traffic.BeginCycle(len(parts))
	if m.Parcel.Request == "" {
		m.traffic.SentPart(first)
	}
}

// Proceed notes that a due part is about to be sent. Its request is optional if it comes before its turn.
func (r *Records) Proceed(m *Message, part int, word history.Word, destination string) {
	m.Rest = slices.DeleteFunc(slices.Clone(m.Rest), func(due int) bool { return due == part })
	m.latest = part
	m.work.NextPart(!m.open())
	r.Touch()
	f := m.Parts[part]
	if f.Request == "" {
		m.Parcel.Fixture = f
		m.traffic.SentPart(part)
		m.trial.note(history.Moment{Status: word, Message: m.ID}, "destination", destination, "as", f.Envelope.MessageID)
	} else if !m.early(part) {
		m.Parcel.Fixture, m.Call = f, history.Call{}
	}
}

// early reports whether a part goes out before an earlier part has had its turn.
func (m *Message) early(part int) bool {
	if len(m.Rest) > 0 && m.Rest[0] < part {
		return true
	}
	return slices.ContainsFunc(m.calls, func(a *Attempt) bool { return a.part < part })
}

// partAt returns the part of the life cycle to which the trial has come at a moment.
func (t *Trial) partAt(m moment.Moment) int {
	if m.Arrives() && t.Fed < len(t.Messages) {
		t.strike.part = t.Messages[t.Fed].latest
	}
	return t.strike.part
}
