package records

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/requests"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Describe decodes a change, and finds the messages that it mentions.
func (r Recorder) Describe(m moment.Moment, data []byte) (moment.Moment, []operation.Operation) {
	m, ops := r.By.decoder.Describe(m, data)
	r.followTransaction(m)
	return m, ops
}

// Announce notes a change that the program is about to make, and returns it as the line has it.
// routine is set for a poll or a reply to mqlab, which stays out of the line.
func (r Recorder) Announce(m moment.Moment, data []byte, ops []operation.Operation) (_ moment.Moment, routine bool) {
	if m.Verb == moment.Push {
		return m, r.callers.Replies(m, data, r.By.ID)
	}
	r.noteThreads(m)
	m, poll := r.mode.change(r, m, data)
	r.Queue.Requests++
	if !r.toTemporaryServer(m) {
		Note(&r.Clocks, Change{Moment: m, Data: data, Ops: ops, Skewed: r.By.Skewed, Subscribed: !r.By.starting()})
	}
	return m, poll && r.Current.strike.passed == "" // an ack may look like a poll
}

func (r *Records) toTemporaryServer(m moment.Moment) bool {
	if r.config.Temporary == nil {
		return false
	}
	return m.Verb == moment.Send && r.config.Temporary(m.Target)
}

func (r Recorder) noteThreads(m moment.Moment) {
	if r.Threads || !r.inBaseline() {
		return
	}
	if len(r.Current.Line) > 0 && m.Changes() {
		_, alone := r.By.Process.Idle()
		r.Threads = !alone
	}
}

// Changed notes a change that no fault has prevented.
func (r Recorder) Changed(m moment.Moment) {
	t, by := r.Current, r.By
	if r.Contact.Subscribed || m.Numbers != nil { // a runtime makes hundreds of writes when it starts
		r.worked(m, Changed)
	}
	subjects := t.subjects(m, by)
	if m.Numbers != nil {
		by.handler.Focus(subjects)
	}
	if !work.Counts(m) {
		return
	}
	if by.starting() && len(by.Startup) < timing.LongestLine {
		by.Startup = append(by.Startup, m)
	}
	work.NoteEffects(m, t.all.items, t.items)
	if by.handler.Overlaps(t.changer) {
		t.Overlapped = true
	}
	t.changer = &by.handler
	by.handler.Changed(m, subjects, !t.Struck())
}

// subjects returns the messages of the trial that a moment works on.
func (t *Trial) subjects(m moment.Moment, by *Instance) []*work.Item {
	return by.handler.Subjects(m, t.all.items(m.Numbers), t.Index)
}

// worked notes a change or a publish. A moment that repeats itself, such as a polling query,
// does not keep the program from being at rest.
func (r Recorder) worked(m moment.Moment, status history.Word) {
	name, about := m.Name(), ""
	for _, n := range m.Numbers {
		msg := r.messages[n]
		if msg.work.Mention(name) {
			r.Moved = r.now()
		}
		if about == "" || msg.trial == r.Current {
			about = msg.ID
		}
	}
	if m.Provisional {
		return
	}
	rewrite := !r.Contact.Subscribed && m.Numbers != nil
	if rewrite && len(r.By.Rewrites) < timing.MostRewrites {
		r.By.Rewrites = append(r.By.Rewrites, m)
	}
	if len(r.Current.Line) > 0 {
		r.Current.note(history.Moment{Instance: r.By.ID, Status: status, Message: about}, "moment", m.Titled())
	}
}

// Answered adds what a server's answer shows to its request in the line.
func (r Recorder) Answered(m moment.Moment, data []byte) requests.Answer {
	a := r.By.decoder.Answer(m, data)
	a.AddTo(r.By.ID, r.Current.Recovery, r.Current.Line)
	r.followAnswer(m, a)
	r.noteOwnJob(m, a)
	return a
}

// Blocked reports whether an instance has waited some time for a server's answer, as it would for a lock.
func (r *Records) Blocked(i *Instance, atLeast time.Duration) bool {
	return i.decoder.Blocked(r.Queue.Server, atLeast)
}

// Connecting reports whether an instance waits for the first answer on a new connection.
func (r *Records) Connecting(i *Instance) bool { return i.decoder.Connecting(r.Queue.Server) }

// Handshaking reports whether a running instance has begun a session with a server, and waits for the answer.
func (r *Records) Handshaking() bool {
	return slices.ContainsFunc(r.Instances, func(i *Instance) bool { return !i.Ended() && !i.frozen && i.decoder.Handshaking() })
}

// Unanswered returns the requests since some time for whose answers a running instance may still be waiting.
func (r *Records) Unanswered(since time.Time) (waiting moment.Line) {
	for _, i := range r.Instances {
		if !i.Ended() {
			waiting = append(waiting, i.decoder.Unanswered(r.Queue.Server, since)...)
		}
	}
	return waiting
}

// Touched counts each message once that the program has mentioned in its work, or has acknowledged
// after a write.
func (r *Records) Touched() history.Counts {
	counts := history.Counts{}
	for number, m := range r.messages {
		if m.work.Mentioned() || m.Work.StoredFirst {
			counts[number] = 1
		}
	}
	return counts
}

// Reading notes that the program reads a file. It needs no lock.
func (r Recorder) Reading(path string) { r.reading(path) }

// reads gives Records the method Matters.
type reads = requests.Reads
