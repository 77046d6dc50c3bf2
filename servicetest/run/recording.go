package run

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/instance"
)

// Recording is all that a run has shown. It is a plain value, and nothing in it has been compared or masked.
type Recording struct {
	Script  Script
	History *history.History // nil if the run has not even begun
	Output  []map[string]*launch.Tail
	Sent    []Sent
	Skipped time.Duration

	Looks     []Look             // one for each episode, until the program is stuck or a fault is not tried
	Early     *EarlyLook         `json:",omitempty"` // after the recovery from the last fault; nil if no follow-up message has come then
	Interim   *InterimLook       `json:",omitempty"` // amid the recovery from an error, before the message that was sent meanwhile
	Path      []*compare.Changes // see Script.Watched
	Steps     []compare.Step     `json:",omitempty"` // of the watched messages
	Variation compare.Variation

	// The judge reads none of the following.
	Clues     instance.Clues `json:"-"`          // may show the user's data
	Unstarted bool           `json:",omitempty"` // the first start has failed, before any message or fault
	Retried   bool           `json:",omitempty"` // the program has kept trying throughout an outage
	Class     string         `json:",omitempty"` // of a crash of the search
	Searched  Searched       `json:"-"`          // what further faults are planned from
}

// Look is what the stores hold at the end of an episode.
type Look struct {
	compare.Changes
	Gaps   []history.Gap // the places that could not be listed
	Queues []string      // name the records of a job queue
	// Pending names the one of them that holds as many unacknowledged jobs as the run has had messages, or is empty.
	Pending string `json:",omitempty"`

	Uncommitted map[string]history.Uncommitted `json:",omitempty"` // see ledger.Records
	RolledBack  []string                       `json:",omitempty"` // likewise
}

// EarlyLook is what the stores hold after a fault, before the follow-up message. The program may still have late work.
type EarlyLook struct {
	Look
	BreaksInvariant bool
}

// Sent is a message of a run.
type Sent struct {
	Message
	Episode   int
	Body      string    // as the program has got it
	Truncated string    // the body that mqlab has cut short, or ""
	Worked    time.Time // when the program last changed something for it
	Struck    bool      // the fault has met this message alone
	// Stages is set if a failed request has ended a life cycle. That request may have taken effect or not, so one of
	// these numbers of its messages is done.
	Stages []int
}

// End returns the look after the last episode, or nil if the run has not got that far.
func (r Recording) End() *Look {
	if len(r.Looks) == 0 || len(r.Looks) < len(r.Script.Episodes) {
		return nil
	}
	return &r.Looks[len(r.Looks)-1]
}

// Changes returns the changes of End, which must not be nil.
func (r Recording) Changes() *compare.Changes { return &r.End().Changes }

// EndingAt returns the recording as if the run had ended with Early or Interim.
func (r Recording) EndingAt(look Look) Recording {
	sent := len(look.Numbers)
	r.History, r.Sent = new(*r.History), r.Sent[:sent]
	r.History.Messages = r.History.Messages[:sent]
	r.Looks = append(slices.Clone(r.Looks[:len(r.Script.Episodes)-1]), look)
	return r
}

// WithoutLooks frees the content of the stores.
func (r Recording) WithoutLooks() Recording {
	r.Looks, r.Early, r.Interim = nil, nil, nil
	return r
}

// WithoutFaults returns the script of the run's reference: the same messages, each in its partition and at its time.
func (r Recording) WithoutFaults() Script {
	s := Script{Episodes: make([]Episode, len(r.Script.Episodes)), Pace: r.Script.Pace}
	for _, m := range r.Sent {
		e := &s.Episodes[m.Episode]
		e.Messages = append(e.Messages, m.Message)
	}
	return s
}

// sent describes all messages of the run.
func (r *running) sent() (all []Sent) {
	r.Ledger.With(func(records *ledger.Records) {
		for _, t := range records.Trials {
			single := t.Struck() && t.Fault.Messages <= 1 && !t.FaultKind().Doubles
			for i, m := range t.Messages {
				last := r.watch.lastChange(m.Number)
				sent := Sent{
					Message: Message{Number: m.Number, Lane: m.Parcel.Lane % max(1, r.Profile.Subscription.Partitions), At: last.skipped},
					Episode: r.episodes[m.Number],
					Body:    cmp.Or(string(m.Body()), string(m.Parcel.Body)),
					Worked:  cmp.Or(last.at, m.Settled, t.Span.Began),
					Struck:  single && i == t.Fed,
					Stages:  stagesOf(m),
				}
				if m.Malformed && t.FaultKind().Truncates {
					sent.Truncated = strings.TrimSpace(string(m.Parcel.Body))
				}
				all = append(all, sent)
			}
		}
	})
	return all
}

func stagesOf(m *ledger.Message) []int {
	if !m.BrokenOff() {
		return nil
	}
	return slices.DeleteFunc([]int{m.Parcel.Part, m.Parcel.Part + 1}, func(done int) bool { return done == 0 || done == len(m.Parts) })
}
