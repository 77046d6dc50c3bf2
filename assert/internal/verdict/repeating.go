package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// Repeating returns the faults that repeat each finding of a history.
func Repeating(h *history.History, findings []evidence.Finding) [][]labs.Injection {
	faults, views := make([][]labs.Injection, len(findings)), viewsOf(h)
	for i, t := range h.Trials {
		switch r := h.Reproduction; {
		case r != nil && r.Trial == i:
			faults[i] = r.Faults
		case needsPrevious(views, i):
			faults[i] = h.FaultsOf([]int{i - 1, i})
		case t.Kind != "":
			faults[i] = []labs.Injection{t.Fault}
		case findings[i].Fails(): // the faults have harmed the messages of the baseline run
			faults[i] = h.FaultsOf(h.Struck())
		}
	}
	for i := len(h.Trials); i < len(findings); i++ {
		if trial := h.Exposing(findings, i); trial > 0 {
			faults[i] = h.FaultsOf([]int{trial})
		}
	}
	return faults
}

// needsPrevious reports whether the previous fault has left the messages uncommitted that a trial has duplicated.
func needsPrevious(views []*view, trial int) bool {
	h := views[0].History
	if trial <= 1 || !h.Profile.Source.Commits {
		return false
	}
	return h.Trials[trial-1].Struck() && slices.ContainsFunc(views, func(v *view) bool { return v.repeated[trial] != nil })
}
