package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Search crashes the program before each unit of a message's path. Of many like units it tries the first, and
// then halves the distance between neighbours whose crashes have different results. crash injects a fault and
// describes the result; an empty description means that the fault did not strike. skipped counts the points
// beyond the limits.
func Search(p *history.Profile, c history.Choice, crash func(Fault) (string, error)) (skipped int, err error) {
	crashAt, _, points, skipped := searched(p, c)
	halvings := timing.MostHalvings
	if c.All {
		halvings = len(p.One.Steps())
	}
	open, err := Bisect(points, halvings, func(u int) (string, error) { return crash(crashAt(u)) })
	return skipped + open, err
}

// Crashes returns the faults with which the search begins, and those that a halving may add.
func Crashes(p *history.Profile, c history.Choice) (certain, possible []Fault) {
	crashAt, count, points, _ := searched(p, c)
	for u := range count {
		if slices.Contains(points, u) {
			certain = append(certain, crashAt(u))
		} else {
			possible = append(possible, crashAt(u))
		}
	}
	return certain, possible
}

// searched returns the crash before each unit, the number of units, and those at which the search begins.
func searched(p *history.Profile, c history.Choice) (crashAt func(int) Fault, count int, points []int, skipped int) {
	steps := p.One.Steps()
	named := func(i int) bool { // --only may name any step
		if len(c.Only) == 0 {
			return false
		}
		return selected(c, Both("before ", steps, i))
	}
	ends, positions := UnitEnds(steps, func(i int) bool { return c.All || named(i) })
	points = Distinct(ends, moment.Moment.TakesEffect)
	points = append(points, slices.DeleteFunc(TurningPoints(ends), func(u int) bool { return slices.Contains(points, u) })...)
	points, skipped = limit(c, points, timing.MostUnits)
	for u, i := range positions {
		if named(i) {
			points = append(points, u)
		}
	}
	crashAt = func(u int) Fault {
		f := at(scenario.Injection{Name: "before "}, steps, positions[u])
		f.Point, f.Covers = positions[u]+1, Equivalents(scenario.Injection{Name: "before "}, steps, positions[u])
		return f
	}
	return crashAt, len(ends), slices.Compact(slices.Sorted(slices.Values(points))), skipped
}

// Occasional returns crashes around the work that only some of several messages cause.
func Occasional(p *history.Profile, c history.Choice) (faults []Fault, skipped int) {
	steps := p.Many.Steps()
	ends, positions := UnitEnds(steps, func(int) bool { return c.All })
	points, skipped := limit(c, occasionalSteps(p.One, ends), timing.MostOccasional)
	for n, u := range points {
		points[n] = positions[u]
	}
	return atEach(c, scenario.Injection{Name: "before ", Messages: timing.Several}, steps, points), skipped
}

// AtWrites returns faults of a kind at the turning points, for a single message and for a batch.
func AtWrites(p *history.Profile, c history.Choice, kind *fault.Kind) (faults []Fault, skipped int) {
	steps, points := Writes(p, kind)
	if kind == fault.KillWorker && !wantsSpares(c) { // like any crash, this needs a single try for each unit
		points = Distinct(steps, moment.Moment.TakesEffect)
	}
	points, skipped = limit(c, points, timing.MostPoints)
	for _, i := range slices.Sorted(slices.Values(points)) {
		for _, messages := range []int{0, timing.Several} {
			faults = append(faults, at(failing(kind, messages), steps, i))
		}
	}
	return faults, skipped
}

// failing begins a fault in which only the work fails. The ack of a further message may cover the
// failed message, and that message shows whether the program still works.
func failing(kind *fault.Kind, messages int) scenario.Injection {
	f := of(kind, kind.AtWrites.Prefix)
	f.Messages, f.Meanwhile = messages, 1
	return f
}

// of begins a fault of a kind.
func of(kind *fault.Kind, name string) scenario.Injection {
	return scenario.Injection{Name: name, Halt: scenario.Strike{How: string(kind.ID)}}
}

// mostInASearch bounds the faults of one kind. It is enough for a saga, because any that are left out rule out SAFE.
const mostInASearch = 16

// Limit bounds the faults of a further search.
func Limit(c history.Choice, faults []Fault) (kept []Fault, skipped int) {
	wanted := slices.DeleteFunc(slices.Clone(faults), func(f Fault) bool { return f.Spare && !wantsSpares(c) })
	return limit(c, wanted, mostInASearch)
}

func limit[T any](c history.Choice, points []T, most int) (kept []T, skipped int) {
	if c.All || len(points) <= most {
		return points, 0
	}
	return points[:most], len(points) - most
}
