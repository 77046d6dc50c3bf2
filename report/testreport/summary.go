package testreport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// partial reports whether an omission rules out the word SAFE.
func (t *Test) partial() bool { return !verdict.OmissionsOf(t.History, t.Findings).None() }

const harmless = "left every message handled once"

// score says how far an interrupted test has come.
func score(passed, tried int) string {
	if tried == 0 {
		return "no fault had come to its end"
	}
	return fmt.Sprintf("%d of %s %s", passed, faults(tried), harmless)
}

// passed describes the faults of a test that has passed, although not all of them were harmless.
func (t *tally) passed() string {
	if t.tolerated > 0 {
		return faults(t.tried) + " found only tolerated defects"
	}
	return faults(t.tried) + " found no defect"
}

// headline returns the first word of the summary, and the result that follows that word.
func (t *Test) headline() (word, headline string) {
	baseline, sum := t.Findings[0], t.tally("")
	switch outcome := verdict.Of(t.Findings); {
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
		return report.Passing(t.partial()) + ": ", sum.passed()
	case outcome == assert.Held && sum.harmless < sum.tried:
		return report.Passing(t.partial()) + ": ", fmt.Sprintf("%s %s, and %d more showed no failure that counts",
			faults(sum.harmless), harmless, sum.tried-sum.harmless)
	case outcome == assert.Held:
		return report.Passing(t.partial()) + ": ", fmt.Sprintf("%d of %s %s", sum.harmless, faults(sum.tried), harmless)
	}
	return "INCONCLUSIVE: ", faults(sum.harmless) + " " + harmless
}

// summary returns the verdict in a sentence that is true by itself: it names everything that limits the verdict.
func (t *Test) summary() string {
	word, headline := t.headline()
	switch {
	case word == "":
		return headline + "."
	case len(t.Findings) == 1 && word == "INCONCLUSIVE: ":
		return word + headline + ": " + strings.TrimSuffix(t.Findings[0].Reason, ".")
	}
	return word + cmp.Or(t.doubt(), headline) + t.limits() + t.horizon()
}

const simulated = " (simulated broker)"

// longestLastLine is in characters.
const longestLastLine = 100

// conclude gives a document its last line, and the lines above that name what the hazards do not show.
func (t *Test) conclude(d *report.Document) {
	word, result := t.headline()
	doubt, sum := t.doubt(), t.tally("")
	switch {
	case word == "":
		d.Test.LastLine, d.Test.Limits = t.summary(), nil
		return
	case d.Test.Outcome == assert.Violated:
		result = t.defects(d)
	case d.Test.Outcome == assert.Held && sum.harmless < sum.tried:
		result = sum.passed()
	case len(t.Findings) == 1:
		doubt = "" // the row of the baseline run has the reason
	case doubt != "" && utf8.RuneCountInString(word+doubt) <= longestLastLine:
		result, doubt = doubt, ""
	case doubt != "":
		result = "there is no verdict after " + faults(sum.tried) + ", for the reason above"
	}
	s := slices.Concat(t.shortcuts(), t.openPlaces())
	s.add(t.History.NoLines != "" && d.Test.Outcome != assert.Violated, "no source lines: %s", t.History.NoLines)
	s.add(t.BaselineFailed() && d.Test.Outcome == assert.Violated, "no fault was judged, so test again once this defect is fixed")
	s.add(sum.tolerated > 0, "%d tolerated by --allow or --accept", sum.tolerated)
	s.add(t.waited() != "", "%s", t.waited())
	s.add(doubt != "", "no verdict: %s", doubt)
	topics := verdict.Topics(t.History, t.Findings)
	s.add(topics != nil, `what to do: see "%s" in docs/why-not-safe.md`, strings.Join(topics, `", "`))
	d.Test.LastLine, d.Test.Limits, d.Test.Waivers = word+result, s, nil
	if d.Test.Outcome == assert.Held && d.Test.Part == nil {
		d.Test.Waivers = verdict.OmissionsOf(t.History, t.Findings).Unaccepted
	}
	t.qualify(d.Test)
}

// qualify adds to the last line what a reader of only that line must know, as far as there is room.
func (t *Test) qualify(test *report.Test) {
	var ends sentences
	conditions := len(t.conditions())
	ends.add(t.History.Course.Interrupted && !t.History.Course.OverBudget, "; interrupted")
	ends.add(conditions > 0 && test.Outcome == assert.Held, "; %s", count(conditions, "condition"))
	ends.add(t.History.Setup.Broker.Simulated() && len(t.Findings) > 1, simulated)
	for _, end := range ends {
		if utf8.RuneCountInString(test.LastLine+end) <= longestLastLine {
			test.LastLine += end
		} else if end == simulated {
			test.Limits = append(test.Limits, "the broker was simulated")
		}
	}
}

// defects counts the defects that fail a test, and the faults that have found them.
func (t *Test) defects(d *report.Document) string {
	failures := slices.DeleteFunc(d.Defects(d.Test.Name), func(found report.Defect) bool { return !found.Fails() })
	finders := map[string]bool{}
	for i, f := range t.Findings[1:] {
		if isFault := i+1 < len(t.History.Trials); f.Fails() && (isFault || f.ExposedBy != "" && f.ExposedBy != t.Findings[0].Fault) {
			finders[cmp.Or(f.ExposedBy, f.Fault)] = true
		}
	}
	switch text, tried := count(len(failures), "defect"), t.tally("").tried; {
	case tried == 0:
		return text + ", found without any fault"
	case len(finders) == 0:
		return text + ", found in a test of " + faults(tried)
	default:
		return fmt.Sprintf("%s, found by %d of %s", text, len(finders), faults(tried))
	}
}

