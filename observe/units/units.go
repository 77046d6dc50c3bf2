// Package units finds the work of a message among everything else that a program does. A unit is whatever takes
// effect as a whole, and it belongs either to a message or to the background. It does no I/O.
//
// # Blind spots
//
//   - A poll that reports no changed row counts as empty, even if a trigger has fired, and the reading of a view counts as a
//     query.
//   - A file that is named like a log gets faults only if the program or a probe reads it. Otherwise it rules out SAFE.
package units

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
)

// Unit is a part of a line that takes effect as a whole.
type Unit struct {
	Positions []int // in the line
	Moments   moment.Line
}

// End returns the position of the unit's last moment.
func (u Unit) End() int { return u.Positions[len(u.Positions)-1] }

// Last returns the unit's last moment.
func (u Unit) Last() moment.Moment { return u.Moments[len(u.Moments)-1] }

func (u Unit) with(position int, m moment.Moment) Unit {
	return Unit{Positions: append(u.Positions, position), Moments: append(u.Moments, m)}
}

// Of returns the units of a line as the program means them, in the order in which they end. Each moment is in one of them.
func Of(l moment.Line) (all []Unit) {
	open := map[string]Unit{}
	for i, m := range l {
		switch {
		case InSQLite(m) && m.Commits():
			all = append(all, open[m.Database()].with(i, m))
			delete(open, m.Database())
		case InSQLite(m):
			open[m.Database()] = open[m.Database()].with(i, m)
		case m.Unit > 0:
			key := fmt.Sprint(m.Instance, m.Unit)
			open[key] = open[key].with(i, m)
		default:
			all = append(all, Unit{}.with(i, m))
		}
	}
	all = slices.AppendSeq(all, maps.Values(open))
	slices.SortFunc(all, func(a, b Unit) int { return a.End() - b.End() })
	return all
}

// Indivisible returns the units that a crash is sure not to split, among the moments at the chosen positions: each
// is a moment with the undoable changes before it on its connection. A transaction of MySQL is several such units,
// because a table may ignore the rollback.
func Indivisible(l moment.Line, chosen func(position int) bool) (all []Unit) {
	open := map[string]Unit{}
	for i, m := range l {
		if !chosen(i) {
			continue
		}
		open[m.Connection] = open[m.Connection].with(i, m)
		if !m.Undoable {
			all = append(all, open[m.Connection])
			delete(open, m.Connection)
		}
	}
	return all
}

func pick(l moment.Line, positions []int) (unit moment.Line) {
	for _, i := range positions {
		unit = append(unit, l[i])
	}
	return unit
}

// Kind returns the same text for all repetitions of a moment. The lines of a file are repetitions, and under TLS
// only the size tells two requests apart.
func Kind(m moment.Moment) string {
	switch {
	case m.Encrypted > 0:
		return fmt.Sprint(m.Target, " ", m.Encrypted)
	case m.Verb == moment.Send && m.Operation == "": // all Redis scripts and pipelines begin alike
		return m.Target + " " + m.Aim() + moment.General(m.Title)
	case ToStore(m):
		return m.Target + " " + m.Aim()
	}
	return m.Object()
}

// Kinds is Kind for each moment of a line, but it also tells statements with the same name apart, by their code,
// by their transactions, and by their parts of a life cycle.
func Kinds(l moment.Line) []string {
	kinds := make([]string, len(l))
	for _, unit := range Of(l) {
		var changes []string
		for _, m := range unit.Moments {
			if m.InTransaction && !slices.Contains(changes, m.Aim()) {
				changes = append(changes, m.Aim())
			}
		}
		for _, i := range unit.Positions {
			kinds[i] = Kind(l[i]) + fmt.Sprint(changes, l[i].Code, l[i].Part)
		}
	}
	return kinds
}

// Count counts the moments of a line by their kinds.
func Count(l moment.Line) map[string]int {
	count := map[string]int{}
	for _, m := range l {
		count[Kind(m)]++
	}
	return count
}

// writes reports whether a moment may change something.
func writes(m moment.Moment) bool { return m.Works() && !m.Reads && !m.Log && !m.Unchanged && !m.Rest }

// mentions reports whether a request or its answer has the number of any message.
func mentions(m moment.Moment) bool { return AboutMessage(m) || m.Fetched != nil }

// Without returns a line without the units that mention some messages and no others.
func Without(l moment.Line, numbers []string) moment.Line {
	var kept []int
	for _, unit := range Of(l) {
		var about []string
		for _, m := range unit.Moments {
			about = slices.Concat(about, m.About, m.Fetched)
		}
		if about == nil || slices.ContainsFunc(about, func(n string) bool { return !slices.Contains(numbers, n) }) {
			kept = append(kept, unit.Positions...)
		}
	}
	return pick(l, slices.Sorted(slices.Values(kept)))
}
