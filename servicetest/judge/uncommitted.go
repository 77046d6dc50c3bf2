package judge

import (
	"maps"
	"slices"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
)

// A step that the program never commits is missing from the references too, so no comparison can show its loss.

// neverCommitted returns the plain reference if both references have come to rest with a step for the same message in
// an open transaction. A single run may have caught a timer in the middle of its work.
func (j *Judge) neverCommitted(runs *faultless) Finding {
	f, lost := j.experimentOf(runs.watched, nil).finding(comparison{}), false
	for i, m := range f.Messages {
		step, open := runs.watched.End().Uncommitted[m.Number]
		if _, again := runs.varied.End().Uncommitted[m.Number]; open && again {
			f.Messages[i].Uncommitted, lost = history.Uncommitted{Step: j.Hide.Text(step.Step), Place: step.Place}, true
		}
	}
	if !lost {
		return Finding{}
	}
	return f
}

// openTransactions returns a gap for each place in which only some runs without a fault have left a step uncommitted.
func openTransactions(runs ...run.Recording) (gaps []history.Gap) {
	for _, r := range runs {
		steps := r.End().Uncommitted
		for _, number := range slices.Sorted(maps.Keys(steps)) {
			why := "a run without a fault has ended before the commit of a step for a finished message"
			gaps = WithGaps(gaps, []history.Gap{{Place: steps[number].Place, Why: why}})
		}
	}
	return gaps
}
