package blame

import (
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/observe/units"
)

// overlaps reports whether the harm comes from two handlers that have worked at once.
func (q *inquiry) overlaps() bool {
	switch q.finding.Cause {
	case "overwritten", "raced", "overran", "copied":
		return true
	case "invariant":
		return q.trial.Overlapped
	case "total-repeated", "left-over":
		return q.trial.SideBySide()
	}
	return false
}

// findRace returns the two handlers that have done the harm, or nil.
func (q *inquiry) findRace() *evidence.Race {
	if !q.overlaps() {
		return nil
	}
	run := q.experiment.Run(&q.history.Profile)
	if race := raceOf(run.Race(q.victim.Number, q.mayDamage)); race != nil {
		return race
	}
	if !q.losesSharedUpdate() {
		return nil
	}
	if q.index > 0 { // any two messages may have lost the update
		return raceOf(run.Race("", q.mayDamage))
	}
	race := raceOf(q.history.Experiment(0).Race(&q.history.Profile))
	if race != nil {
		race.InBatch = true
	}
	return race
}

func raceOf(attempts [2]steps.Attempt, found bool) *evidence.Race {
	if !found {
		return nil
	}
	race := &evidence.Race{}
	for _, a := range attempts {
		rival := evidence.Attempt{Number: a.Message}
		for _, s := range a.Steps {
			rival.Moments = append(rival.Moments, s.Positions...)
		}
		race.Rivals = append(race.Rivals, rival)
	}
	return race
}

// unguardedCheck blames a query and a change between which another handler has changed the same table.
func (q *inquiry) unguardedCheck() (_ evidence.Blame, found bool) {
	if !q.overlaps() {
		return evidence.Blame{}, false
	}
	proven := q.race != nil || q.causeIs("copied") // two copies meet within one instance
	switch pairs := q.unguardedPairs(); len(pairs) {
	case 0: // a function may hide the write
		if check := statement(q.Only(q.checks), evidence.RoleRead); check != nil {
			return alone(check), proven
		}
	case 1:
		p := pairs[0]
		b := between(statement(p.First, evidence.RoleRead), evidence.GapRival, statement(p.Second, evidence.RoleWrote))
		b.Table = p.Table
		return b, proven || q.isDamaged(p.Table)
	}
	return evidence.Blame{}, false
}

// unguardedPairs returns the queries without a lock that a handler follows with a change, as far as they can explain the finding.
func (q *inquiry) unguardedPairs() []units.Pair {
	pairs := slices.DeleteFunc(units.Pairs(q.One, "SELECT", "UPDATE", "INSERT", "DELETE"), func(p units.Pair) bool {
		return q.One[p.First].Locks() || q.Handler(p.First) != q.Handler(p.Second)
	})
	// An update is lost in the table that was read, while a check may guard any other work.
	if len(pairs) > 1 || !q.outcomeIs(evidence.Duplicated) {
		pairs = slices.DeleteFunc(pairs, func(p units.Pair) bool { return !q.isDamaged(p.Table) })
	}
	if len(pairs) > 1 && q.causeIs("overwritten") { // the other tables differ as a consequence
		pairs = slices.DeleteFunc(pairs, func(p units.Pair) bool { return !updates(q.One[p.Second]) })
	}
	return pairs
}

func updates(m moment.Moment) bool {
	verb, _ := units.Table(m)
	return verb == "UPDATE"
}

// checks reports whether a moment reads a table in which the finding shows, without a lock.
func (q *inquiry) checks(m moment.Moment) bool {
	switch {
	case !m.Reads, m.Upkeep, m.Locks():
		return false
	}
	_, table := units.Table(m)
	return q.isDamaged(table)
}
