package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/history"
)

// This file corrects the findings of a test that has ended early.

// giveUp corrects the findings of a test that an obstacle has ended. A run between the faults may have met the obstacle.
// No fault is to blame then, so the result is a finding for the faults that remain.
func giveUp(h *history.History, findings []finding) (untried []evidence.Finding) {
	for i, t := range h.Trials {
		isUncompared := i == 0 && t.Comparison == nil
		if isUncompared || t.NotTried == h.Course.Obstacle {
			findings[i] = undecided(findings[i], h.Course.Obstacle)
		}
	}
	namesObstacle := func(f finding) bool { return f.Outcome == evidence.Inconclusive && f.Reason == h.Course.Obstacle }
	if slices.ContainsFunc(findings, namesObstacle) {
		return nil
	}
	return []evidence.Finding{remainingFaults(h.Course.Obstacle)}
}

// remainingFaults returns the finding that keeps a test from passing if it has ended early.
func remainingFaults(why string) evidence.Finding {
	return requiredGap(topicEndedEarly, "the remaining faults", why)
}

// interrupt corrects the finding of a baseline run that has not been compared. An experiment that has ended is final.
func interrupt(h *history.History, f *finding) {
	if h.Trials[0].Comparison == nil {
		f.Finding, f.advice = evidence.Finding{Fault: f.Fault, Outcome: evidence.NotTried, Reason: WhyInterrupted(&h.Course)}, advice{}
	}
}

// WhyInterrupted says what has ended a test before its verdict.
func WhyInterrupted(c *history.Course) string {
	if c.OverBudget {
		return "the budget ran out"
	}
	return "the test was interrupted"
}

func undecided(f finding, reason string) finding {
	return finding{experiment: f.experiment, Finding: evidence.Finding{
		Fault: f.Fault, Hazard: f.Hazard, How: f.How, Where: f.Where, Outcome: evidence.Inconclusive, Reason: reason,
	}}
}

// requireUntried denies SAFE if the test has ended early, and without a failure that counts.
func requireUntried(h *history.History, findings []finding) {
	if Of(published(findings)) != assert.Held {
		return
	}
	for i := range h.Trials {
		switch t := &h.Trials[i]; t.NotTried {
		case history.Unrecovered, history.Filtered:
			findings[i].Required = h.Setup.Choice.Counts(t.FaultKind(), &h.Profile)
		}
	}
}
