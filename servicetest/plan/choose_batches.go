package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Batches reports whether the program has stored or acknowledged several messages at once, or has worked on one
// before the ack of another.
func Batches(p *history.Profile) bool {
	return slices.ContainsFunc(p.Many, joinsMessages) || p.Acks() && overlaps(p.Many)
}

// joinsMessages ignores files, because a page or a whole file also holds the messages that were stored earlier.
func joinsMessages(m moment.Moment) bool {
	if m.Verb == moment.Ack {
		return len(m.Numbers) > 1
	}
	return m.Verb == moment.Send && units.HandlerChanges(m) && len(m.About) > 1
}

// overlaps reports whether changes have mentioned two messages, of which neither had its ack yet.
func overlaps(l moment.Line) bool {
	owed, begun := map[string]bool{}, map[string]bool{}
	for _, m := range l {
		for _, number := range m.Numbers {
			switch {
			case m.Arrives():
				owed[number] = true
			case !m.Works():
				delete(owed, number)
				delete(begun, number)
			case owed[number] && m.Changes():
				begun[number] = true
			}
		}
		if len(begun) > 1 {
			return true
		}
	}
	return false
}

// AmidBatch returns a position for each distinct change that several messages make one after the other. It is the
// middle one, or the next that follows another message in its transaction. Commits have an error of their own.
func AmidBatch(steps moment.Line) (points []int) {
	fallible := func(m moment.Moment) bool {
		statement := units.ToStore(m) && !m.Commits()
		return statement && units.BeginsChange(m) && !m.Relayed
	}
	followsOthers := func(i int) bool { return len(steps[i].About) > max(1, len(steps[i].Numbers)) }
	for _, first := range firstOfEach(steps, fallible, units.Kind) {
		alike := where(steps, func(m moment.Moment) bool { return fallible(m) && units.Kind(m) == units.Kind(steps[first]) })
		if later := alike[len(alike)/2:]; len(alike) > 1 {
			points = append(points, later[max(0, slices.IndexFunc(later, followsOthers))])
		}
	}
	return points
}

// LastUnits returns the ends of the units that the last of several messages has: the last share of each kind.
func LastUnits(p *history.Profile, steps moment.Line) (points []int) {
	ends, positions := UnitEnds(steps, func(int) bool { return false })
	count, taken := units.Count(ends), map[string]int{}
	for u, m := range slices.Backward(ends) {
		kind := units.Kind(m)
		share := min(timing.FewAlike, (count[kind]+timing.Several-1)/timing.Several)
		if isWork := worksBeyondChores(m) && !p.Bookkeeping(m); isWork && taken[kind] < share {
			points, taken[kind] = append(points, positions[u]), taken[kind]+1
		}
	}
	slices.Reverse(points)
	return points
}
