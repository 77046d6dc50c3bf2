package plan

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// unitsOf returns the steps before which crashes leave different states, and their positions. Between two units
// nothing lasts, so the crash before a unit is also the crash after its predecessor. also adds further steps.
func unitsOf(steps moment.Line, also func(int) bool) (ends moment.Line, positions []int) {
	for i, m := range steps {
		if m.TakesEffect() && !amidOperation(steps, i) || also(i) {
			ends, positions = append(ends, m), append(positions, i)
		}
	}
	return ends, positions
}

// amidOperation reports whether a step lies inside a long run of sends without an answer, such as the lines
// of a mail under TLS. The first few sends of a run may be requests of their own, and the last one completes it.
func amidOperation(steps moment.Line, i int) bool {
	breaks := func(m moment.Moment) bool { return !m.Continues || m.Connection != steps[i].Connection }
	return i >= timing.FewAlike && i+1 < len(steps) && !slices.ContainsFunc(steps[i+1-timing.FewAlike:i+2], breaks)
}

// distinct returns the positions of the wanted steps without their repetitions. Steps that have no name may still
// come from different code, so the first few of those count.
func distinct(steps moment.Line, wanted func(moment.Moment) bool) (points []int) {
	count := map[string]int{}
	for i, kind := range units.Kinds(steps) {
		m := steps[i]
		if !wanted(m) || amidOperation(steps, i) {
			continue
		}
		nameless := m.Encrypted > 0 || m.Operation == "" && (m.Commits() || m.Verb == moment.Send && m.Text == "")
		if count[kind]++; count[kind] == 1 || nameless && count[kind] <= timing.FewAlike {
			points = append(points, i)
		}
	}
	return points
}

// withRepeats adds the first few repetitions of some changes within the same handler. A debit and a credit may use
// the same statement, and handle its error differently.
func withRepeats(steps moment.Line, points []int) []int {
	all, kinds := slices.Clone(points), units.Kinds(steps)
	for _, first := range points {
		for i, left := first+1, timing.FewAlike-1; i < len(steps) && left > 0; i++ {
			m := steps[i]
			named := m.Verb == moment.Send && m.Encrypted == 0 || m.Own && m.Text != ""
			if named && kinds[i] == kinds[first] && m.Handler == steps[first].Handler && m.Changes() && !m.Relayed {
				all, left = append(all, i), left-1
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// equivalents returns the names of the faults that earlier releases have planned in place of a fault at step i:
// those in the same unit, and those between that unit and the previous one.
func equivalents(in labs.Injection, steps moment.Line, i int) (names []string) {
	first, last := i, i
	for first > 0 && !steps[first-1].TakesEffect() {
		first--
	}
	for last+1 < len(steps) && !steps[last].TakesEffect() {
		last++
	}
	for j := max(first, i-timing.MostPoints); j <= min(last, i+timing.MostPoints); j++ {
		names = append(names, in.Name+label(steps, j), in.Name+patternLabel(steps, j))
	}
	return slices.Compact(names)
}

// Untried names the distinct units of work at which a crash or an error has not struck, because the plan has met
// its limit or the program has not come there again.
func Untried(p *history.Profile, trials []history.Trial) (names []string) {
	settled := map[string]bool{} // the judge reports a fault that was left out
	for _, t := range trials {
		settled[t.Fault.Name] = settled[t.Fault.Name] || t.Struck() || cmp.Or(t.NotTried, t.Missed) != ""
	}
	// Rare work and polls need not come again for the next message.
	inBatch := units.Count(p.Many)
	certain := func(m moment.Moment) bool {
		return m.Works() && !m.Chore && (m.Own || !m.Polled && inBatch[units.Kind(m)] >= timing.Several)
	}
	check := func(prefix string, steps moment.Line, points []int) {
		for _, i := range points {
			if name := label(steps, i); certain(steps[i]) && !settled[prefix+name] && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	steps := p.One.Steps()
	check("before ", steps, distinct(steps, moment.Moment.TakesEffect))
	check(fault.FailWrite.AtWrites.Prefix, counted(ownWork(p), fault.FailWrite), fallible(p))
	return slices.Clip(names[:min(len(names), timing.MostOfAKind)])
}
