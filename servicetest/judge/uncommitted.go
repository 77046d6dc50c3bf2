package judge

import (
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/compare"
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
		if _, again := runs.varied.End().Uncommitted[m.Number]; open && again && hasChanged(step, runs.watched.Changes(), m.Number) {
			f.Messages[i].Uncommitted, lost = history.Uncommitted{Step: j.Hide.Text(step.Step), Place: step.Place}, true
		}
	}
	if !lost {
		return Finding{}
	}
	return f
}

// hasChanged reports whether an open step is known to have changed something. A lock alone does not show that. But the step
// is missing if the database has got nothing at all, or if a table has rows for all other messages and none for this one.
func hasChanged(step history.Uncommitted, stored *compare.Changes, number string) bool {
	if !step.Locked {
		return true
	}
	isUntouched := !slices.Contains(stored.Unread, step.Place)
	for id, t := range stored.Tables {
		if id.Store != step.Place {
			continue
		}
		isUntouched = false
		lacking := slices.DeleteFunc(slices.Clone(stored.Numbers), func(n string) bool { return mentions(t.After, n) })
		if len(stored.Numbers) > 1 && slices.Equal(lacking, []string{number}) {
			return true
		}
	}
	return isUntouched
}

func mentions(rows []store.Row, number string) bool {
	return slices.ContainsFunc(rows, func(r store.Row) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(r.Values)), func(value string) bool { return strings.Contains(value, number) })
	})
}

// rolledBack returns a gap for each SQLite database in which a transaction of each message has stored nothing. Its
// place is not the database, because --ignore would then leave out all the work.
func (j *Judge) rolledBack(runs *faultless) (gaps []history.Gap) {
	const why = "for every message, a transaction begins to write and stores nothing, so a commit may be missing"
	for _, database := range runs.watched.End().RolledBack {
		place := "an empty transaction in " + database
		if slices.Contains(runs.varied.End().RolledBack, database) && !j.test().Exempts(place) {
			gaps = append(gaps, history.Gap{Place: place, Why: why})
		}
	}
	return gaps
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
