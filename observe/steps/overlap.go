package steps

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
)

// Overlap is Race for the threads or the transactions of a single instance. It finds a handler that has read a contested
// table without a lock before another handler's update of that table, and has then updated it too.
func Overlap(l moment.Line, contested func(table string) bool) (race [2]Attempt, found bool) {
	type update struct{ read, write int }
	var earlier []update
	for i, m := range l {
		verb, table := units.Table(m)
		if verb != "UPDATE" || m.Unchanged || m.Failed || !contested(table) {
			continue
		}
		own := update{readBefore(l, i), i}
		if own.read == None || l[own.read].Locks() {
			continue
		}
		for _, other := range earlier {
			_, otherTable := units.Table(l[other.write])
			distinct := other.read != own.read && l[other.write].Unit != m.Unit
			if distinct && otherTable == table && own.read < other.write {
				return [2]Attempt{attemptAt(l, other.read, other.write), attemptAt(l, own.read, own.write)}, true
			}
		}
		earlier = append(earlier, own)
	}
	return race, false
}

// readBefore returns the position of the query on which an update may rest, or None.
func readBefore(l moment.Line, update int) int {
	write := l[update]
	_, table := units.Table(write)
	for i, m := range slices.Backward(l[:update]) {
		sameHandler := m.Unit == write.Unit || !write.InTransaction && m.Thread == write.Thread
		if verb, read := units.Table(m); verb == "SELECT" && read == table && sameHandler {
			return i
		}
	}
	return None
}

// attemptAt returns a query and the unit of an update.
func attemptAt(l moment.Line, read, write int) Attempt {
	var unit units.Unit
	for i, m := range l {
		if i == read || m.Unit == l[write].Unit && m.Verb == moment.Send && Noteworthy(m) {
			unit.Positions, unit.Moments = append(unit.Positions, i), append(unit.Moments, m)
		}
	}
	return Attempt{Steps: []Action{{Unit: unit}}}
}
