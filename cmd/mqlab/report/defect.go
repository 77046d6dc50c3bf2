package report

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/evidence"
)

// Story tells what has happened in a fault that shows a defect.
type Story struct {
	Title     string        `json:"title"`
	Place     *moment.Frame `json:"place,omitempty" jsonschema:"the line of the user's code to look at first"`
	Steps     []Step        `json:"steps,omitempty" jsonschema:"the steps around the fault"`
	Notes     []string      `json:"notes,omitempty" jsonschema:"what the recovery did, and how the state differs"`
	Exception string        `json:"exception,omitempty" jsonschema:"an error that the program has printed"`
	Gaps      []string      `json:"gaps,omitempty" jsonschema:"faults that share one of these texts show the same defect"`
	Family    string        `json:"family,omitempty" jsonschema:"a fault without gaps counts for the first defect of its family"`
	Intricacy int           `json:"intricacy,omitempty" jsonschema:"the fault with the lowest value is the easiest to follow"`
	Path      []Step        `json:"-"` // the steps of a message, with the gap
}

// Step is something that the program does, or the gap in which the fault comes.
type Step struct {
	Gap    bool           `json:"gap,omitempty"`
	State  string         `json:"state,omitempty" jsonschema:"such as committed or not reached"`
	Text   string         `json:"text"`
	Frames []moment.Frame `json:"frames,omitempty" jsonschema:"innermost first"`
	Change *moment.Frame  `json:"change,omitempty" jsonschema:"for a commit: a statement of its transaction"`
}

// Defect is a mistake in the program, as the simplest of its faults shows it.
type Defect struct {
	*evidence.Finding
	*Story
	Others []Defect // the further faults
}

// Defects returns the defects of a test: the failures, and then the conditions.
func (d *Document) Defects(test string) (defects []Defect) {
	var all []Defect
	for _, r := range d.Runs {
		if r.Test == test && r.Report != nil && r.Report.Finding != nil && r.Report.Finding.Defective() {
			f := r.Report.Finding // the report of an earlier release has no stories
			all = append(all, Defect{Finding: f, Story: cmp.Or(r.Story, &Story{Title: f.Fault, Family: f.Cause})})
		}
	}
	slices.SortStableFunc(all, func(a, b Defect) int { return cmp.Or(a.rank()-b.rank(), a.Intricacy-b.Intricacy) })
	for _, next := range all {
		known := func(d Defect) bool { return slices.ContainsFunc(d.faults(), next.sameAs) }
		if i := slices.IndexFunc(defects, known); i >= 0 {
			defects[i].Others = append(defects[i].Others, next)
		} else {
			defects = append(defects, next)
		}
	}
	return defects
}

// rank puts a failure before a condition, and a fault that shows its gap before one that does not.
func (d Defect) rank() (rank int) {
	if !d.Fails() {
		rank += 2
	}
	if d.Gaps == nil {
		rank++
	}
	return rank
}

func (d Defect) faults() []Defect { return append([]Defect{d}, d.Others...) }

func (d Defect) sameAs(earlier Defect) bool {
	sameRemedy := d.Advice != "" && d.Advice == earlier.Advice
	switch {
	case sameRemedy && !d.Fails() && !earlier.Fails():
		return true
	case d.Gaps == nil, earlier.Gaps == nil:
		return sameRemedy || d.Family == earlier.Family && d.Outcome == earlier.Outcome
	}
	return slices.ContainsFunc(d.Gaps, func(gap string) bool { return slices.Contains(earlier.Gaps, gap) })
}
