package verdict

import (
	"cmp"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// finding judges the experiment by a single view.
func (v *view) finding() finding {
	t := v.trial
	f := finding{Finding: evidence.Finding{Fault: t.Fault.Name, Hazard: string(t.FaultKind().Hazard), Outcome: evidence.Once}, experiment: v.experiment}
	if t.Kind != "" {
		f.Description = v.Profile.Describe(t.Fault)
	}
	if t.NotTried != "" {
		f.Outcome, f.Reason = evidence.NotTried, t.NotTried
		return f
	}
	f.How, f.Where = string(t.Kind), t.Where
	if t.Stall != nil {
		d, _ := v.whyStalled()
		v.report(&f, t, v.worded(d))
	}
	for _, m := range v.affected() {
		handled := evidence.Handled{ID: m.ID, Times: v.times[m.Number], Outcome: evidence.Once}
		if d := v.diagnose(m); d != nil {
			handled.Outcome = d.outcome
			v.report(&f, t, d)
		} else if v.rightlyMissing(m) {
			handled.Outcome = evidence.SetAside
		}
		f.Messages = append(f.Messages, handled)
	}
	v.judgeShared(&f)
	v.judgeExperiment(&f)
	if f.Cause == "" {
		f.Outcome, f.Reason = v.harmless()
	}
	return f
}

// harmless returns the outcome of a trial without a failure.
func (v *view) harmless() (_ evidence.Outcome, remark string) {
	t := v.trial
	switch halt := t.Fault.Halt; {
	case t.Missed != "":
		return evidence.NotTried, t.Missed
	case v.ignoresTruncation():
		return evidence.NotTried, "the worker does not read the part of the job that mqlab has truncated"
	case missedItsMoment(t):
		place := momentOf(cmp.Or(halt.Before, halt.After), halt.Nth)
		return evidence.NotReached, "the program finished its messages without " + place
	case t.Fault.Then.Before != "" && t.Again == "":
		return evidence.NotReached, "the next instance recovered without " + momentOf(t.Fault.Then.Before, t.Fault.Then.Nth)
	case t.Outlasted:
		return evidence.NotReached, fmt.Sprintf("the request was still open after %s; "+
			"set --outage above the time for which the client retries", t.Outage.Round(time.Second))
	}
	for _, m := range v.own {
		if !m.Malformed && v.setAside(m) {
			return evidence.Once, fmt.Sprintf("%s was set aside in %s", m.ID, m.Place.Name)
		}
	}
	return evidence.Once, t.KeptOut
}

// ignoresTruncation reports whether a worker has done a truncated job as if it were whole.
func (v *view) ignoresTruncation() bool {
	bad := v.truncated()
	if bad == nil {
		return false
	}
	return v.Profile.Source.Jobs && v.times[bad.Number] > 0
}

// missedItsMoment reports whether a fault should have struck, and has not.
func missedItsMoment(t *history.Trial) bool {
	if halt := t.Fault.Halt; halt.Acked && halt.Before == moment.Any { // a right program needs no write after its ack
		return false
	}
	return t.Kind != "" && !t.Struck()
}

func momentOf(pattern string, nth int) string {
	if nth > 1 {
		return fmt.Sprintf("reaching %q %d times", pattern, nth)
	}
	return fmt.Sprintf("reaching %q", pattern)
}

// report enters a diagnosis into the finding of a trial, unless that finding has a worse one.
func (v *view) report(f *finding, t *history.Trial, d *diagnosis) {
	v.reportUnder(v.conditionOf(t, d.cause), f, d)
}

// keepMarkers is the advice for a program that recognizes a duplicate only after a quick restart.
const keepMarkers = "keep the marker of a finished message for longer than the program can be down, such as for a week"

// reportUnder is report with a given condition.
func (v *view) reportUnder(under condition, f *finding, d *diagnosis) {
	worse := *f
	worse.Outcome, worse.Cause, worse.Reason, worse.About = d.outcome, d.word, d.sentence(), &d.about
	worse.advice = advice{usual: d.advice, remedy: d.remedy, ignorable: d.ignorable}
	if v.trial.FaultKind() == fault.LateRestart && d.outcome == evidence.Duplicated {
		worse.advice = advice{usual: keepMarkers}
	}
	v.excuse(&worse, d.cause, under)
	worse.Probe = v.probeShowing(d.cause)
	if Gravity(&worse.Finding) > Gravity(&f.Finding) {
		*f = worse
	} else if f.Outcome == evidence.Stuck && d.leadsTo(evidence.Lost) {
		f.Also = cmp.Or(f.Also, worse.Reason)
	}
}

// probeShowing returns the name of the probe in which a failure shows, or "". The proxy sees events without a probe.
func (v *view) probeShowing(c *cause) string {
	switch {
	case c.word == eventLost.word, c.word == eventRepeated.word, !tolerable(c.outcome):
		return ""
	}
	return v.probe.Text
}
