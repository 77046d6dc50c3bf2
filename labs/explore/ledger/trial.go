package ledger

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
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
	Complaint  string                  // the broker's latest objection
	Output     map[string]*launch.Tail // by step
	Reaction   launch.Tail             // the output since the strike, without that of orderly stops

	clock     timing.Clock
	all       messages // of all trials
	strike    strike
	overlap   overlap
	trouble   trouble
	truncated *Message
	changer   *Instance // has changed data last
}

// Add adds a trial without making it the current trial.
func (r *Records) Add(f labs.Injection) *Trial {
	f.Name = cmp.Or(f.Name, f.Halt.String())
	t := &Trial{Index: len(r.Trials), Output: map[string]*launch.Tail{}, clock: r.config.Clock, all: r.messages}
	t.strike = strike{ledger: r.ledger, trial: t}
	t.Fault, t.Unmarked, t.Span.Began = f, history.Events{}, r.config.Clock.Now()
	if t.Timeline.Requests = r.config.Source.Requests; f.Halt != (labs.Strike{}) {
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
		if m.open() && len(m.work) == 0 {
			n++
		}
	}
	return n
}

// SilentServer returns the server of a failed request if the program has sent nothing there since.
func (t *Trial) SilentServer() string {
	if !t.Struck() || t.FaultKind().Error == "" {
		return ""
	}
	failed := t.Line[len(t.Line)-1]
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
