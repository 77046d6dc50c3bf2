// Package verdict names the outcomes of mqlab test. It takes an experiment with its differences, and returns a finding with
// its cause. From all findings it derives the verdict: Of decides NOT SAFE, and OmissionsOf between SAFE and PASSED.
// It reads only values of package history, so a saved test can be judged again.
package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
)

// Of returns the outcome of a whole test.
func Of(findings []evidence.Finding) assert.Outcome {
	for _, o := range []assert.Outcome{assert.Violated, assert.Inconclusive} {
		if slices.ContainsFunc(findings, func(f evidence.Finding) bool { return assert.OutcomeOf(&f) == o }) {
			return o
		}
	}
	return assert.Held
}

// isExpectedRepeat reports whether a finding is only a repeated event, which needs no flag and no condition to be harmless.
func isExpectedRepeat(f *evidence.Finding) bool {
	if f.Cause != CauseEventRepeated {
		return false
	}
	return f.Warning && f.Tolerated+f.Condition == ""
}

// Gravity orders findings from harmless to worst.
func Gravity(f *evidence.Finding) int {
	outcomes := []evidence.Outcome{
		evidence.Once, evidence.NotTried, evidence.NotReached,
		evidence.Inconclusive, evidence.Reordered, evidence.Duplicated, evidence.Lost, evidence.Stuck,
	}
	rank, class := slices.Index(outcomes, f.Outcome), 3
	switch {
	case f.Outcome == evidence.Once, isExpectedRepeat(f):
		rank, class = min(rank, 1), 0
	case f.Tolerated != "":
		class = 2
	case f.Warning, f.Outcome == evidence.NotTried, f.Outcome == evidence.NotReached:
		class = 1
	}
	return class*len(outcomes) + rank
}
