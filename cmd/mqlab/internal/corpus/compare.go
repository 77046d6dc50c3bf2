package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report"
)

// The verdicts of a truth, and what stands for a verdict if mqlab has given none.
const (
	safe    = "SAFE"
	notSafe = "NOT SAFE"
	refused = "USAGE ERROR"
	tooSlow = "TIME LIMIT"
)

// verdicts has the exit codes that are an answer of mqlab's. 124 comes from the command timeout.
var verdicts = map[int]string{0: safe, 1: notSafe, 2: refused, 4: "INCONCLUSIVE", 124: tooSlow}

// result is what mqlab has said about a case.
type result struct {
	verdict        string
	failures       []string // those that count, each as HAZARD/CAUSE
	defects        []defect // those that count
	conditions     []string // hazards
	reasons        []string // the summary, and a sentence for each defect that counts
	faults, starts int
	cost           cost
	remembered     bool // an earlier run has saved it
}

// defect is a finding as the user reads it.
type defect struct {
	line      string
	failures  []string // as HAZARD/CAUSE, beginning with the one that is printed
	assumable bool     // only some deployments can meet it
}

// baseline stands in for the hazard of a failure that needs no fault.
const baseline = "baseline"

func failureOf(f *evidence.Finding) string { return cmp.Or(f.Hazard, baseline) + "/" + f.Cause }

func needsNoFault(failure string) bool { return strings.HasPrefix(failure, baseline+"/") }

func defectsOf(d *report.Document) (all []defect) {
	for _, found := range d.Failures() {
		next := defect{line: cmp.Or(report.ShortPlace(found.Place), noLine), failures: []string{failureOf(found.Finding)}}
		next.assumable = found.Assumable != nil
		for _, other := range found.Others {
			next.failures = append(next.failures, failureOf(other.Finding))
		}
		all = append(all, next)
	}
	return all
}

func reasonsOf(d *report.Document, t *report.Test) []string {
	reasons := []string{t.Summary}
	for _, found := range d.Defects(t.Name) {
		if found.Fails() {
			reasons = append(reasons, cmp.Or(found.Description, found.Fault)+": "+found.Reason)
		}
	}
	return reasons
}

func resultOf(verdict string, d *report.Document) result {
	r := result{verdict: verdict, defects: defectsOf(d)}
	tests := d.Tests // from mqlab.yaml, or for several kinds of message
	if d.Test != nil {
		tests = []report.Test{*d.Test}
	}
	held, partial := len(tests) > 0, false
	for _, t := range tests {
		r.conditions, r.starts = append(r.conditions, t.Conditions...), r.starts+t.Starts
		r.reasons = append(r.reasons, reasonsOf(d, &t)...)
		held, partial = held && t.Outcome == assert.Held, partial || t.Partial || t.Dry
	}
	if held && verdict != tooSlow { // the exit code of PASSED depends on the flags
		r.verdict = report.Passing(partial)
	}
	for _, run := range d.Runs {
		if run.Report == nil || run.Report.Finding == nil {
			continue
		}
		f := run.Report.Finding
		if f.Where != "" && f.ExposedBy == "" {
			r.faults++
		}
		// A lab reports only its gravest finding. A lab that aims at later and later moments must miss the last.
		if tests == nil && f.Outcome == evidence.NotReached {
			r.verdict = safe
		}
		if f.Fails() {
			r.failures = append(r.failures, failureOf(f))
		}
	}
	return r
}

func set(words []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(words))), " ")
}

func (r result) String() string {
	if r.failures == nil && len(r.conditions) > 0 {
		return r.verdict + " with conditions: " + set(r.conditions)
	}
	return strings.TrimSpace(r.verdict + " " + set(r.failures))
}

func (t truth) failure() string { return t.Hazard + "/" + t.Cause }

func (t truth) String() string {
	if t.Verdict == notSafe {
		return notSafe + " " + t.failure()
	}
	return result{verdict: t.Verdict, conditions: t.Conditions}.String()
}

// matchesAt reports whether the truth matches with one of these lines instead of its own.
func (t truth) matchesAt(lines []string, r result) bool {
	return slices.ContainsFunc(lines, func(line string) bool {
		t.Line = line
		return t.matches(r)
	})
}

// matches allows further failures of the true defect, because one bug usually fails under several hazards.
func (t truth) matches(r result) bool {
	if t.Verdict == notSafe {
		return r.verdict == notSafe && slices.Contains(r.failures, t.failure()) && t.misreport(r) == ""
	}
	return r.verdict == safe && set(r.conditions) == set(t.Conditions)
}

// misreport names a wrongly blamed baseline run, a wrong line or an unlisted defect, or returns "".
func (t truth) misreport(r result) string {
	if t.Hazard != baseline && slices.ContainsFunc(r.failures, needsNoFault) {
		return "the defect needs a fault, but mqlab blames the baseline run"
	}
	var lines []string
	for _, d := range r.defects {
		_, cause, _ := strings.Cut(d.failures[0], "/")
		switch {
		case slices.Contains(d.failures, t.failure()):
			lines = append(lines, d.line)
		case !d.assumable && !slices.Contains(t.Also, cause):
			return fmt.Sprintf("the truth does not list the defect %s at %s", d.failures[0], d.line)
		}
	}
	if lines != nil && !slices.Contains(lines, t.Line) {
		return fmt.Sprintf("the line is %s, and mqlab names %s", t.Line, strings.Join(lines, ", "))
	}
	if len(lines) > 1 && !slices.Contains(t.Also, t.Cause) {
		return fmt.Sprintf("one defect is reported %d times, at %s", len(lines), strings.Join(lines, ", "))
	}
	return ""
}

// status is the first word of a case's line. A word in capitals fails the run.
type status string

const (
	right      status = "right"
	stillWrong status = "known"
	lucky      status = "lucky" // right, and listed as unsteady
	wrong      status = "WRONG"
	fixed      status = "FIXED"  // right, but listed as wrong
	broken     status = "BROKEN" // the case could not run
)

func (s status) fails() bool {
	return slices.Contains([]status{wrong, fixed, broken, wrongSafe, falseAlarm}, s)
}

// compare returns the status of a case, and a remark for the developer.
func compare(c testCase, r result) (s status, remark string) {
	switch isRight := c.Truth.matches(r); {
	case c.known == nil && isRight:
		return right, ""
	case c.known == nil && slices.Contains(r.failures, c.Truth.failure()) && c.Truth.misreport(r) != "":
		return wrong, c.Truth.misreport(r)
	case c.known == nil:
		return wrong, "the truth is " + c.Truth.String() + ". " + c.Why
	case isRight && c.known.Unsteady:
		return lucky, "remove it from " + knownWrongFile + " if it is now right in every run"
	case isRight:
		return fixed, "remove it from " + knownWrongFile
	case c.known.Line != "" && !c.Truth.matchesAt(strings.Fields(c.known.Line), r):
		return wrong, "the truth is " + c.Truth.String() + ", and " + knownWrongFile + " expects it alone at " +
			strings.ReplaceAll(c.known.Line, " ", " or ")
	case c.known.Line != "":
		return stillWrong, "the line is " + c.Truth.Line + ". " + c.known.Why
	case c.known.Says != "" && c.known.Says != r.verdict:
		return wrong, "the truth is " + c.Truth.String() + ", and " + knownWrongFile + " expects " + c.known.Says
	}
	return stillWrong, "the truth is " + c.Truth.String() + ". " + c.known.Why
}
