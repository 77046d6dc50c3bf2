package report

import (
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/scenario/source"
)

// Standing returns the outcome that decides a test's exit code. A PASSED that the user has not accepted counts like
// INCONCLUSIVE.
func (t *Test) Standing() assert.Outcome {
	if t.Objection() != nil {
		return assert.Inconclusive
	}
	return t.Outcome
}

// Objection returns the lines that say why a PASSED fails the job, or nil. A part of a split test and a dry run have no
// verdict of their own.
func (t *Test) Objection() (lines []string) {
	isWhole := t.Part == nil && !t.Dry
	switch onlyPassed := isWhole && t.Outcome == assert.Held && t.Partial; {
	case !onlyPassed:
		return nil
	case t.RequireSafe:
		return []string{"the exit code is 4, because --require-safe is set, and " + t.Name + " is only PASSED"}
	case len(t.Waivers) == 0:
		return nil
	}
	lines = []string{"the exit code is 4, until you close each omission or accept it with its flag:"}
	for _, name := range t.Waivers {
		lines = append(lines, "  "+source.Shell("--waive", name))
	}
	return lines
}

// explained returns the summary with the objection.
func (t *Test) explained() string {
	return strings.Join(append([]string{t.Summary}, t.Objection()...), "\n")
}

// RequireSafe makes each test ask for SAFE, and reports whether any is only PASSED.
func (d *Document) RequireSafe() (onlyPassed bool) {
	require := func(t *Test) {
		t.RequireSafe = true
		onlyPassed = onlyPassed || t.Objection() != nil
	}
	if d.Test != nil {
		require(d.Test)
	}
	for i := range d.Tests {
		require(&d.Tests[i])
	}
	return onlyPassed
}
