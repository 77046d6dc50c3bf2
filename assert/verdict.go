package assert

import (
	"github.com/mqlab/mqlab/assert/internal/blame"
	"github.com/mqlab/mqlab/assert/internal/verdict"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// This file exports the judge of mqlab test, which is in internal/verdict and internal/blame.

// The words of the causes that reports treat specially.
const (
	CauseRejected      = verdict.CauseRejected
	CauseEventRepeated = verdict.CauseEventRepeated
)

// Omissions is what a test without a failure has left open. Any omission turns SAFE into PASSED.
type Omissions = verdict.Omissions

// Findings judges the history of a test. The result has a finding for each trial, then the
// observations, and then a finding for each group of faults that the test could not try. While a test is running, the
// findings are provisional.
func Findings(h *history.History) []evidence.Finding { return verdict.Findings(h) }

// Blame sets Finding.Blame for each of a history's findings that shows a defect. It takes longer than Findings, and is
// more exact if the history has its source lines, so call it once when the test is over.
func Blame(h *history.History, findings []evidence.Finding) { blame.Assign(h, findings) }

// Verdict returns the outcome of a whole test.
func Verdict(findings []evidence.Finding) Outcome { return verdict.Verdict(findings) }

// OutcomeOf returns the meaning of a finding for a verdict.
func OutcomeOf(f *evidence.Finding) Outcome { return verdict.OutcomeOf(f) }

// Gravity orders findings from harmless to worst.
func Gravity(f *evidence.Finding) int { return verdict.Gravity(f) }

// OmissionsOf decides between SAFE and PASSED. It reads no trial, so it also suits the merged parts of a test.
func OmissionsOf(h *history.History, findings []evidence.Finding) Omissions {
	return verdict.OmissionsOf(h, findings)
}

// Repeating returns the faults that repeat each finding of a history.
func Repeating(h *history.History, findings []evidence.Finding) [][]labs.Injection {
	return verdict.Repeating(h, findings)
}

// WhyInterrupted says what has ended a test before its verdict.
func WhyInterrupted(c *history.Course) string { return verdict.WhyInterrupted(c) }

// RefusedPort explains a refused connection to another broker.
func RefusedPort(port uint16) string { return verdict.RefusedPort(port) }

// Waited describes the longest wait for a job.
func Waited(c history.Clock) string { return verdict.Waited(c) }

// Topics returns the entries of the manual's page "Why not SAFE?" that apply to a test.
func Topics(h *history.History, findings []evidence.Finding) []string {
	return verdict.Topics(h, findings)
}
