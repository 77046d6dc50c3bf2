package verdict

import (
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// Repeating returns the faults that repeat each finding of a history.
func Repeating(h *history.History, findings []evidence.Finding) [][]labs.Injection {
	faults := make([][]labs.Injection, len(findings))
	for i, t := range h.Trials {
		if t.Kind != "" {
			faults[i] = []labs.Injection{t.Fault}
		}
	}
	for i := len(h.Trials); i < len(findings); i++ {
		if trial := h.Exposing(findings, i); trial > 0 {
			faults[i] = h.FaultsOf([]int{trial})
		}
	}
	return faults
}
