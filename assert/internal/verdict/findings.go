package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// Findings judges the history of a test. The result has a finding for each trial, then the
// observations, and then a finding for each group of faults that the test could not try. While a test is running, the
// findings are provisional.
func Findings(h *history.History) []evidence.Finding {
	views := viewsOf(h)
	findings := trialFindings(views)
	if lines := sameDefect(views, findings); lines != nil { // an accepted failure may have hidden another one
		lenient := *h
		lenient.Setup.Choice.Accept = slices.Concat(h.Setup.Choice.Accept, lines)
		views = viewsOf(&lenient)
		findings = trialFindings(views)
	}
	switch c := h.Course; {
	case c.Interrupted:
		findings = interrupt(h, findings)
	case c.Obstacle != "":
		giveUp(views[0], findings)
	case c.Stage == history.Baseline:
		doubtBaseline(views, &findings[0])
		if h.Setup.Choice.DryByFile && findings[0].Outcome == evidence.Once {
			findings = append(findings, evidence.Finding{
				Fault: "faults", Outcome: evidence.NotTried, Required: true, Reason: "the test's file says dry: true",
			})
		}
	case c.Stage == history.Complete && !h.Setup.Replay:
		adviseOnWorkers(h, findings)
		requireUntried(h, findings)
		findings = slices.Concat(findings, observations(views[0], findings), gaps(views[0]), hiddenByTLS(h), unread(h), experimentGaps(h))
	case c.Stage == history.Complete:
		findings = slices.Concat(findings, observations(views[0], findings), unread(h))
	}
	fitAdvice(h, findings)
	return findings
}

// trialFindings returns the worst finding of all probes for each trial.
func trialFindings(views []*view) []evidence.Finding {
	findings := make([]evidence.Finding, len(views[0].Trials))
	for i := range findings {
		findings[i] = views[0].finding(i)
		for _, v := range views[1:] {
			if f := v.finding(i); Gravity(&f) > Gravity(&findings[i]) {
				findings[i] = f
			}
		}
	}
	return findings
}

