package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// finding is a finding whose advice has not been fitted to the program yet.
type finding struct {
	evidence.Finding
	advice advice
	trial  int // the index of its trial, or noTrial for an observation
}

const noTrial = -1

func published(findings []finding) []evidence.Finding {
	all := make([]evidence.Finding, len(findings))
	for i, f := range findings {
		all[i] = f.Finding
	}
	return all
}

// Findings judges the history of a test. The result has a finding for each trial, then the
// observations, and then a finding for each group of faults that the test could not try. While a test is running, the
// findings are provisional.
func Findings(h *history.History) []evidence.Finding {
	views := viewsOf(h)
	findings := trialFindings(views)
	if lines := sameDefect(h, findings); lines != nil { // an accepted failure may have hidden another one
		lenient := *h
		lenient.Setup.Choice.Accept = slices.Concat(h.Setup.Choice.Accept, lines)
		views = viewsOf(&lenient)
		findings = trialFindings(views)
	}
	var untried []evidence.Finding
	switch c, v := h.Course, views[0]; {
	case c.Interrupted:
		interrupt(h, findings)
		untried = append(untried, remainingFaults(WhyInterrupted(&c)))
	case c.Obstacle != "":
		untried = giveUp(v, findings)
	case c.Stage == history.Baseline:
		doubtBaseline(views, &findings[0])
		if h.Setup.Choice.DryByFile && findings[0].Outcome == evidence.Once {
			untried = append(untried, requiredGap(topicNoStrike, "faults", "the test's file says dry: true"))
		}
	case c.Stage != history.Complete: // the test is still running
		return fitAdvice(h, findings)
	case h.Setup.Replay:
		findings, untried = append(findings, observations(v, findings)...), unread(h)
	default:
		adviseOnWorkers(h, findings)
		requireUntried(h, findings)
		findings = append(findings, observations(v, findings)...)
		untried = slices.Concat(gaps(v), hiddenByTLS(h), unread(h), experimentGaps(v))
	}
	return append(fitAdvice(h, findings), untried...)
}

// trialFindings returns the worst finding of all probes for each trial.
func trialFindings(views []*view) []finding {
	findings := make([]finding, len(views[0].Trials))
	for i := range findings {
		findings[i] = views[0].finding(i)
		for _, v := range views[1:] {
			if f := v.finding(i); Gravity(&f.Finding) > Gravity(&findings[i].Finding) {
				findings[i] = f
			}
		}
		if f := &findings[i]; tolerable(f.Outcome) && (f.Fails() || f.Tolerated != "") {
			f.Harmed = harmedIn(views, i)
		}
	}
	return findings
}
