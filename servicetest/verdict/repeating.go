package verdict

import (
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Repeating returns the faults that repeat each finding of a history.
func Repeating(h *history.History, findings []evidence.Finding) [][]scenario.Injection {
	faults := make([][]scenario.Injection, len(findings))
	for i, t := range h.Trials {
		if t.Kind != "" {
			faults[i] = []scenario.Injection{t.Fault}
		}
	}
	for i := len(h.Trials); i < len(findings); i++ {
		if trial := h.Exposing(findings, i); trial > 0 {
			faults[i] = h.FaultsOf([]int{trial})
		}
	}
	return faults
}
