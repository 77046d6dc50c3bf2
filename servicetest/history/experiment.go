package history

import (
	"cmp"
	"strings"

	"github.com/mqlab/mqlab/evidence"
)

// Experiment is a trial with the messages that it has sent.
type Experiment struct {
	Trial    Trial
	Messages []Message
}

// Experiment returns a copy of the trial with an index.
func (h *History) Experiment(trial int) *Experiment {
	e := &Experiment{Trial: h.Trials[trial]}
	for _, m := range h.Messages {
		if m.Trial == trial {
			e.Messages = append(e.Messages, m)
		}
	}
	return e
}

// Counts says how often a probe shows each message, by number.
type Counts map[string]int

// Comparison is what the comparison with a reference has found beside Message.Differences and Trial.Totals.
type Comparison struct {
	// Earlier holds the messages that the program had finished before the fault.
	Earlier []Message `json:"earlier,omitempty"`
	// Bookkeeping holds the differences where only the handling of an error writes, and the gaps in counters of IDs.
	Bookkeeping []Difference `json:"bookkeeping,omitempty"`
	// Further holds the harmful differences that do not decide the outcome, such as a balance that follows from an extra row.
	Further []Difference `json:"further,omitempty"`
	// Sporadic is set if the failure did not come again when the fault was repeated.
	Sporadic bool `json:"sporadic,omitempty"`
	// Unconfirmed is set if the test has ended before the fault could be repeated.
	Unconfirmed bool `json:"unconfirmed,omitempty"`
	// Erratic is set if the trial is itself a reference, and lacks work that another reference has.
	Erratic bool `json:"erratic,omitempty"`
}

// Compared returns the trial's comparison, which is empty if there has been none.
func (t *Trial) Compared() Comparison { return *cmp.Or(t.Comparison, new(Comparison)) }

// Event returns the destination of the events that differ, or "".
func (d Difference) Event() string {
	if to, isEvent := strings.CutPrefix(d.Place, EventsTo); isEvent {
		return to
	}
	return ""
}

// ErasedByRestart explains State.Erased to the user.
func ErasedByRestart(places []string) string {
	return "a mere restart erases the work in " + strings.Join(places, ", ") +
		", so every crash loses it too. If the program drops its schema at each start only in development, turn that off for the test"
}

// ErasedAtStart reports whether a finding is the loss of earlier work in a program whose every start erases that work.
func (s *State) ErasedAtStart(f *evidence.Finding) bool {
	return s.Erased != nil && f.Cause == "erased"
}
