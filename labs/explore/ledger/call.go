package ledger

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// Call is an attempt of a request. Its arrival and its answer are moments, like a delivery and an ack.
type Call struct {
	watcher Watcher
	message *Message
	part    int  // of the life cycle
	early   bool // the request has overtaken an earlier part, so the program may refuse it

	// The remaining fields change under the ledger's lock.
	arrived bool
	replies []byte // the program's data for this call, if no other call was open
}

// Calling adds an attempt that is about to begin.
func (l *Ledger) Calling(m *Message, to *Instance) *Call { return l.CallingPart(m, m.Parcel.Part, to) }

// CallingPart is Calling for any part of a life cycle.
func (l *Ledger) CallingPart(m *Message, part int, to *Instance) *Call {
	c := &Call{watcher: l.Watcher(to), message: m, part: part}
	l.With(func(r *Records) {
		if c.early = m.early(part) || m.Owed > 0 && m.trial.FaultKind() == fault.Collide; !c.early {
			m.Call.Attempts++
		}
		r.callers.open, m.calls = append(r.callers.open, c), append(m.calls, c)
		r.Moved = l.Clock.Now()
		m.trial.note(history.Moment{Status: "requested", Message: m.ID}, "attempt", strconv.Itoa(m.Call.Attempts))
	})
	return c
}

// Port returns the port that the call's instance has got for a port that the program asks for.
// settled is false while the instance may still begin to listen. ours is set if any instance has
// listened on the port.
func (c *Call) Port(asked uint16) (port uint16, settled, ours bool) {
	to := c.watcher.instance
	c.watcher.ledger.With(func(r *Records) {
		port, settled = to.ports[asked]
		ours = slices.ContainsFunc(r.Instances, func(i *Instance) bool { return i.ports[asked] != 0 })
	})
	if !settled {
		return asked, to.Ended(), ours
	}
	return port, true, true
}

// Arrive is called before the caller sends data. The requests of a batch wait for each other.
func (c *Call) Arrive(ctx context.Context) {
	w, m, first := c.watcher, c.message, false
	w.ledger.With(func(*Records) { first, c.arrived = !c.arrived, true })
	if !first {
		return
	}
	timing.Until(ctx, w.ledger.Clock, timing.GatherTimeout, func() bool {
		return Read(w.ledger, func(*Records) bool { return m.trial.gathered() })
	})
	w.pass(ctx, c.moment(moment.Call), func(r *Records, by *Instance) error { //nolint:errcheck // the request then fails
		by.Used, r.Moved = true, w.ledger.Clock.Now()
		by.desk.take(m, r.Moved)
		r.mode.called(m)
		r.messages.noteEach([]string{m.Number}, by, "called")
		return nil
	})
}

// gathered reports whether the requests that begin a fault are all ready to go out.
func (t *Trial) gathered() bool {
	ready := 0
	for _, m := range t.Messages[t.Fed:] {
		if m.Call.Attempts+len(m.calls) > 0 && (len(m.calls) == 0 || m.calls[0].arrived) {
			ready++
		}
	}
	return ready >= t.strike.together || !t.strike.armed
}

func (c *Call) moment(verb string) moment.Moment {
	return moment.Moment{Verb: verb, Numbers: []string{c.message.Number}}
}

// Replies returns the beginning of the program's data for the call, as far as that is known.
func (c *Call) Replies() []byte {
	return Read(c.watcher.ledger, func(*Records) []byte { return slices.Clone(c.replies) })
}

// Rewind forgets the replies to a call, so that the request can be made again. The result is false if
// the instance has ever answered a request, or if a fault may be the cause of the failure.
func (c *Call) Rewind() bool {
	return Read(c.watcher.ledger, func(r *Records) bool {
		if c.watcher.instance.answered || c.message.trial.Struck() {
			return false
		}
		c.replies, r.callers.answering = nil, max(0, r.callers.answering-1)
		return true
	})
}

// Succeed ends a call that has got its answer. A kill before this moment takes the answer with it.
// An earlier kill does not, because the caller has the answer.
func (c *Call) Succeed(ctx context.Context) {
	answered := func(r *Records, by *Instance) error {
		c.answered(r, by)
		return nil
	}
	switch hit, err := c.watcher.attempt(ctx, c.moment(moment.Answer), answered); {
	case err != nil && hit:
		c.Fail("the answer was lost in the fault")
	case err != nil:
		c.watcher.ledger.With(func(r *Records) { c.answered(r, c.watcher.instance) })
	}
}

func (c *Call) answered(r *Records, by *Instance) {
	m, numbers := c.message, []string{c.message.Number}
	if c.end(r); !m.Call.Answered {
		r.Advanced = r.Moved
	}
	if m.settledPart(c.part); !c.early {
		m.Call.Answered, m.Optional = true, false
	}
	m.Settled, by.answered = r.Moved, true
	r.mode.answered(r, m, by)
	by.desk.last = history.TheAnswer
	r.messages.noteEach(numbers, by, "answered")
}

// Fail ends a call that has failed.
func (c *Call) Fail(why string) {
	c.watcher.ledger.With(func(r *Records) {
		m := c.message
		m.trial.note(history.Moment{Status: "request_failed", Message: m.ID}, "reason", why)
		if c.end(r); c.early { // it is repeated after its neighbour
			m.Rest = slices.Sorted(slices.Values(append(m.Rest, c.part)))
			return
		}
		// The baseline run judges the set-up, so its requests are not repeated.
		m.Call.Failure, m.Optional = why, !m.Call.Answered && (!r.config.Source.Retries || m.Trial == 0)
		m.due = r.Moved.Add(timing.RetryPause(m.Call.Attempts))
	})
}

func (c *Call) end(r *Records) {
	is := func(o *Call) bool { return o == c }
	r.callers.open, c.message.calls = slices.DeleteFunc(r.callers.open, is), slices.DeleteFunc(c.message.calls, is)
	r.callers.answering = max(0, r.callers.answering-1)
	c.watcher.instance.desk.putAway([]string{c.message.Number})
	r.Moved = r.config.Clock.Now()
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

// wanted reports whether the caller has yet to repeat a request.
func (m *Message) wanted() bool {
	return m.Call.Attempts > 0 && len(m.calls) == 0 && !m.Call.Answered && !m.Optional
}

// open reports whether the source or the caller still waits for the program's word on a message.
func (m *Message) open() bool { return m.Owed > 0 || len(m.calls) > 0 }

// Listening notes that the instance accepts connections; see launch.Options.
func (w Watcher) Listening(asked, port uint16) {
	w.ledger.With(func(r *Records) {
		by := w.by(r)
		if by.ports == nil {
			by.ports = map[uint16]uint16{}
		}
		by.ports[asked] = port
		r.mode.listening(r, by, asked)
	})
}
