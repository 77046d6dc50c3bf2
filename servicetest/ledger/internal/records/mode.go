package records

import (
	"cmp"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

// mode holds the rules that depend on how messages reach the program. Its methods need the lock.
type mode interface {
	// sent notes a new message. word and destination are for the timeline.
	sent(m *Message, word history.Word, destination string)
	// arm decides what the program waits for, so that it gets count messages at once.
	arm(s *strike, count int, p *history.Profile)
	// inHand reports whether the program has a message that it has not settled.
	inHand(r *Records) bool
	// change returns a change as the line has it, and whether it is only a poll.
	change(r Recorder, m moment.Moment, data []byte) (_ moment.Moment, poll bool)
	// sever breaks the connection to the source.
	sever(t *target)
	// listening, called and answered follow the way of a request.
	listening(r Recorder, port uint16)
	called(m *Message)
	answered(r Recorder, m *Message)
}

func modeOf(t history.Traits) mode {
	switch {
	case t.Jobs:
		return worker{}
	case t.OnlyRequests:
		return plainService{}
	case t.Requests:
		return service{}
	}
	return consumer{}
}

// consumer reads a queue or a topic. The other modes say where they differ from it.
type consumer struct{}

func (consumer) sent(m *Message, word history.Word, destination string) {
	m.Owed = 1
	m.trial.note(history.Moment{Status: word, Message: m.ID}, "destination", destination)
}

func (consumer) arm(s *strike, count int, _ *history.Profile) {
	s.awaited = min(count, cmp.Or(s.records.Contact.Subscription.Prefetch, count))
}

func (consumer) inHand(r *Records) bool { return len(r.inHand) > 0 }

func (consumer) change(_ Recorder, m moment.Moment, _ []byte) (moment.Moment, bool) {
	return m, false
}

func (consumer) sever(t *target) {
	t.cutBroker()
	t.records.Contact.Subscribed = false
}

// Only a subscription makes a consumer ready, and only an ack ends its work.
func (consumer) listening(Recorder, uint16)  {}
func (consumer) called(*Message)             {}
func (consumer) answered(Recorder, *Message) {}
