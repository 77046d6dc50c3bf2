package assert

import (
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// Findings judges the history of a test. The result has a finding for each trial, and then a
// finding for each group of faults that the test could not try. While a test is running, the
// findings are provisional.
func Findings(h *history.History) []evidence.Finding {
	views := viewsOf(h)
	findings := make([]evidence.Finding, len(h.Trials))
	for i := range findings {
		findings[i] = views[0].finding(i)
		for _, v := range views[1:] {
			if f := v.finding(i); Gravity(&f) > Gravity(&findings[i]) {
				findings[i] = f
			}
		}
	}
	switch c := h.Course; {
	case c.Obstacle != "":
		giveUp(views[0], findings)
	case c.Stage == history.Baseline:
		doubtBaseline(views, &findings[0])
	case c.Stage == history.Complete && !h.Setup.Replay:
		excuseWorkers(h, findings)
		findings = append(findings, gaps(views[0])...)
	}
	return findings
}

// Repeating returns the faults that repeat each finding of a history.
func Repeating(h *history.History, findings []evidence.Finding) [][]labs.Injection {
	faults, views := make([][]labs.Injection, len(findings)), viewsOf(h)
	for i, t := range h.Trials {
		// The previous fault has left the messages uncommitted that this fault has duplicated.
		needsPrevious := i > 1 && slices.ContainsFunc(views, func(v *view) bool { return v.repeated[i] != nil })
		switch r := h.Reproduction; {
		case r != nil && r.Trial == i:
			faults[i] = r.Faults
		case needsPrevious:
			faults[i] = h.FaultsOf([]int{i - 1, i})
		case t.Kind != "":
			faults[i] = []labs.Injection{t.Fault}
		case findings[i].Fails(): // the faults have harmed the messages of the baseline run
			faults[i] = h.FaultsOf(h.Struck())
		}
	}
	return faults
}

// finding judges a trial by a single probe.
func (v *view) finding(i int) evidence.Finding {
	t := &v.Trials[i]
	if t.NotTried != "" {
		return evidence.Finding{Fault: t.Fault.Name, Outcome: evidence.NotTried, Reason: t.NotTried}
	}
	f := evidence.Finding{Fault: t.Fault.Name, How: string(t.Kind), Where: t.Where, Outcome: evidence.Once}
	optional := t.Fault.Halt.Acked && t.Fault.Halt.Before == moment.Any // a right program needs no write after its ack
	if missed := t.Kind != "" && !t.Struck(); missed && !optional {
		f.Outcome, f.Reason = evidence.NotReached, "the program did not come to this moment"
	}
	if t.Stall != nil {
		c, detail, _ := v.whyStalled(t)
		v.blame(&f, c, detail)
	}
	for _, m := range slices.Concat(v.erased[i], v.own[i], v.repeated[i]) {
		handled := evidence.Handled{ID: m.ID, Times: v.times[m.Number], Outcome: evidence.Once}
		if c, detail := v.fate(i, m); c != nil {
			handled.Outcome = c.outcome
			v.blame(&f, c, detail)
		}
		f.Messages = append(f.Messages, handled)
	}
	return f
}

// blame replaces a finding's cause with a worse cause.
func (v *view) blame(f *evidence.Finding, c *cause, detail string) {
	worse := *f
	worse.Outcome, worse.Cause = c.outcome, c.word
	worse.Reason, worse.Advice = c.explain(detail), c.advice
	worse.Tolerated, worse.Probe = "", ""
	if worse.Warning = c == eventRepeated && !v.Setup.CountsEvents(); !worse.Warning {
		worse.Tolerated = v.tolerates(f.Fault, c.outcome)
		worse.Warning = worse.Tolerated != ""
	}
	if miscounted := c.outcome == evidence.Lost || c.outcome == evidence.Duplicated; miscounted {
		if c != eventLost && c != eventRepeated {
			worse.Probe = v.name
		}
	}
	if Gravity(&worse) > Gravity(f) {
		*f = worse
	}
}

// tolerates returns the flag by which an outcome does not count. No failure is tolerated before
// the first fault.
func (v *view) tolerates(fault string, o evidence.Outcome) string {
	if v.Course.Stage == history.Baseline {
		return ""
	}
	return v.Setup.Choice.Tolerates(fault, o)
}

// giveUp corrects the findings of a test that an obstacle has ended. Without a last look only a
// duplicate and a stuck program are certain.
func giveUp(v *view, findings []evidence.Finding) {
	for i, f := range findings {
		switch t := &v.Trials[i]; {
		case i == 0 && v.Course.Stage == history.Faults:
			findings[i] = v.passedBaseline()
		case t.NotTried != "":
		case t.Struck() && f.Fails() && f.Outcome != evidence.Lost:
		default:
			findings[i] = undecided(f, v.Course.Obstacle)
		}
	}
	if last := len(findings) - 1; Verdict(findings) == Held { // no fault has run, so no finding names the obstacle
		findings[last] = undecided(findings[last], v.Course.Obstacle)
	}
}

func undecided(f evidence.Finding, reason string) evidence.Finding {
	return evidence.Finding{Fault: f.Fault, How: f.How, Where: f.Where, Outcome: evidence.Inconclusive, Reason: reason}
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
