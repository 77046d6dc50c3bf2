// Package units finds the work of a message among everything else that a program does. A unit is whatever takes
// effect as a whole, and it belongs either to a message or to the background. It does no I/O.
package units

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
)

// Group returns the positions of the moments of each unit, in the order in which the units end.
func Group(l moment.Line) (units [][]int) {
	open := map[string]int{}
	for i, m := range l {
		key := fmt.Sprint(m.Instance, m.Unit)
		inSQLite := m.Verb != moment.Send && (m.Provisional || m.Commits())
		if inSQLite {
			key = m.Database()
		}
		if u, found := open[key]; found {
			units[u] = append(units[u], i)
		} else if units = append(units, []int{i}); m.Unit > 0 || inSQLite {
			open[key] = len(units) - 1
		}
		if inSQLite && m.Commits() {
			delete(open, key)
		}
	}
	slices.SortFunc(units, func(a, b []int) int { return a[len(a)-1] - b[len(b)-1] })
	return units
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
	case m.Verb == moment.Send || m.Commits():
		return m.Target + " " + m.Aim()
	}
	return m.Object()
}

// Kinds is Kind for each moment of a line, but it also tells statements with the same name apart, by their code,
// by their transactions, and by their parts of a life cycle.
func Kinds(l moment.Line) []string {
	kinds := make([]string, len(l))
	for _, unit := range Group(l) {
		var changes []string
		for _, m := range pick(l, unit) {
			if m.InTransaction && !slices.Contains(changes, m.Aim()) {
				changes = append(changes, m.Aim())
			}
		}
		for _, i := range unit {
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
func mentions(m moment.Moment) bool { return m.Numbers != nil || m.About != nil || m.Fetched != nil }

// Without returns a line without the units that mention some messages and no others.
func Without(l moment.Line, numbers []string) moment.Line {
	var kept []int
	for _, unit := range Group(l) {
		var about []string
		for _, m := range pick(l, unit) {
			about = slices.Concat(about, m.About, m.Fetched)
		}
		if about == nil || slices.ContainsFunc(about, func(n string) bool { return !slices.Contains(numbers, n) }) {
			kept = append(kept, unit...)
		}
	}
	return pick(l, slices.Sorted(slices.Values(kept)))
}
