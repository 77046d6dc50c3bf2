package verdict

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// This file corrects the findings of a test that has ended early.

// giveUp corrects the findings of a test that an obstacle has ended. A run between the faults may have met the obstacle.
// No fault is to blame then, so the result is a finding for the faults that remain.
func giveUp(v *view, findings []finding) (untried []evidence.Finding) {
	for i, f := range findings {
		findings[i] = v.afterObstacle(i, f)
	}
	namesObstacle := func(f finding) bool { return f.Outcome == evidence.Inconclusive && f.Reason == v.Course.Obstacle }
	if slices.ContainsFunc(findings, namesObstacle) {
		return nil
	}
	return []evidence.Finding{remainingFaults(v.Course.Obstacle)}
}

// remainingFaults returns the finding that keeps a test from passing if it has ended early.
func remainingFaults(why string) evidence.Finding {
	return requiredGap(topicEndedEarly, "the remaining faults", why)
}

// afterObstacle returns what remains of a trial's finding. Without a last look only a duplicate and a stuck program are
// certain. An experiment has had its own last look.
func (v *view) afterObstacle(i int, f finding) finding {
	certain := f.Fails() && f.Outcome != evidence.Lost
	switch t := &v.Trials[i]; {
	case t.NotTried == v.Course.Obstacle:
		return undecided(f, v.Course.Obstacle)
	case t.NotTried != "", v.compared:
		return f
	case i == 0 && v.Course.Stage == history.Faults:
		return finding{Finding: v.passedBaseline()}
	case t.Struck() && certain:
		return f
	}
	return undecided(f, v.Course.Obstacle)
}

// interrupt corrects the findings of an interrupted test. A missing message may only be late, while a duplicate
// and a stuck program are certain.
func interrupt(h *history.History, findings []finding) {
	for i := range findings {
		switch t, f := &h.Trials[i], &findings[i]; {
		case t.NotTried != "", i < h.Course.Looked: // the finding is final
			continue
		case t.Span.Ended.IsZero(), h.Course.Stage == history.Baseline:
			why := WhyInterrupted(&h.Course)
			*f = finding{Finding: evidence.Finding{Fault: f.Fault, Hazard: f.Hazard, Outcome: evidence.NotTried, Reason: why}}
		default:
			makeProvisional(f, h.Course.OverBudget)
		}
	}
}

func makeProvisional(f *finding, overBudget bool) {
	f.Provisional = true
	if !f.Fails() {
		return
	}
	if f.Outcome == evidence.Lost {
		f.Outcome, f.Reason = evidence.Inconclusive, "missing so far: "+f.Reason
	} else if overBudget { // the exit code would accuse the program without a last look
		f.Outcome, f.Reason = evidence.Inconclusive, fmt.Sprintf("%s so far: %s", f.Outcome, f.Reason)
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
	return finding{Finding: evidence.Finding{
		Fault: f.Fault, Hazard: f.Hazard, How: f.How, Where: f.Where, Outcome: evidence.Inconclusive, Reason: reason,
	}}
}

// passedBaseline returns the finding of the baseline run as it stood before the first fault.
func (v *view) passedBaseline() evidence.Finding {
	t := &v.Trials[0]
	f, then := evidence.Finding{Fault: t.Fault.Name, Outcome: evidence.Once}, v.CountsAfter(t.Span.LooksAfter, v.probe)
	for _, m := range v.own[0] {
		if times := then[m.Number]; times > 0 {
			f.Messages = append(f.Messages, evidence.Handled{ID: m.ID, Times: times, Outcome: evidence.Once})
		}
	}
	return f
}

// requireUntried denies SAFE if the test has ended early, and without a failure that counts.
func requireUntried(h *history.History, findings []finding) {
	if Verdict(published(findings)) != Held {
		return
	}
	for i := range h.Trials {
		switch t := &h.Trials[i]; t.NotTried {
		case history.Unrecovered, history.Filtered:
			findings[i].Required = h.Setup.Choice.Counts(t.FaultKind(), &h.Profile)
		}
	}
}
