package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// UnitEnds returns the steps before which crashes leave different states, and their positions. Between two units
// nothing lasts, so the crash before a unit is also the crash after its predecessor. also adds further steps.
func UnitEnds(steps moment.Line, also func(int) bool) (ends moment.Line, positions []int) {
	endsUnit := map[int]bool{}
	for _, u := range units.Indivisible(steps, func(i int) bool { return !amidOperation(steps, i) }) {
		endsUnit[u.End()] = u.Last().TakesEffect()
	}
	for i, m := range steps {
		if endsUnit[i] || also(i) {
			ends, positions = append(ends, m), append(positions, i)
		}
	}
	return ends, positions
}

// amidOperation reports whether a step lies inside a long run of sends without an answer, such as the lines
// of a mail under TLS. The first few sends of a run may be requests of their own, and the last one completes it.
func amidOperation(steps moment.Line, i int) bool {
	if i < timing.FewAlike || i == len(steps)-1 {
		return false
	}
	breaks := func(m moment.Moment) bool { return !m.Continues || m.Connection != steps[i].Connection }
	return !slices.ContainsFunc(steps[i+1-timing.FewAlike:i+2], breaks)
}

// Distinct returns the positions of the wanted steps without their repetitions.
func Distinct(steps moment.Line, wanted func(moment.Moment) bool) (points []int) {
	count, kinds := map[string]int{}, units.Kinds(steps)
	for _, i := range where(steps, wanted) {
		if amidOperation(steps, i) {
			continue
		}
		count[kinds[i]]++
		if count[kinds[i]] <= mostAlike(steps[i]) {
			points = append(points, i)
		}
	}
	return points
}

// mostAlike returns how many steps of a kind count as distinct. Steps that have no name may come from different code.
func mostAlike(m moment.Moment) int {
	switch {
	case m.Encrypted > 0:
		return timing.FewAlike
	case m.Operation != "":
		return 1
	case m.Commits() || units.Unreadable(m):
		return timing.FewAlike
	}
	return 1
}

// WithRepeats adds the first few repetitions of some changes within the same handler. A debit and a credit may use
// the same statement, and handle its error differently.
func WithRepeats(steps moment.Line, points []int) []int {
	all, kinds := slices.Clone(points), units.Kinds(steps)
	type code struct {
		kind    string
		handler int
	}
	alike := map[code][]int{}
	for _, i := range where(steps, namedChange) {
		c := code{kinds[i], steps[i].Handler}
		alike[c] = append(alike[c], i)
	}
	for _, first := range points {
		repeats := alike[code{kinds[first], steps[first].Handler}]
		next, _ := slices.BinarySearch(repeats, first+1)
		all = append(all, repeats[next:min(len(repeats), next+timing.FewAlike-1)]...)
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// namedChange reports whether a step is a handler's change whose kind says what it does.
func namedChange(m moment.Moment) bool {
	if !units.HandlerChanges(m) {
		return false
	}
	if m.Verb == moment.Send && m.Encrypted == 0 {
		return true
	}
	return m.Own && m.Text != ""
}
