package report

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// Story tells what has happened in a fault that shows a defect.
type Story struct {
	Title     string        `json:"title"`
	Place     *moment.Frame `json:"place,omitempty" jsonschema:"the line of the user's code to look at first"`
	Steps     []Step        `json:"steps,omitempty" jsonschema:"the steps around the fault"`
	Notes     []string      `json:"notes,omitempty" jsonschema:"further facts, such as how the state differs"`
	Exception string        `json:"exception,omitempty" jsonschema:"an error that the program has printed"`
	Gaps      []string      `json:"gaps,omitempty" jsonschema:"faults that share one of these texts show the same defect"`
	Family    string        `json:"family,omitempty" jsonschema:"a fault without gaps counts for the first defect of its family"`
	Stretch   int           `json:"stretch,omitempty" jsonschema:"faults with different numbers show different defects, unless they blame the same line"`
	Overwrite string        `json:"overwrite,omitempty" jsonschema:"a column that a late message of a life cycle has changed; faults that share it show the same defect"`
	InBatch   bool          `json:"inBatch,omitempty" jsonschema:"the fault has struck amid several messages; it counts for an earlier defect with the same cause and damage"`
	InLibrary bool          `json:"inLibrary,omitempty" jsonschema:"the fault has struck a step that no line of the user's code makes"`
	Exposure  string        `json:"exposure,omitempty" jsonschema:"what the fault does"`
	Intricacy int           `json:"intricacy,omitempty" jsonschema:"the fault with the lowest value is the easiest to follow"`

	Comparison *Comparison `json:"comparison,omitempty" jsonschema:"the steps of the harmed message beside those without the fault, or the two instances of a race"`
	Diff       []Change    `json:"diff,omitempty" jsonschema:"the values and rows that differ"`
	Sides      string      `json:"sides,omitempty" jsonschema:"what the diff compares, if not the runs without and with the fault"`
}

// DiffTitle names the two sides of the diff.
func (s *Story) DiffTitle() string {
	return "Difference (" + cmp.Or(s.Sides, "- without the fault, + with it") + ")"
}

// Comparison shows where two runs of a message part.
type Comparison struct {
	Message string `json:"message,omitempty" jsonschema:"the ID; absent for a race"`
	Left    string `json:"left" jsonschema:"the heading of a column"`
	Right   string `json:"right"`
	Rows    []Row  `json:"rows"`
}

// Row is a step in one or both columns, or an event.
type Row struct {
	Place   *moment.Frame `json:"at,omitempty" jsonschema:"the line that makes the step"`
	Left    string        `json:"left,omitempty"`
	Right   string        `json:"right,omitempty"`
	Event   string        `json:"event,omitempty" jsonschema:"something that happens to the program, such as the fault"`
	Differs bool          `json:"differs,omitempty"`
}

// Cut is the event of a row that stands for several.
const Cut = "…"

// Change is a value or a row that differs.
type Change struct {
	Place string `json:"place"`
	Want  string `json:"want,omitempty" jsonschema:"without the fault"`
	Got   string `json:"got,omitempty" jsonschema:"with the fault"`
	Text  string `json:"text" jsonschema:"the same as a sentence"`
}

// Step is something that the program does, or the gap in which the fault comes.
type Step struct {
	Gap    bool           `json:"gap,omitempty"`
	State  string         `json:"state,omitempty" jsonschema:"such as committed or not reached"`
	Text   string         `json:"text"`
	Frames []moment.Frame `json:"frames,omitempty" jsonschema:"the handler's line, and its caller"`
	Change *moment.Frame  `json:"change,omitempty" jsonschema:"for a commit: a statement of its transaction"`
}

// Defect is a mistake in the program, as the simplest of its faults shows it.
type Defect struct {
	*evidence.Finding
	*Story
	Others []Defect // the further faults
}

// Defects returns the defects of a test: the failures, and then the conditions, each with the worst first.
func (d *Document) Defects(test string) (defects []Defect) {
	var all []Defect
	for _, r := range d.Runs {
		if r.Test == test && r.Report != nil && r.Report.Finding != nil && r.Report.Finding.Defective() {
			f := r.Report.Finding // the report of an earlier release has no stories
			all = append(all, Defect{Finding: f, Story: cmp.Or(r.Story, &Story{Title: f.Fault, Family: f.Cause})})
		}
	}
	slices.SortStableFunc(all, func(a, b Defect) int { return cmp.Or(a.rank()-b.rank(), a.Intricacy-b.Intricacy, byGravity(a, b)) })
	for _, next := range all {
		known := func(d Defect) bool {
			return !slices.ContainsFunc(d.faults(), next.apartFrom) && slices.ContainsFunc(d.faults(), next.sameAs)
		}
		if i := slices.IndexFunc(defects, known); i >= 0 {
			defects[i].Others = append(defects[i].Others, next)
		} else {
			defects = append(defects, next)
		}
	}
	slices.SortStableFunc(defects, func(a, b Defect) int { return cmp.Or(a.urgency()-b.urgency(), byGravity(a, b)) })
	return defects
}

