package history

import (
	"errors"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs/evidence"
)

// Experiment is the result of a trial that has had a world of its own. All such trials send the same messages, so
// each has its own counts instead of History.Looks.
type Experiment struct {
	// Shown holds the counts of each of the user's probes at the end. The first probe is the comparison with a run without
	// the fault, whose result is in the Differences of the messages. Only earlier releases have written counts for it.
	Shown []Counts   `json:"shown"`
	Order [][]string `json:"order,omitempty"` // see History
	// Earlier holds the messages that the program had finished before the fault.
	Earlier []Message `json:"earlier,omitempty"`
	// Bookkeeping holds the differences where only the handling of an error writes, and the gaps in counters of IDs.
	Bookkeeping []Difference `json:"bookkeeping,omitempty"`
	// Further holds the harmful differences that do not decide the outcome, such as a balance that follows from an extra row.
	Further []Difference `json:"further,omitempty"`
	// Sporadic is set if the failure did not come again when the fault was repeated.
	Sporadic bool `json:"sporadic,omitempty"`
	// Erratic is set if the trial is itself a reference, and lacks work that another reference has.
	Erratic bool `json:"erratic,omitempty"`
}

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
func (h *History) ErasedAtStart(f *evidence.Finding) bool {
	return h.State.Erased != nil && f.Cause == "erased"
}

func (e *Experiment) check(probes int) error {
	switch {
	case e == nil:
	case len(e.Shown) != probes, len(e.Order) > probes:
		return errors.New("the experiment does not match the probes")
	case slices.ContainsFunc(e.Earlier, func(m Message) bool { return m.Trial != 0 }):
		return errors.New("an earlier message must belong to trial 0")
	}
	return nil
}
