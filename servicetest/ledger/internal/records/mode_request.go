package records

import (
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// service gets each message as a request, and then consumes its own event.
type service struct{ consumer }

// sent expects no delivery yet, because only the program puts the message into the source.
func (service) sent(*Message, history.Word, string) {}

func (service) arm(s *strike, count int, _ *history.Profile) { s.together = count }

// plainService reads no queue or topic. Its port, a request and an answer stand for a subscription, a delivery and an ack.
type plainService struct{ service }

func (plainService) listening(r Recorder, port uint16) {
	if !r.By.Ready {
		r.ready(r.By)
		r.Note(r.By, "listening", "port", strconv.Itoa(int(port)))
	}
}

func (plainService) called(m *Message) {
	if m.Call.Attempts > 1 && m.trial.Struck() {
		m.Redelivered = true
	}
}

func (plainService) answered(r Recorder, m *Message) {
	r.messages.acknowledged([]string{m.Number}, r.By)
	m.Ending = r.By.endingOfAck()
}

func (plainService) sever(t *target) {
	t.cutBroker()
	t.records.Contact.Subscribed = true // the broker only takes the events
}

// Attempt is an attempt of a request.
type Attempt struct {
	to      Recorder
	message *Message
	call    *Call
	part    int  // of the life cycle
	early   bool // the request has overtaken an earlier part, so the program may refuse it
	arrived bool
}

// Calling adds an attempt that is about to begin.
func (r Recorder) Calling(m *Message, part int) *Attempt {
	collides := m.Owed > 0 && m.trial.FaultKind() == fault.Collide
	a := &Attempt{to: r, message: m, call: r.callers.Begin(), part: part, early: collides || m.early(part)}
	if !a.early {
		m.Call.Attempts++
	}
	m.calls = append(m.calls, a)
	r.Moved = r.now()
	m.trial.note(history.Moment{Status: "requested", Message: m.ID}, "attempt", strconv.Itoa(m.Call.Attempts))
	return a
}

// Arrive notes that the request is ready to go out, and reports whether that is new.
func (a *Attempt) Arrive() (first bool) {
	first, a.arrived = !a.arrived, true
	return first
}

// Gathered reports whether the requests that begin a fault are all ready to go out.
func (a *Attempt) Gathered() bool {
	t, ready := a.message.trial, 0
	for _, m := range t.fed() {
		if m.requested() {
			ready++
		}
	}
	return ready >= t.strike.together || !t.strike.armed
}

// requested reports whether the message's request is ready to go out, or is over.
func (m *Message) requested() bool {
	if len(m.calls) > 0 {
		return m.calls[0].arrived
	}
	return m.Call.Attempts > 0
}

// Called notes that the program gets the request.
func (a *Attempt) Called() {
	r, m := a.to, a.message
	r.By.Used, r.Moved = true, r.now()
	r.By.handler.Take(&m.work, r.Moved)
	r.mode.called(m)
	r.messages.noteEach([]string{m.Number}, r.By, "called")
}

// Replies returns the beginning of the program's answer.
func (a *Attempt) Replies() []byte { return slices.Clone(a.call.Replies) }

// Rewind is described at ledger.Call.
func (a *Attempt) Rewind() bool {
	if a.to.By.answered || a.message.trial.Struck() {
		return false
	}
	a.to.callers.Rewind(a.call)
	return true
}

// Succeed ends an attempt whose caller has the answer.
func (a *Attempt) Succeed() {
	r, m := a.to, a.message
	a.end()
	if !m.Call.Answered {
		r.Advanced = r.Moved
	}
	m.traffic.SettledPart(a.part)
	if !a.early {
		m.Call.Answered, m.Optional = true, false
	}
	m.Settled, r.By.answered = r.Moved, true
	r.mode.answered(r, m)
	r.By.handler.Last = history.TheAnswer
	r.messages.noteEach([]string{m.Number}, r.By, "answered")
}

// Fail ends an attempt that has failed.
func (a *Attempt) Fail(why string) {
	r, m := a.to, a.message
	m.trial.note(history.Moment{Status: "request_failed", Message: m.ID}, "reason", why)
	a.end()
	if a.early { // it is repeated after its neighbour
		m.Rest = slices.Sorted(slices.Values(append(m.Rest, a.part)))
		return
	}
	repeated := r.config.Source.Retries && m.Trial > 0 // the baseline run judges the set-up, so it repeats nothing
	m.Call.Failure = why
	m.Optional = !m.Call.Answered && !repeated
	m.due = r.Moved.Add(timing.RetryPause(m.Call.Attempts))
}

func (a *Attempt) end() {
	r, m := a.to, a.message
	r.callers.End(a.call)
	m.calls = slices.DeleteFunc(m.calls, func(other *Attempt) bool { return other == a })
	r.By.handler.PutAway([]string{m.Number})
	r.Moved = r.now()
}

// Calls returns how many attempts of a request are open, and how many of them have arrived.
func (m *Message) Calls() (open, arrived int) {
	for _, c := range m.calls {
		if c.arrived {
			arrived++
		}
	}
	return len(m.calls), arrived
}

// Due reports whether the pause before the next attempt is over.
func (m *Message) Due(now time.Time) bool { return !now.Before(m.due) }

// needsRepeat reports whether the caller has yet to repeat a request that has no open attempt.
func (m *Message) needsRepeat() bool {
	failed := m.Call.Attempts > 0 && !m.Call.Answered
	return failed && !m.Optional
}

// Listening notes that the instance accepts connections.
func (r Recorder) Listening(asked, port uint16) {
	if r.By.ports == nil {
		r.By.ports = map[uint16]uint16{}
	}
	r.By.ports[asked] = port
	r.mode.listening(r, asked)
}

// Port returns the port that the instance has got for a port that it has asked for. ours is set if any instance has asked.
func (r Recorder) Port(asked uint16) (port uint16, listens, ours bool) {
	port, listens = r.By.ports[asked]
	return port, listens, slices.ContainsFunc(r.Instances, func(i *Instance) bool { return i.ports[asked] != 0 })
}

// Callers returns mqlab's own calls to the program.
func (r Recorder) Callers() *Callers { return &r.callers }

// Looking tells the ledger that a look begins or ends.
func (r *Records) Looking(on bool) { r.callers.Looking = on }