func byGravity(a, b Defect) int { return verdict.Gravity(b.Finding) - verdict.Gravity(a.Finding) }

// urgency puts the failures in the user's code first, because the user can mend those, and the conditions last.
func (d Defect) urgency() int {
	inUsersCode := func(f Defect) bool { return f.Stretch > 0 && !f.InLibrary }
	switch {
	case !d.Fails():
		return 3
	case d.Assumable != nil:
		return 2
	case d.InLibrary && !slices.ContainsFunc(d.faults(), inUsersCode):
		return 1
	}
	return 0
}

// rank puts a failure that no assumption rules out first, and a condition last. Among equals, a fault that shows its gap
// comes before one that does not.
func (d Defect) rank() (rank int) {
	switch {
	case !d.Fails():
		rank = 4
	case d.Assumable != nil:
		rank = 2
	}
	if d.Gaps == nil {
		rank++
	}
	return rank
}

// isConditional reports whether only some deployments can meet a fault.
func (d Defect) isConditional() bool { return !d.Fails() || d.Assumable != nil }

func (d Defect) faults() []Defect { return append([]Defect{d}, d.Others...) }

// SharesFaultWith reports whether a fault has found both defects, which may be from different times of a test.
func (d Defect) SharesFaultWith(other Defect) bool {
	return slices.ContainsFunc(d.faults(), func(f Defect) bool {
		return slices.ContainsFunc(other.faults(), func(o Defect) bool { return o.Fault == f.Fault })
	})
}

// isNoCureFor reports whether a fault shows an early ack, and another one a message that the program has given up after an
// error. A later ack would still follow that error.
func (d Defect) isNoCureFor(other Defect) bool {
	return d.Family == "acked-early" && (other.Family == "error-swallowed" || other.Family == "retries-exhausted")
}

// apartFrom reports whether two faults need different cures, or else whether a harmless crash lies between them, and they blame
// different steps.
func (d Defect) apartFrom(other Defect) bool {
	if d.isNoCureFor(other) || other.isNoCureFor(d) {
		return true
	}
	if d.Stretch == 0 || other.Stretch == 0 || d.Stretch == other.Stretch {
		return false
	}
	sameStep := d.Gaps != nil && other.Gaps != nil && d.Gaps[0] == other.Gaps[0]
	return !sameStep
}

// sharesGapWith reports whether two faults have struck in the same stretch and blame the same line, whatever their harm.
func (d Defect) sharesGapWith(other Defect) bool {
	if d.Place == nil || other.Place == nil {
		return false
	}
	return d.Stretch > 0 && d.Stretch == other.Stretch && d.Place.String() == other.Place.String()
}

// harmsLike reports whether a fault amid several messages has done the same damage as another fault. The harmed message
// may have been at any step when the fault struck, so the damage is a better guide than the blamed line.
func (d Defect) harmsLike(earlier Defect) bool {
	return d.InBatch && d.Cause == earlier.Cause && d.damagesLike(earlier)
}

// duplicatesLike reports whether two faults have repeated the same work, whichever line each of them blames. The later
// of two crashes repeats what the earlier does, and perhaps more.
func (d Defect) duplicatesLike(earlier Defect) bool {
	areDuplicates := d.Outcome == evidence.Duplicated && earlier.Outcome == d.Outcome
	return areDuplicates && (d.damagesPartOf(earlier) || earlier.damagesPartOf(d))
}

func (d Defect) damagesPartOf(other Defect) bool {
	isSpared := func(a Change) bool {
		return !slices.ContainsFunc(other.Diff, func(b Change) bool { return a.Place == b.Place })
	}
	return d.Diff != nil && !slices.ContainsFunc(d.Diff, isSpared)
}

func (d Defect) damagesLike(other Defect) bool {
	return d.Diff != nil && slices.EqualFunc(d.Diff, other.Diff, func(a, b Change) bool { return a.Place == b.Place })
}

func (d Defect) sameAs(earlier Defect) bool {
	sameRemedy := d.Advice != "" && d.Advice == earlier.Advice
	sameOverwrite := d.Overwrite != "" && d.Overwrite == earlier.Overwrite
	switch {
	case sameRemedy && d.isConditional() && earlier.isConditional():
		return true
	case d.sharesGapWith(earlier), d.harmsLike(earlier), sameOverwrite, sameRemedy && d.duplicatesLike(earlier):
		return true
	case d.Gaps == nil, earlier.Gaps == nil:
		return sameRemedy || d.Family == earlier.Family && d.Outcome == earlier.Outcome
	}
	return slices.ContainsFunc(d.Gaps, func(gap string) bool { return slices.Contains(earlier.Gaps, gap) })
}
