package records

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Work is what the probes show of the program's progress.
type Work struct {
	Profile *history.Profile
	Shown   history.Counts // for each message, the lowest count of all probes
	Begun   history.Counts // for each message, the highest count of all probes
	Blind   bool           // the probes cannot be read while the program runs
}

// Finished reports whether a message has its rows and its events, or needs none yet. It needs the lock.
func (w Work) Finished(m *Message) bool {
	if m.Midway() || m.Halfway { // its life cycle is incomplete
		return true
	}
	if m.Malformed || w.Void(m) {
		return true
	}
	due := len(m.trial.Messages)
	if w.Profile.Source.Requests && len(w.Profile.Unmarked) > 0 {
		due = len(slices.DeleteFunc(slices.Clone(m.trial.Messages), w.Void))
	}
	return w.Shown[m.Number] > 0 && w.Profile.Published(&m.Message, &m.trial.Trial, due)
}

// Void reports whether a message has failed for its sender, and has left no trace. It needs the lock.
func (w Work) Void(m *Message) bool {
	reachedProgram := m.Sequence != nil || m.Deliveries > 0
	if !m.Optional || reachedProgram {
		return false
	}
	return w.Begun[m.Number] == 0 && !w.Profile.Events.Any(&m.Message)
}

// detoured reports whether the program has published something about a message that is no usual event.
func (w Work) detoured(m *Message) bool { return len(w.Profile.Events.Detours(&m.Message)) > 0 }

// lacksOnlyCommit reports whether the work on all copies of a message is done, as far as the probes can tell.
func (w Work) lacksOnlyCommit(m *Message) bool {
	if m.traffic.Coming > 0 {
		return false
	}
	if w.Blind && m.work.Mentioned() {
		return true
	}
	return w.Finished(m)
}

// Done reports whether all messages of some trials are finished. It needs the lock.
func (w Work) Done(trials []*Trial) bool {
	return !slices.ContainsFunc(MessagesOf(trials), func(m *Message) bool { return !w.Finished(m) })
}

// State is a snapshot of the program's progress.
type State struct {
	Struck      bool // the armed fault has struck
	Aiming      bool // it has yet to come to its place
	Subscribed  bool
	Serving     bool       // the latest instance can be given a request
	Holding     bool       // a fault delays the program, or is about to strike by the clock
	InHand      bool       // the program has unfinished messages
	Away        bool       // a message may be on its way that the proxy has not seen
	Owed        []*Message // in the source or in the program's hands
	Calling     []*Message // the requests that wait for an answer
	Failed      []*Message // the requests that the caller has yet to repeat
	Uncommitted int        // finished messages whose commit is still to come; they are not in Owed
	AwaitsAck   bool       // one of these belongs to the armed fault
	Moved       time.Time
	Advanced    time.Time
	Fetched     time.Time // see Queue
	Settled     int       // the messages that have left the source
	Refused     error
}

// State returns the progress of the program.
func (r *Records) State(w Work) State {
	maps.DeleteFunc(r.inHand, func(_ *wire.Delivery, conn context.Context) bool { return conn.Err() != nil })
	s, source := &r.Current.strike, w.Profile.Source
	st := State{
		Struck:     r.Current.JustStruck(),
		Aiming:     s.reached != nil && !r.Current.Struck(),
		Subscribed: r.Contact.Subscribed,
		Serving:    r.Latest().Serves(),
		Holding:    s.delays() || r.Current.overlap.lockstep.Holding(),
		InHand:     r.mode.inHand(r),
		Away:       source.Retains,
		Moved:      r.Moved,
		Advanced:   r.Advanced,
		Fetched:    r.Queue.Fetched,
		Refused:    cmp.Or(r.Contact.Refused, r.Latest().Process.Refused()),
	}
	for _, m := range r.messages {
		if !st.Away {
			st.Away = m.Ending == history.Rejected || w.detoured(m)
		}
		if !m.Settled.IsZero() {
			st.Settled++
		}
		if m.Owed > 0 {
			r.addOwed(&st, w, m)
		} else if m.awaitsRetry(w) {
			st.Owed, st.InHand = append(st.Owed, m), true
		}
		if len(m.calls) > 0 {
			st.Calling = append(st.Calling, m)
		} else if m.needsRepeat() {
			st.Failed = append(st.Failed, m)
		}
	}
	return st
}

// awaitsRetry reports whether a running instance has read a copy of a message that it could not finish before.
func (m *Message) awaitsRetry(w Work) bool {
	if m.browser == nil || m.browser.Ended() {
		return false
	}
	if w.Blind || w.Finished(m) {
		return false
	}
	return w.detoured(m)
}

// addOwed adds an unacknowledged message to a state. Where acks are commits, a finished message
// may stay uncommitted: until a timer fires, until the next message comes, or for ever. The
// probe then decides whether the program is still at work.
func (r *Records) addOwed(st *State, w Work, m *Message) {
	running := func(i *Instance) bool { return i == r.Latest() || !i.Ended() }
	held := w.Profile.Source.Commits && m.heldBy(running)
	switch {
	case !held:
		st.Owed = append(st.Owed, m)
	case w.lacksOnlyCommit(m):
		st.Uncommitted++
		if m.trial == r.Current {
			st.AwaitsAck = r.Current.strike.armed
		}
	default:
		st.Owed, st.InHand = append(st.Owed, m), true
	}
}
