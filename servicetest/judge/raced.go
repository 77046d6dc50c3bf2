package judge

import (
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
)

// A program may lose work in a race without any fault. A reference in which that has happened must not become the norm.

// RaceError is such a loss in the references of a fault. No fault can be judged then; see Judge.Adopt.
type RaceError struct{ finding Finding }

func (RaceError) Error() string { return "a run without a fault has lost work" }

// Adopt makes a race the finding of the baseline run. No other call to the judge may be in progress.
func (j *Judge) Adopt(race RaceError) { j.baseline, j.history.State.Gaps = race.finding, nil }

// requireNoRace takes two runs of the same script.
func (j *Judge) requireNoRace(plain, varied run.Recording) error {
	if f := j.raced(plain, varied); f.Messages != nil && j.verdict.Baseline(&f.Experiment) == evidence.Lost {
		return RaceError{f}
	}
	return nil
}

// raced returns a reference that lacks work which the other one has done, or zero. If only the varied one lacks it, and
// for all messages, its later clock may be the reason.
func (j *Judge) raced(plain, varied run.Recording) Finding {
	if f := j.lacking(plain, varied); f.Messages != nil {
		return f
	}
	f := j.lacking(varied, plain)
	if !slices.ContainsFunc(f.Messages, func(m history.Message) bool { return m.Differences == nil }) {
		return Finding{}
	}
	return f
}

func (j *Judge) lacking(reference, other run.Recording) Finding {
	c := comparison{differences: j.usual.Lacking(other.Changes(), reference.Changes())}
	if c.harm() == 0 {
		return Finding{}
	}
	f := j.experimentOf(reference, nil).finding(c)
	f.Trial.Comparison.Erratic = true
	return f
}

// doubtReference takes the harm from the differences of a message that has left more than in its reference, if that reference
// lacks work which the first ones have done for the same message. Each of its runs may have lost the race.
func (e *experiment) doubtReference(c comparison) (comparison, error) {
	if c.harm() == 0 {
		return c, nil
	}
	reference, err := e.reference(c.script)
	if err != nil {
		return c, err
	}
	isSentWhole := func(number string) bool {
		return slices.ContainsFunc(c.script.Messages(), func(m run.Message) bool { return m.Number == number && !m.SeedOnly && m.Parts == 0 })
	}
	c.differences = slices.Clone(c.differences)
	for _, lacks := range e.usual.Lacking(e.usual.End, reference.Changes()) {
		isDoneOnce := func(d compare.Difference) bool {
			return d.Number == lacks.Number && d.Place == lacks.Place && d.Surplus && d.Times == 0
		}
		if !isSentWhole(lacks.Number) || !slices.ContainsFunc(c.differences, isDoneOnce) {
			continue
		}
		for i, d := range c.differences {
			if d.Number == lacks.Number && d.Weight == compare.Harmful {
				c.differences[i].Weight = compare.Doubtful
				c.differences[i].Text += ", but the run without that fault lacks work that other such runs have done"
			}
		}
	}
	return c, nil
}
