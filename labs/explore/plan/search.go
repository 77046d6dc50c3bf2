package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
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
	open, err := bisect(points, halvings, func(u int) (string, error) { return crash(crashAt(u)) })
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
		return len(c.Only) > 0 && (c.Selects("before "+label(steps, i)) || c.Selects("before "+patternLabel(steps, i)))
	}
	ends, positions := unitsOf(steps, func(i int) bool { return c.All || named(i) })
	points = distinct(ends, moment.Moment.TakesEffect)
	points = append(points, slices.DeleteFunc(turningPoints(ends), func(u int) bool { return slices.Contains(points, u) })...)
	points, skipped = limit(c, points, timing.MostUnits)
	for u, i := range positions {
		if named(i) {
			points = append(points, u)
		}
	}
	crashAt = func(u int) Fault {
		f := at(labs.Injection{Name: "before "}, steps, positions[u])
		f.Point, f.Covers = positions[u]+1, equivalents(labs.Injection{Name: "before "}, steps, positions[u])
		return f
	}
	return crashAt, len(ends), slices.Compact(slices.Sorted(slices.Values(points))), skipped
}

// Occasional returns crashes around the work that only some of several messages cause.
func Occasional(p *history.Profile, c history.Choice) (faults []Fault, skipped int) {
	steps := p.Many.Steps()
	ends, positions := unitsOf(steps, func(int) bool { return c.All })
	points, skipped := limit(c, occasional(p.One, ends), timing.MostOccasional)
	for n, u := range points {
		points[n] = positions[u]
	}
	return atEach(c, labs.Injection{Name: "before ", Messages: timing.Several}, steps, points), skipped
}