// Repeating returns the faults that repeat each finding of a history.
func Repeating(h *history.History, findings []evidence.Finding) [][]labs.Injection {
	faults, views := make([][]labs.Injection, len(findings)), viewsOf(h)
	for i, t := range h.Trials {
		// The previous fault has left the messages uncommitted that this fault has duplicated.
		needsPrevious := i > 1 && h.Profile.Source.Commits && h.Trials[i-1].Struck() &&
			slices.ContainsFunc(views, func(v *view) bool { return v.repeated[i] != nil })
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
	for i := len(h.Trials); i < len(findings); i++ {
		if trial := h.Exposing(findings, i); trial > 0 {
			faults[i] = h.FaultsOf([]int{trial})
		}
	}
	return faults
}

// finding judges a trial by a single probe.
func (v *view) finding(i int) evidence.Finding {
	v = v.at(i)
	t := &v.Trials[i]
	f := evidence.Finding{Fault: t.Fault.Name, Hazard: string(t.FaultKind().Hazard), Outcome: evidence.Once}
	if t.NotTried != "" {
		f.Outcome, f.Reason = evidence.NotTried, t.NotTried
		return f
	}
	f.How, f.Where = string(t.Kind), t.Where
	if t.Stall != nil {
		c, detail, _ := v.whyStalled(i)
		c = v.worded(c)
		v.blame(&f, c, detail, v.conditionOf(t, c))
	}
	for _, m := range slices.Concat(v.erased[i], v.own[i], v.repeated[i]) {
		handled := evidence.Handled{ID: m.ID, Times: v.times[m.Number], Outcome: evidence.Once}
		if c, detail := v.fate(i, m); c != nil {
			handled.Outcome = c.outcome
			v.blame(&f, c, detail, v.conditionOf(t, c))
		} else if v.setAside(m) || v.void(m) {
			handled.Outcome = evidence.SetAside
		}
		f.Messages = append(f.Messages, handled)
	}
	v.judgeShared(&f, t)
	v.judgeExperiment(&f, i)
	if f.Outcome == evidence.Once && f.Cause == "" {
		f.Outcome, f.Reason = v.harmless(i)
	} else if t.Unexcused != "" {
		f.Reason += fmt.Sprintf("; this fault alone does no harm, and the message was still unfinished when %q struck", t.Unexcused)
	}
	return f
}

// harmless returns the outcome of a trial without a failure.
func (v *view) harmless(i int) (_ evidence.Outcome, remark string) {
	t := &v.Trials[i]
	optional := t.Fault.Halt.Acked && t.Fault.Halt.Before == moment.Any // a right program needs no write after its ack
	aside := slices.IndexFunc(v.own[i], func(m *history.Message) bool { return !m.Malformed && v.setAside(m) })
	switch halt := t.Fault.Halt; {
	case t.Missed != "":
		return evidence.NotTried, t.Missed
	case v.Profile.Source.Jobs && t.FaultKind().Truncates && v.malformed(i) != nil && v.times[v.malformed(i).Number] > 0:
		return evidence.NotTried, "the worker does not read the part of the job that mqlab has truncated"
	case t.Kind != "" && !t.Struck() && !optional:
		place := momentOf(cmp.Or(halt.Before, halt.After), halt.Nth)
		return evidence.NotReached, "the program finished its messages without " + place
	case t.Fault.Then.Before != "" && t.Again == "":
		return evidence.NotReached, "the next instance recovered without " + momentOf(t.Fault.Then.Before, t.Fault.Then.Nth)
	case t.Outlasted:
		return evidence.NotReached, fmt.Sprintf("the request was still open after %s; "+
			"set --outage above the time for which the client retries", t.Outage.Round(time.Second))
	case aside >= 0:
		return evidence.Once, fmt.Sprintf("%s was set aside in %s", v.own[i][aside].ID, v.own[i][aside].Place.Name)
	}
	return evidence.Once, t.KeptOut
}

func momentOf(pattern string, nth int) string {
	if nth > 1 {
		return fmt.Sprintf("reaching %q %d times", pattern, nth)
	}
	return fmt.Sprintf("reaching %q", pattern)
}

// blame replaces a finding's cause with a worse cause. condition is empty if the cause counts.
func (v *view) blame(f *evidence.Finding, c *cause, detail, condition string) {
	worse := *f
	worse.Outcome, worse.Cause = c.outcome, c.word
	worse.Reason, worse.Advice = c.explain(detail), c.advice
	worse.Tolerated, worse.Probe, worse.Condition, worse.Warning = "", "", "", true
	switch {
	case c.word == CauseEventRepeated && v.eventsMayRepeat():
	case condition == "" && c == invariantBroken && v.tolerates(f.Fault, c.outcome) != "--accept":
		worse.Warning = false // --allow covers a breach only as the result of a failure that it allows
	case condition == "":
		worse.Tolerated = v.tolerates(f.Fault, c.outcome)
		worse.Warning = worse.Tolerated != ""
	case c.outcome.Failed():
		worse.Condition = condition
	}
	inProbe := c.word != eventLost.word && c.word != CauseEventRepeated && !v.readsState()
	if inProbe && slices.Contains(history.Tolerable(), c.outcome) {
		worse.Probe = v.name
	}
	switch {
	case Gravity(&worse) > Gravity(f):
		*f = worse
	case f.Outcome == evidence.Stuck && c.outcome == evidence.Lost:
		f.Also = cmp.Or(f.Also, worse.Reason)
	}
}

func (v *view) eventsMayRepeat() bool {
	areTheWork := v.Setup.CountsEvents() || v.State.OnlyEvents
	return !areTheWork || v.listsEvents()
}

// tolerates returns the flag by which an outcome does not count. No failure is tolerated before
// the first fault.
func (v *view) tolerates(fault string, o evidence.Outcome) string {
	if v.Course.Stage == history.Baseline {
		return ""
	}
	for _, t := range v.Trials {
		if t.Fault.Name != fault {
			continue
		}
		for _, name := range append(t.Fault.Names(), t.Covers...) {
			if by := v.Setup.Choice.Tolerates(name, o); by != "" {
				return by
			}
		}
	}
	return v.Setup.Choice.Tolerates(fault, o)
}

// giveUp corrects the findings of a test that an obstacle has ended. Without a last look only a
// duplicate and a stuck program are certain. A finished experiment has had its own last look.
func giveUp(v *view, findings []evidence.Finding) {
	for i, f := range findings {
		switch t := &v.Trials[i]; {
		case t.NotTried == v.Course.Obstacle:
			findings[i] = undecided(f, v.Course.Obstacle)
		case t.NotTried != "", t.Experiment != nil:
		case i == 0 && v.Course.Stage == history.Faults:
			findings[i] = v.passedBaseline()
		case t.Struck() && f.Fails() && f.Outcome != evidence.Lost:
		default:
			findings[i] = undecided(f, v.Course.Obstacle)
		}
	}
	if last := len(findings) - 1; Verdict(findings) == Held { // no fault has met the obstacle, so no finding names it
		findings[last] = undecided(findings[last], v.Course.Obstacle)
	}
}

// interrupt corrects the findings of an interrupted test. A missing message may only be late, while a duplicate
// and a stuck program are certain.
func interrupt(h *history.History, findings []evidence.Finding) []evidence.Finding {
	why := WhyInterrupted(&h.Course)
	for i, f := range findings {
		switch t := &h.Trials[i]; {
		case t.NotTried != "", i < h.Course.Looked:
			continue
		case t.Span.Ended.IsZero(), h.Course.Stage == history.Baseline:
			findings[i] = evidence.Finding{Fault: f.Fault, Hazard: f.Hazard, Outcome: evidence.NotTried, Reason: why}
			continue
		case f.Outcome == evidence.Lost && f.Fails():
			findings[i].Outcome, findings[i].Reason = evidence.Inconclusive, "missing so far: "+f.Reason
		case f.Fails() && h.Course.OverBudget: // the exit code would accuse the program without a last look
			findings[i].Outcome, findings[i].Reason = evidence.Inconclusive, fmt.Sprintf("%s so far: %s", f.Outcome, f.Reason)
		}
		findings[i].Provisional = true
	}
	return append(findings, evidence.Finding{Fault: "the remaining faults", Outcome: evidence.NotTried, Required: true, Reason: why})
}

// WhyInterrupted says what has ended a test before its verdict.
func WhyInterrupted(c *history.Course) string {
	if c.OverBudget {
		return "the budget ran out"
	}
	return "the test was interrupted"
}

func undecided(f evidence.Finding, reason string) evidence.Finding {
	return evidence.Finding{
		Fault: f.Fault, Hazard: f.Hazard, How: f.How, Where: f.Where, Outcome: evidence.Inconclusive, Reason: reason,
	}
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
