package ledger

import (
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// desk follows which messages an instance works on. Many writes, such as a COMMIT, name no message.
type desk struct {
	hand      []*Message      // delivered to the instance and not settled by it
	delivered time.Time       // when the latest message came
	focus     []*Message      // mentioned last
	pending   []*Message      // in the open transaction
	last      string          // the latest change or ack
	resting   bool            // a worker has had no job since it came to rest
	atWork    map[string]bool // the connections to a job queue whose transactions have mentioned a job
	seen      map[string]bool // a worker's changes since its start or its latest delivery
}

// trace is the state behind a message's history.Work.
type trace struct {
	stored  bool // a change has taken effect
	aborted bool // see Aborted
	changer *Instance
	acker   *Instance
	fetcher *Instance // of a job
	keys    []string  // the idempotency keys
	effects map[Effect]bool
	// requests holds the requests to a job queue since the latest delivery, and whether each is a chore.
	requests map[string]bool
	touched  time.Time // when a worker last got or mentioned the job
}

// Effect is a kind of write.
type Effect struct{ Name, Target string }

// Effects returns the writes that a message has got.
func (m *Message) Effects() map[Effect]bool { return m.trace.effects }

// Survived reports whether the instance that has acknowledged the message still runs.
func (m *Message) Survived() bool { return m.trace.acker != nil && !m.trace.acker.Ended() }

// Aborted reports whether an attempt at the message has failed after its first write.
func (m *Message) Aborted() bool { return m.trace.aborted }

// attemptFailed notes that the program has given the message back, or has got it again without acknowledging it.
func (m *Message) attemptFailed() { m.trace.aborted = m.trace.changer != nil }

func (d *desk) take(m *Message, now time.Time) {
	d.hand, d.delivered, d.resting = append(d.hand, m), now, false
}

// putAway notes an ack or a refusal.
func (d *desk) putAway(numbers []string) {
	settled := func(m *Message) bool { return slices.Contains(numbers, m.Number) }
	d.hand, d.focus = slices.DeleteFunc(d.hand, settled), slices.DeleteFunc(d.focus, settled)
}

// subjects returns the messages of the trial that a moment works on.
func (t *Trial) subjects(m moment.Moment, by *Instance) (found []*Message) {
	foreign := func(o *Message) bool { return o.trial != t }
	for _, n := range m.Numbers {
		// A page of a database also holds the messages that were stored earlier.
		if o := t.all[n]; !foreign(o) && (!m.Provisional || !o.trace.stored) {
			found = append(found, o)
		}
	}
	if found == nil {
		found = slices.DeleteFunc(slices.Clone(by.desk.focus), foreign)
	}
	oldest := slices.IndexFunc(by.desk.hand, func(o *Message) bool { return !foreign(o) })
	if len(found) == 0 && oldest >= 0 {
		return []*Message{by.desk.hand[oldest]}
	}
	return found
}

// changed notes what a write means for its messages.
func (t *Trial) changed(m moment.Moment, by *Instance) {
	d := &by.desk
	subjects := t.subjects(m, by)
	if m.Numbers != nil {
		d.focus = slices.Clone(subjects)
	}
	if !m.Changes() || strings.Contains(m.Target, "/hsperfdata_") { // a JVM removes its counters when it ends
		return
	}
	if by.Subscriptions == 0 && len(by.Startup) < timing.LongestLine {
		by.Startup = append(by.Startup, m)
	}
	t.noteEffects(m)
	t.Overlapped, t.changer = t.Overlapped || overlaps(t.changer, by), by
	for _, o := range subjects {
		o.Work.Raced, o.trace.changer = o.Work.Raced || overlaps(o.trace.changer, by), by
		if o.trace.acker == nil && !m.Provisional {
			o.Work.Writes++
		}
		if !slices.Contains(d.pending, o) {
			d.pending = append(d.pending, o)
		}
	}
	if m.Provisional {
		return
	}
	d.done(m, !t.Struck())
	if !m.InTransaction {
		for _, o := range d.pending {
			o.trace.stored = true
		}
		d.pending = nil
	}
}

func overlaps(earlier, by *Instance) bool { return earlier != nil && earlier != by && !earlier.Ended() }

// done notes a change as the latest lasting change of the pending messages.
func (d *desk) done(m moment.Moment, beforeTheStrike bool) {
	if m.Rest || m.Undoable {
		return
	}
	if d.last = m.Label(); beforeTheStrike {
		began(d.pending, m)
	}
}

func began(messages []*Message, m moment.Moment) {
	for _, o := range messages {
		if o.Work.Began, o.Work.Server = strings.ReplaceAll(m.Label(), o.Number, "#"), ""; m.Verb == moment.Send {
			o.Work.Server = m.Target
		}
		if o.Work.As = history.AsWrite; m.Commits() {
			o.Work.As = history.AsCommit
		} else if m.SQL || m.Encrypted > 0 {
			o.Work.As = history.AsStatement
		}
	}
}

// erred marks the messages that an error at a moment concerns.
func (t *Trial) erred(m moment.Moment, by *Instance) {
	for _, o := range slices.Concat(t.subjects(m, by), by.desk.pending) {
		o.Work.Erred, o.Work.Late = o.trace.acker == nil, o.trace.acker != nil
	}
	for _, o := range by.desk.hand {
		o.Work.Erred = o.Work.Erred || o.trial == t && !o.trace.stored
	}
	by.desk.pending = nil
}

// EffectOf returns the kind of a write. All writes to a SQLite database are of a single kind, and
// so are all encrypted requests to a server.
func EffectOf(m moment.Moment) Effect {
	if m.Operation == operation.Mail {
		return Effect{m.Operation, m.Target}
	}
	if m.Title = ""; m.Provisional {
		m.Verb, m.Target = "write", m.Database()
	}
	if m.Encrypted > 0 || m.Verb == moment.Send && m.Text == "" {
		return Effect{m.Label(), m.Target}
	}
	return Effect{moment.General(m.Label()), m.Target}
}

// noteEffects adds a write to the messages that it mentions. An HTTP request counts when it is complete.
func (t *Trial) noteEffects(m moment.Moment) {
	numbers := m.Numbers
	if m.HTTP() || m.Rest {
		if m.Completes.Line == "" {
			return
		}
		m.Text, m.Rest, numbers = m.Completes.Line, false, m.About
		for _, n := range numbers {
			t.all[n].posted(m.Target, m.Completes)
		}
	}
	for _, n := range numbers {
		if w := &t.all[n].Work; m.Operation == operation.Mail && len(w.Posts) < timing.MostWork {
			w.Posts = append(w.Posts, history.Post{Server: m.Target, Line: m.Operation, Mail: true})
		}
	}
	for _, o := range t.Messages {
		if m.Encrypted > 0 && o.Deliveries+o.Call.Attempts > 0 { // the request may be about any message
			numbers = append(slices.Clip(numbers), o.Number)
		}
	}
	effect := EffectOf(m) // costly, and a page of a database mentions hundreds of messages
	for _, n := range numbers {
		trace := &t.all[n].trace
		if trace.effects == nil {
			trace.effects = map[Effect]bool{}
		}
		if len(trace.effects) < timing.MostWork {
			trace.effects[effect] = true
		}
	}
}

func (m *Message) posted(server string, req moment.Request) {
	if !strings.HasPrefix(req.Line, "POST ") || len(m.Work.Posts) >= timing.MostWork {
		return
	}
	if req.Key != "" && !slices.Contains(m.trace.keys, req.Key) {
		m.trace.keys = append(m.trace.keys, req.Key)
	}
	key := slices.Index(m.trace.keys, req.Key) + 1
	m.Work.Posts = append(m.Work.Posts, history.Post{Server: server, Line: moment.General(req.Line), Key: key})
}
