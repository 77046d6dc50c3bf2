package testreport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// partial reports whether an omission rules out the word SAFE.
func (t *Test) partial() bool { return !assert.OmissionsOf(t.History, t.Findings).None() }

const harmless = "left every message handled once"

// score says how far an interrupted test has come.
func score(passed, tried int) string {
	if tried == 0 {
		return "no fault was tried"
	}
	return fmt.Sprintf("%d of %s %s", passed, faults(tried), harmless)
}

// headline returns the first word of the last line, and the result that follows that word.
func (t *Test) headline() (verdict, headline string) {
	baseline, sum := t.Findings[0], t.tally("")
	switch outcome := assert.Verdict(t.Findings); {
	case outcome == assert.Violated && sum.damage() != "":
		return "NOT SAFE: ", sum.damage()
	case outcome == assert.Inconclusive && t.History.Course.Interrupted:
		return "INCONCLUSIVE: ", score(sum.harmless, sum.tried)
	case outcome == assert.Violated && sum.tried > 0:
		return "NOT SAFE: ", fmt.Sprintf("by the end of %s, a message of the baseline run was %s: %s",
			faults(sum.tried), baseline.Outcome, baseline.Reason)
	case outcome == assert.Violated:
		return "NOT SAFE: ", fmt.Sprintf("the baseline run %s without any fault: %s",
			effects()[baseline.Outcome], baseline.Reason)
	case len(t.Findings) == 1 && outcome == assert.Held:
		return "", "The baseline run worked; no fault was tried"
	case len(t.Findings) == 1:
		return "INCONCLUSIVE: ", "no fault was tried, because the baseline run failed"
	case outcome == assert.Held && sum.harmless == 0:
		return report.Passing(t.partial()) + ": ", "no failure counts after " + faults(sum.tried)
	case outcome == assert.Held && sum.harmless < sum.tried:
		return report.Passing(t.partial()) + ": ", fmt.Sprintf("%s %s, and %d more showed no failure that counts",
			faults(sum.harmless), harmless, sum.tried-sum.harmless)
	case outcome == assert.Held:
		return report.Passing(t.partial()) + ": ", fmt.Sprintf("%d of %s %s", sum.harmless, faults(sum.tried), harmless)
	}
	return "INCONCLUSIVE: ", faults(sum.harmless) + " " + harmless
}

// summary returns the last line without its end. The line is true by itself: it names the hazards
// that limit the verdict.
func (t *Test) summary() string {
	verdict, headline := t.headline()
	switch {
	case verdict == "":
		return headline + "."
	case len(t.Findings) == 1 && verdict == "INCONCLUSIVE: ":
		return verdict + headline + ": " + strings.TrimSuffix(t.Findings[0].Reason, ".")
	}
	return verdict + cmp.Or(t.doubt(), headline) + t.limits() + t.horizon()
}

// horizon says how long the program was given to settle.
func (t *Test) horizon() string {
	c := t.History.Course
	switch h := c.Horizon; {
	case c.Waited == 0:
		return ""
	case h.Skipped > 0:
		return fmt.Sprintf("; settled for %s (%s skipped)", roughly(h.Reached), roughly(h.Skipped))
	case h.Reached > 0:
		return fmt.Sprintf("; settled for %s of real time", roughly(h.Reached))
	case c.Stuck, assert.Verdict(t.Findings) != assert.Held: // the history of an earlier release has no horizon
		return ""
	case t.History.Profile.Jobs.Server != "":
		return "; waited up to " + assert.Waited(t.History.Profile.Clock)
	}
	return fmt.Sprintf("; waited %.1f s for late work (--settle)", c.Waited.Seconds())
}

// roughly returns a text such as 12s, 9m58s or 24h5m.
func roughly(d time.Duration) string {
	if d > time.Hour {
		d = d.Truncate(time.Minute)
	}
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(max(time.Second, d.Truncate(time.Second)).String())
}

