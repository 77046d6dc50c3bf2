package report

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/scenario/source"
)

// Add appends the tests and the runs of another document.
func (d *Document) Add(other *Document) {
	for _, t := range other.tests() {
		t.Path = nil // holds indexes into the other document
		d.Tests = append(d.Tests, t)
	}
	d.Runs = append(d.Runs, other.Runs...)
}

func (d *Document) tests() []Test {
	if d.Test != nil {
		return []Test{*d.Test}
	}
	return d.Tests
}

// Overview writes a line for each test and for each lab that did not hold, and then the totals.
func (d *Document) Overview(w io.Writer) error {
	var b strings.Builder
	count := map[assert.Outcome]int{}
	line := func(name, text string) { b.WriteString(source.Printable(name+": "+text, ' ') + "\n") }
	for _, t := range d.Tests {
		if t.Dry && t.Outcome == assert.Held { // nothing has passed without a fault
			count[assert.Skipped]++
		} else {
			count[t.Standing()]++
		}
		line(t.Name, t.Verdict())
		for _, objection := range t.Objection() {
			b.WriteString(source.Printable("  "+objection, ' ') + "\n")
		}
	}
	for _, r := range d.Runs {
		if r.Test != "" {
			continue
		}
		if count[r.Outcome]++; r.Outcome != assert.Held {
			line(r.name(), fmt.Sprintf("%s: %s", strings.ToLower(r.Outcome.Word()), cmp.Or(r.Error, r.Skip, r.Dir)))
		}
	}
	_, err := fmt.Fprintf(w, "\n%sRESULT: %d passed, %d failed, %d inconclusive, %d without a verdict, %d skipped\n", &b,
		count[assert.Held], count[assert.Violated], count[assert.Inconclusive], count[Failed], count[assert.Skipped])
	return err
}