// AtWrites returns faults of a kind at the turning points, for a single message and for a batch.
func AtWrites(p *history.Profile, c history.Choice, kind *fault.Kind) (faults []Fault, skipped int) {
	steps, points := writes(p, kind)
	if kind == fault.KillWorker && !c.All && len(c.Only) == 0 { // like any crash, this needs a single try for each unit
		points = distinct(steps, moment.Moment.TakesEffect)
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
func failing(kind *fault.Kind, messages int) labs.Injection {
	f := of(kind, kind.AtWrites.Prefix)
	f.Messages, f.Meanwhile = messages, 1
	return f
}

// of begins a fault of a kind.
func of(kind *fault.Kind, name string) labs.Injection {
	return labs.Injection{Name: name, Halt: labs.Strike{How: string(kind.ID)}}
}

// writes returns the steps of a single message at which a kind can strike, and their turning
// points. The first provisional write of a transaction stands for the others.
func writes(p *history.Profile, kind *fault.Kind) (steps moment.Line, points []int) {
	steps = counted(ownWork(p), kind)
	var provisional []bool
	for _, m := range ownWork(p) {
		if _, possible := kind.Counts(m); possible {
			provisional = append(provisional, m.Provisional)
		}
	}
	return steps, slices.DeleteFunc(turningPoints(steps), func(i int) bool {
		return i > 0 && provisional[i-1] && provisional[i]
	})
}

// counted returns the moments of a line at which a kind can strike.
func counted(l moment.Line, kind *fault.Kind) (steps moment.Line) {
	for _, m := range l {
		if step, possible := kind.Counts(m); possible {
			steps = append(steps, step)
		}
	}
	return steps
}

// mostInASearch bounds the faults of one kind. It is enough for a saga, because any that are left out rule out SAFE.
const mostInASearch = 16

// Limit bounds the faults of a further search.
func Limit(c history.Choice, faults []Fault) (kept []Fault, skipped int) {
	wanted := slices.DeleteFunc(slices.Clone(faults), func(f Fault) bool { return !f.Wanted(c) })
	return limit(c, wanted, mostInASearch)
}

func limit[T any](c history.Choice, points []T, most int) (kept []T, skipped int) {
	if c.All || len(points) <= most {
		return points, 0
	}
	return points[:most], len(points) - most
}

// turningPoints returns the steps that differ from their predecessors, the rarest first. A
// crash there tries the state that the preceding step has left.
func turningPoints(steps moment.Line) (points []int) {
	names, objects := make([]string, len(steps)), make([]string, len(steps))
	count := map[string]int{}
	for i, m := range steps {
		names[i], objects[i] = cmp.Or(m.Operation, m.Name()), " "+m.Object()
		count[names[i]]++
		count[objects[i]]++
	}
	atEdge := func(i int) bool { return i == 0 || i == len(steps)-1 }
	for i, m := range steps {
		// Two commits or two encrypted requests look alike, but seldom are.
		opaque := m.Operation == "" && (m.Text == "" || m.Text == "COMMIT")
		turns := atEdge(i) || names[i] != names[i-1]
		mayDiffer := opaque || count[names[i]] <= timing.FewAlike
		if turns || mayDiffer {
			points = append(points, i)
		}
	}
	rarity := func(of []string, i int) int {
		if atEdge(i) || !steps[i].Works() {
			return 0
		}
		return min(count[of[i]], count[of[i-1]])
	}
	slices.SortStableFunc(points, func(a, b int) int {
		return cmp.Or(
			cmp.Compare(rarity(objects, a), rarity(objects, b)),
			cmp.Compare(rarity(names, a), rarity(names, b)))
	})
	return points
}

// occasional returns the steps around the work that not every message causes, such as a
// snapshot after every fifth message or the commit of a batch.
func occasional(one, many moment.Line) (points []int) {
	kind := func(m moment.Moment) string {
		words := strings.Fields(cmp.Or(m.Operation, m.Name()))
		// Under TLS only the size tells two requests apart.
		return fmt.Sprint(words[:min(len(words), timing.KindWords)], m.Encrypted)
	}
	count := map[string]int{}
	for _, m := range many {
		count[kind(m)]++
	}
	for i, m := range many {
		if m.Works() && !m.Chore && !m.Log && count[kind(m)] < timing.Several && !likeOne(one, many, i) {
			count[kind(m)] = timing.Several // once is enough
			points = append(points, i, min(i+1, len(many)-1))
		}
	}
	return slices.Compact(points)
}

// likeOne reports whether a relay does for several messages what it does for a single one, so that the search
// has tried this state. It would not, if it removed an event that it has yet to publish.
func likeOne(one, many moment.Line, i int) bool {
	m := many[i]
	relays := func(o moment.Moment) bool { return o.Relayed && units.Kind(o) == units.Kind(m) }
	unpublished := func(number string) bool {
		return !slices.ContainsFunc(many[:i+1], func(o moment.Moment) bool {
			return o.Verb == moment.Publish && slices.Contains(o.Numbers, number)
		})
	}
	return slices.ContainsFunc(one, relays) && !slices.ContainsFunc(m.About, unpublished)
}

// bisect crashes at all points, and then between neighbours of different classes. An empty
// class means that the crash did not happen. open counts the pairs that are left after all halvings.
func bisect(points []int, halvings int, crash func(int) (class string, err error)) (open int, err error) {
	class := map[int]string{}
	var pairs [][2]int
	for i, p := range points {
		if class[p], err = crash(p); err != nil {
			return 0, err
		}
		if i > 0 {
			pairs = append(pairs, [2]int{points[i-1], p})
		}
	}
	for ; len(pairs) > 0; pairs = pairs[1:] {
		a, b := pairs[0][0], pairs[0][1]
		noDifference := class[a] == class[b] || class[a] == "" || class[b] == ""
		if b-a < 2 || noDifference {
			continue
		}
		if len(class) >= len(points)+halvings {
			open++
			continue
		}
		middle := (a + b) / 2
		if class[middle], err = crash(middle); err != nil {
			return 0, err
		}
		pairs = append(pairs, [2]int{a, middle}, [2]int{middle, b})
	}
	return open, nil
}