// waited is horizon in plain words.
func (t *Test) waited() string {
	switch h := t.History.Course.Horizon; {
	case slices.ContainsFunc(t.History.State.Gaps, func(gap history.Gap) bool { return gap.Place == history.LateWork }):
		return "" // the gap has its own line
	case t.horizon() == "", h.Reached == 0:
		return strings.TrimPrefix(t.horizon(), "; ")
	case h.Skipped > 0:
		return fmt.Sprintf("waited %s for late work, by moving the program's clock (see --wait)", roughly(h.Reached))
	default:
		return fmt.Sprintf("waited %s of real time for late work (see --wait)", roughly(h.Reached))
	}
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
	case c.Stuck, verdict.Of(t.Findings) != assert.Held: // the history of an earlier release has no horizon
		return ""
	case t.History.Profile.Jobs.Server != "":
		return "; waited up to " + verdict.Waited(t.History.Profile.Clock)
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
	if h.Course.Stage != history.Complete || verdict.Of(t.Findings) != assert.Held {
		return nil
	}
	places := slices.Clone(h.State.Compared)
	for _, to := range slices.Sorted(maps.Keys(h.Profile.Unmarked)) {
		places = append(places, "the number of events to "+to)
	}
	for _, p := range h.Setup.Probes {
		switch p.Kind {
		case scenario.ProbeSent:
		case scenario.ProbeMock:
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
	s, hazards, tolerated := t.shortcuts(), t.hazards(), t.tally("").tolerated
	s.list("conditions", t.conditions())
	s.list("not tried", withStatus(hazards, report.StatusNotTried))
	if s = append(s, t.openPlaces()...); verdict.Of(t.Findings) != assert.Violated {
		s.list("partly tried", withStatus(hazards, report.StatusPartlyTried))
	}
	s.add(tolerated > 0, "%d tolerated", tolerated)
	repeats := func(f evidence.Finding) bool { return f.Cause == verdict.CauseEventRepeated && f.Warning }
	s.add(slices.ContainsFunc(t.Findings, repeats), "warning, an event was repeated")
	broker := ""
	if t.History.Setup.Broker.Simulated() {
		broker = simulated
	}
	return strings.Join(append([]string{broker}, s...), "; ")
}

// openPlaces names what mqlab has assumed, and what the verdict does not cover.
func (t *Test) openPlaces() (s sentences) {
	s.list("created by mqlab", t.History.Course.Supplied)
	unfed, excluded := t.History.Unfed()
	s.list("subscriptions that got no message", unfed)
	outcome := verdict.Of(t.Findings)
	if outcome == assert.Violated {
		return s
	}
	s.list("subscriptions left to other tests", excluded)
	open := verdict.OmissionsOf(t.History, t.Findings)
	s.list("work that a fault has missed", t.emptyCells())
	if outcome == assert.Held {
		s.list("checked only by the probes", open.Reached)
		s.list("not compared", open.Uncompared)
		s.list("different after the faults", open.Different)
		s.list("not tested", open.Untested)
		s.list("undecided", briefly(open.Undecided))
		s.list("SAFE also needs", briefly(open.Untried))
	}
	s.list("changed no row", emptyUpdates(&t.History.Profile))
	s.list("ignored", t.Lab.Scenario.Test.Ignore)
	return s
}

// shortcuts says why a test has ended before its last fault.
func (t *Test) shortcuts() (s sentences) {
	c, choice, left := &t.History.Course, &t.History.Setup.Choice, map[string]int{}
	for _, trial := range t.History.Trials {
		// The progress does not count an extended outage either, because only a shorter one can show that it is needed.
		if trial.Fault.Halt.Kind() != fault.ExtendedOutage {
			left[trial.NotTried]++
		}
	}
	s.add(choice.Part.Count > 0, "part %d/%d, for mqlab merge", choice.Part.Index, choice.Part.Count)
	s.add(c.Interrupted && !c.OverBudget, "interrupted, so the result is provisional")
	s.add(c.Interrupted && left[history.EndedEarly] > 0, "%s did not run", count(left[history.EndedEarly], "planned fault"))
	s.add(c.OverBudget, "--budget %s ran out before the final check had ended", choice.Budget)
	for _, reason := range []string{history.LeftOutByBudget, history.LeftOutByFailFast} {
		s.add(left[reason] > 0, "%s %s", faults(left[reason]), reason)
	}
	s.add(c.Shortened && !c.OverBudget && left[history.LeftOutByBudget] == 0, "shortened by --budget")
	return s
}

// doubt returns the first reason why a test is inconclusive, or "".
func (t *Test) doubt() string {
	i := slices.IndexFunc(t.Findings, func(f evidence.Finding) bool { return assert.OutcomeOf(&f) == assert.Inconclusive })
	switch {
	case t.History.Course.OverBudget && t.tally("").tried == 0 && verdict.Of(t.Findings) == assert.Inconclusive:
		return "no fault was judged"
	case verdict.Of(t.Findings) != assert.Inconclusive, t.History.Course.Interrupted:
		return ""
	case t.Findings[i].Required && t.Findings[i].Hazard == "":
		return t.Findings[i].Fault + " were not tried: " + t.Findings[i].Reason
	}
	return fmt.Sprintf("%s: %s", t.Findings[i].Fault, t.Findings[i].Reason)
}
