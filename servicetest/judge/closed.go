package judge

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// A reference must not leave anything open, because every experiment would leave it open too.

// refusedSteps returns a gap for each write that a server has refused for every message.
func (j *Judge) refusedSteps(p *history.Profile) (gaps []history.Gap) {
	all := slices.Concat(p.First, p.One, p.Many)
	for _, m := range p.One {
		succeeds := func(o moment.Moment) bool { return !o.Failed && o.Code == m.Code && units.Kind(o) == units.Kind(m) }
		if !m.Failed || !plan.ChangesWork(p, m) || slices.ContainsFunc(all, succeeds) {
			continue
		}
		if step, place := stepAndPlace(m); !j.test().Exempts(place) {
			why := fmt.Sprintf("the server has refused %q for every message, so that work is never done", step)
			gaps = WithGaps(gaps, []history.Gap{{Place: place, Why: why}})
		}
	}
	return gaps
}

// uncommittedSteps returns a gap for each statement on a message's path whose transaction has no commit. The program may
// intend a rollback, and a function may only read, so neither is sure to be a loss.
func (j *Judge) uncommittedSteps(p *history.Profile) (gaps []history.Gap) {
	commits := func(m moment.Moment) bool { return m.Commits() || !m.Reads && !m.InTransaction }
	for _, unit := range units.Of(p.One) {
		if slices.ContainsFunc(unit.Moments, commits) {
			continue
		}
		for _, m := range unit.Moments {
			mayHaveChanged := m.SQL && plan.ChangesWork(p, m) && !m.Unchanged && !m.Failed
			if step, place := stepAndPlace(m); mayHaveChanged && !j.test().Exempts(place) {
				why := fmt.Sprintf("no commit follows %q, so whatever it writes is lost", step)
				gaps = WithGaps(gaps, []history.Gap{{Place: place, Why: why}})
			}
		}
	}
	return gaps
}

// stepAndPlace names a statement, and the place by which --ignore exempts it.
func stepAndPlace(m moment.Moment) (step, place string) {
	_, table := units.Table(m)
	step = cmp.Or(m.Operation, m.Label())
	return step, cmp.Or(table, step)
}

// writtenLogs returns a gap for each file that gets lines for the messages, and that is named like a log. The program never
// reads it, so a crash beside such a write is sure to lose or repeat a line. No fault needs to show that.
func (j *Judge) writtenLogs(p *history.Profile) (gaps []history.Gap) {
	inBatch := units.Count(p.Many)
	for _, m := range slices.Concat(p.First, p.One, p.Many) {
		isForMessages := m.Numbers != nil || inBatch[units.Kind(m)] >= timing.Several
		if !m.Log || m.Verb != "write" || !isForMessages {
			continue
		}
		if place := store.Family(m.Target); !j.test().Exempts(place) && !j.test().Ignores(m.Target) {
			const why = "the program writes there for its messages, so a crash can lose or repeat a line. It is named like a log"
			gaps = WithGaps(gaps, []history.Gap{{Place: place, Why: why, Log: true}})
		}
	}
	return gaps
}
