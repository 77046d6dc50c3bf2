package records

import (
	"cmp"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Trial is a trial in progress. Only the driving goroutine changes Fault, Stall, Span and
// Messages, so that goroutine may read them without the lock.
type Trial struct {
	history.Trial
	Index      int
	Messages   []*Message
	Fed        int                     // the index of the first message of the latest attempt
	Line       moment.Line             // from the first delivery to the strike
	Recovery   moment.Line             // after the strike
	Unfinished bool                    // a message was not done when the trial ended
	Complaint  string                  // the broker's latest objection, unless the baseline run has had it too
	Output     map[string]*launch.Tail // by step
	Reaction   launch.Tail             // the output since the strike, without that of starts and orderly stops

	clock      timing.Clock
	all        messages // of all trials
	strike     strike
	overlap    overlap
	trouble    trouble
	truncated  *Message
	changer    *work.Handler // has changed data last
	objections []string      // all of the broker's, in general terms
}

// Add adds a trial without making it the current trial.
func (r *Records) Add(f scenario.Injection) *Trial {
	f.Name = cmp.Or(f.Name, f.Halt.String())
	t := &Trial{Index: len(r.Trials), Output: map[string]*launch.Tail{}, clock: r.config.Clock, all: r.messages}
	t.strike = strike{records: r, trial: t}
	t.Fault, t.Unmarked, t.Span.Began = f, history.Events{}, r.now()
	t.Timeline.Requests = r.config.Source.Requests
	if f.Halt != (scenario.Strike{}) {
		t.Kind = f.Halt.Kind().ID
	}
	r.Trials = append(r.Trials, t)
	return t
}

// JustStruck reports whether the fault has struck, and its recovery has yet to begin.
func (t *Trial) JustStruck() bool { return t.Struck() && t.strike.armed }

// Untouched counts the messages that are neither acknowledged nor mentioned by any work.
func (t *Trial) Untouched() (n int) {
	for _, m := range t.Messages {
		if m.open() && !m.work.Mentioned() {
			n++
		}
	}
	return n
}

// SilentServer returns the server of a failed request if the program has sent nothing there since.
func (t *Trial) SilentServer() string {
	if isReplaced := t.Timeline.Restart > 0; isReplaced || !t.Struck() || t.FaultKind().Error == "" { // a new instance has new connections
		return ""
	}
	failed := t.lastMoment()
	again := slices.ContainsFunc(t.Recovery, func(m moment.Moment) bool { return m.Target == failed.Target })
	if failed.Verb != moment.Send || again {
		return ""
	}
	return failed.Target
}

// MessagesOf returns the messages of some trials.
func MessagesOf(trials []*Trial) (all []*Message) {
	for _, t := range trials {
		all = append(all, t.Messages...)
	}
	return all
}

// owns reports whether a moment is known to work on a message of the latest attempt.
func (t *Trial) owns(m moment.Moment) bool {
	return slices.ContainsFunc(t.fed(), func(o *Message) bool {
		return slices.Contains(m.About, o.Number)
	})
}

// HasOpenWork reports whether the trial's fault is under way, or a message is owed, undone or among the dead letters.
func (t *Trial) HasOpenWork() bool {
	underWay := t.Index > 0 && len(t.Messages) > 0 && t.Span.Ended.IsZero()
	isLeft := func(m *Message) bool { return m.open() || m.Ending.Discarded() }
	return underWay || t.Unfinished || slices.ContainsFunc(t.Messages, isLeft)
}

// fed returns the messages of the latest attempt.
func (t *Trial) fed() []*Message { return t.Messages[t.Fed:] }

// lastMoment returns the end of the line, which is the place of a fault that has struck.
func (t *Trial) lastMoment() moment.Moment { return t.Line[len(t.Line)-1] }

func (t *Trial) items() (items []*work.Item) {
	for _, m := range t.Messages {
		items = append(items, &m.work)
	}
	return items
}

// late reports whether a moment is work that no redelivery would make up for: the first work
// that mentions an acknowledged message, or any work when all messages are acknowledged.
func (t *Trial) late(m moment.Moment) bool {
	if !m.Works() {
		return false
	}
	allSettled := true
	for _, o := range t.fed() {
		if o.open() {
			allSettled = false
		} else if !o.work.Mentioned() && slices.Contains(m.Numbers, o.Number) {
			return true
		}
	}
	return allSettled
}

// join adds a moment to a trial, and reports whether the moment has become a part of the line.
func (t *Trial) join(m moment.Moment) bool {
	if t.Struck() {
		t.Recovery = append(t.Recovery[:min(len(t.Recovery), timing.LongestLine)], m)
		return false
	}
	if !t.concerns(m) || !t.hasBegunAt(m) {
		return false
	}
	t.Line = append(t.Line[:min(len(t.Line), timing.LongestLine)], m)
	return true
}

// concerns reports whether a moment may belong to the trial's messages. Any work may.
func (t *Trial) concerns(m moment.Moment) bool {
	if t.strike.lags && m.Verb == moment.Ack {
		return true
	}
	return m.Works() || slices.ContainsFunc(m.Numbers, func(n string) bool { return t.all[n].trial == t })
}

// hasBegunAt reports whether the line has begun. It begins with an arrival, unless the fault is to strike earlier.
func (t *Trial) hasBegunAt(m moment.Moment) bool {
	if m.Part < t.Fault.Part-1 {
		return false
	}
	if len(t.Line) > 0 || m.Arrives() {
		return true
	}
	return t.Fault.Halt.Starting || t.Fault.Halt.Fetching
}

// Note adds an instance's action to the timeline of the current trial. details are keys and
// values in turn.
func (r *Records) Note(by *Instance, status history.Word, details ...string) {
	r.Current.note(history.Moment{Instance: by.ID, Status: status}, details...)
}

// Complained notes an objection of the broker. One that also comes without a fault explains no failure after a fault.
func (r *Records) Complained(why string) {
	t, baseline := r.Current, r.Trials[0]
	usual := slices.Contains(baseline.objections, moment.General(why))
	if t == baseline && !usual {
		t.objections = append(t.objections, moment.General(why))
	}
	if t == baseline && (&history.Stall{Complaint: why}).StaleTag() {
		r.Contact.Remark = cmp.Or(r.Contact.Remark, "even without a fault, the program acknowledges a message twice or on another channel, "+
			"so the broker closes its channel and delivers the other messages again: "+why)
	}
	if t == baseline || !usual {
		t.Complaint = why
	}
}

// Skipped notes that the clock is about to skip. In the timeline, skips without news between them become one.
func (r *Records) Skipped(d time.Duration) {
	r.Clocks.Skewed = true
	for _, i := range r.Instances {
		i.Skewed = true
	}
	d += TakeSkip(&r.Current.Timeline)
	r.Note(r.Latest(), Skipped, "after", d.String())
}

func (t *Trial) note(m history.Moment, details ...string) {
	m.Time = t.clock.Now()
	addToTimeline(&t.Timeline, m, details...)
}
