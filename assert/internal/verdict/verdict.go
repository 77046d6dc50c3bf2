// Package verdict is the judge of mqlab test. It derives the findings, their causes and the verdict from the
// history of a test alone, so a saved test can be judged again.
package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/labs/evidence"
)

// Outcome is the verdict on an assertion or a run.
type Outcome string

// The outcomes. Only Held says that a claim is true.
const (
	Held         Outcome = "held"
	Violated     Outcome = "violated"
	Inconclusive Outcome = "inconclusive"
	Skipped      Outcome = "skipped"
)

// OutcomeOf returns the meaning of a finding for a verdict.
func OutcomeOf(f *evidence.Finding) Outcome {
	switch {
	case f.Outcome == evidence.Once, f.Warning:
		return Held
	case f.Outcome.Failed():
		return Violated
	case f.Outcome == evidence.Inconclusive, f.Required:
		return Inconclusive
	}
	return Skipped
}

// Verdict returns the outcome of a whole test.
func Verdict(findings []evidence.Finding) Outcome {
	for _, o := range []Outcome{Violated, Inconclusive} {
		if slices.ContainsFunc(findings, func(f evidence.Finding) bool { return OutcomeOf(&f) == o }) {
			return o
		}
	}
	return Held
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
