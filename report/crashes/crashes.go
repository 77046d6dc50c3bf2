// Package crashes answers "Where must this consumer not die?" from runs that differ in their design and their crash point.
package crashes

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
)

// Question is the title of a table.
const Question = "Where must this consumer not die?"

// Outcome is the worst that a crash has done to any message of a run.
type Outcome string

// The outcomes.
const (
	Once       Outcome = "once"
	Lost       Outcome = "LOST"
	Duplicated Outcome = "DUPLICATED"
	Unknown    Outcome = "unknown" // the run is missing, or proves none of the others
)

// OutcomeOf returns the outcome of a run. The report may be nil.
func OutcomeOf(r *assert.Report) Outcome {
	if r == nil {
		return Unknown
	}
	count := map[assert.Fate]int{}
	for _, e := range r.Account {
		count[e.Fate]++
	}
	switch {
	case count[assert.Lost] > 0:
		return Lost
	case count[assert.Duplicated] > 0:
		return Duplicated
	case count[assert.Once] == max(1, len(r.Account)):
		return Once
	}
	return Unknown
}

// Cell is the outcome of a design that crashes at a checkpoint.
type Cell struct {
	scenario.Change
	Outcome Outcome
}

// Table lists the cells design by design, each in the order of its checkpoints.
type Table []Cell

// Plan returns the crashes to try for some designs.
func Plan(designs []string) (all []scenario.Change) {
	for _, name := range designs {
		for _, at := range scenario.Designs()[name].First {
			all = append(all, scenario.Change{Design: name, At: at})
		}
	}
	return all
}

// Designs returns the names of the rows.
func (t Table) Designs() (names []string) {
	for _, c := range t {
		names = append(names, c.Design)
	}
	return slices.Compact(names)
}

// Checkpoints returns the columns, in the order of a correct consumer.
func (t Table) Checkpoints() []gate.Checkpoint {
	return slices.DeleteFunc(gate.Checkpoints(), func(at gate.Checkpoint) bool {
		return !slices.ContainsFunc(t, func(c Cell) bool { return c.At == at })
	})
}

// Index returns the position of a cell, or -1 if the design does not pass the checkpoint.
func (t Table) Index(design string, at gate.Checkpoint) int {
	return slices.IndexFunc(t, func(c Cell) bool { return c.Design == design && c.At == at })
}

// Print writes the table, or a list of the dangerous checkpoints if the table is too wide.
func (t Table) Print(w io.Writer, width report.Width) error {
	text := t.grid()
	tooWide := func(line string) bool { return len(line) > int(width) }
	if width != report.Unlimited && slices.ContainsFunc(strings.Split(text, "\n"), tooWide) {
		text = t.list()
	}
	_, err := io.WriteString(w, text)
	return err
}

func (t Table) grid() string {
	sides, steps := "", "design"
	for _, at := range t.Checkpoints() {
		side, step, _ := strings.Cut(string(at), "-")
		sides, steps = sides+"\t"+side, steps+"\t"+step
	}
	lines := []string{sides, steps}
	for _, design := range t.Designs() {
		line := design
		for _, at := range t.Checkpoints() {
			word := Outcome("-")
			if i := t.Index(design, at); i >= 0 {
				word = t[i].Outcome
			}
			line += "\t" + string(word)
		}
		lines = append(lines, line)
	}
	return aligned(lines)
}

func (t Table) list() string {
	var lines []string
	for _, design := range t.Designs() {
		name := design
		for _, c := range t {
			if c.Design == design && c.Outcome != Once {
				lines, name = append(lines, fmt.Sprintf("%s\t%s\t%s", name, c.Outcome, c.At)), ""
			}
		}
		if name != "" {
			lines = append(lines, fmt.Sprintf("%s\t%s\teverywhere", name, Once))
		}
	}
	return aligned(lines)
}

func aligned(lines []string) string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, strings.Join(lines, "\n")) //nolint:errcheck // writes to memory cannot fail
	w.Flush()                                  //nolint:errcheck // as above
	return b.String()
}