// compared returns the places and the probes on which a passing verdict rests.
func (t *Test) compared() []string {
	h := t.History
	if h.Course.Stage != history.Complete || assert.Verdict(t.Findings) != assert.Held {
		return nil
	}
	places := slices.Clone(h.State.Compared)
	for _, to := range slices.Sorted(maps.Keys(h.Profile.Unmarked)) {
		places = append(places, "the number of events to "+to)
	}
	for _, p := range h.Setup.Probes {
		switch p.Kind {
		case labs.ProbeState, labs.ProbeSent:
		case labs.ProbeMock:
			places = union(places, []string{"the mocked calls"})
		default:
			places = union(places, []string{"what the probes list"})
		}
	}
	return places
}

// briefly shortens a list of faults.
func briefly(names []string) []string {
	if len(names) > 2 {
		return []string{fmt.Sprintf("%s and %d more", names[0], len(names)-1)}
	}
	return names
}

// limits names the conditions, the hazards that lack a result, and the tolerated failures.
func (t *Test) limits() string {
	var s sentences
	hazards, tolerated := t.hazards(), t.tally("").tolerated
	s.add(t.History.Setup.Broker.Simulated(), " (simulated broker)")
	s = append(s, t.shortcuts()...)
	list := func(name string, ids []string) { s.add(len(ids) > 0, "; %s: %s", name, strings.Join(ids, ", ")) }
	list("conditions", t.conditions())
	list("created by mqlab", t.History.Course.Supplied)
	list("not tried", withStatus(hazards, report.StatusNotTried))
	if assert.Verdict(t.Findings) != assert.Violated {
		open := assert.OmissionsOf(t.History, t.Findings)
		list("work that a fault has missed", open.Missed)
		if assert.Verdict(t.Findings) == assert.Held {
			list("not compared", open.Uncompared)
			list("different after the faults", open.Different)
			list("undecided", briefly(open.Undecided))
			list("SAFE also needs", briefly(open.Untried))
		}
		list("changed no row", emptyUpdates(&t.History.Profile))
		list("ignored", t.Lab.Scenario.Test.Ignore)
		list("partly tried", withStatus(hazards, report.StatusPartlyTried))
	}
	s.add(tolerated > 0, "; %d tolerated", tolerated)
	repeats := func(f evidence.Finding) bool { return f.Cause == assert.CauseEventRepeated && f.Warning }
	s.add(slices.ContainsFunc(t.Findings, repeats), "; warning, an event was repeated")
	return strings.Join(s, "")
}

// shortcuts says why a test has ended before its last fault.
func (t *Test) shortcuts() (s sentences) {
	c, choice, left := &t.History.Course, &t.History.Setup.Choice, map[string]int{}
	for _, f := range t.Findings {
		left[f.Reason]++
	}
	s.add(choice.Part.Count > 0, "; part %d/%d, for mqlab merge", choice.Part.Index, choice.Part.Count)
	s.add(c.Interrupted && !c.OverBudget, "; interrupted, so the result is provisional")
	s.add(c.OverBudget, "; --budget %s ran out before the last look had ended", choice.Budget)
	for _, reason := range []string{history.LeftOutByBudget, history.LeftOutByFailFast} {
		s.add(left[reason] > 0, "; %s %s", faults(left[reason]), reason)
	}
	s.add(c.Shortened && !c.OverBudget && left[history.LeftOutByBudget] == 0, "; shortened by --budget")
	return s
}

// doubt returns the first reason why a test is inconclusive, or "".
func (t *Test) doubt() string {
	i := slices.IndexFunc(t.Findings, func(f evidence.Finding) bool { return assert.OutcomeOf(&f) == assert.Inconclusive })
	switch {
	case t.History.Course.OverBudget && t.tally("").tried == 0 && assert.Verdict(t.Findings) == assert.Inconclusive:
		return "no fault was judged"
	case assert.Verdict(t.Findings) != assert.Inconclusive, t.History.Course.Interrupted:
		return ""
	case t.Findings[i].Required && t.Findings[i].Hazard == "":
		return t.Findings[i].Fault + " were not tried: " + t.Findings[i].Reason
	}
	return fmt.Sprintf("%s: %s", t.Findings[i].Fault, t.Findings[i].Reason)
}
