package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// Search crashes the program wherever it turns to something else, and then halves the distance
// between neighbours whose crashes have different results. crash injects a fault and describes
// the result; an empty description means that the fault did not strike. skipped counts the points
// beyond the limits.
func Search(p *history.Profile, c history.Choice, crash func(Fault) (string, error)) (skipped int, err error) {
	steps := p.One.Steps()
	points, skipped := limit(c, turningPoints(steps), timing.MostPoints)
	for i := range steps { // --only may name a point between two turning points
		if len(c.Only) > 0 && c.Selects("before "+label(steps, i)) {
			points = append(points, i)
		}
	}
	points = slices.Compact(slices.Sorted(slices.Values(points)))
	halvings := timing.MostHalvings
	if c.All {
		halvings = len(steps)
	}
	open, err := bisect(points, halvings, func(i int) (string, error) {
		f := at(labs.Injection{Name: "before "}, steps, i)
		f.Point = i + 1
		return crash(f)
	})
	return skipped + open, err
}

// Points returns the number of turning points of a single message.
func Points(p *history.Profile) int { return len(turningPoints(p.One.Steps())) }

// Occasional returns crashes around the work that only some of several messages cause.
func Occasional(p *history.Profile, c history.Choice) (faults []Fault, skipped int) {
	steps := p.Many.Steps()
	points, skipped := limit(c, occasional(steps), timing.MostOccasional)
	for _, i := range points {
		faults = append(faults, at(labs.Injection{Name: "before ", Messages: timing.Several}, steps, i))
	}
	return faults, skipped
}

// KindsAtWrites returns the kinds that a test tries at each of the handler's writes.
func KindsAtWrites(c history.Choice) []*fault.Kind {
	return slices.DeleteFunc(fault.Kinds(), func(k *fault.Kind) bool {
		return k.AtWrites == nil || k.Hazard == fault.Errors && !c.FailWrites
	})
}

// AtWrites returns faults of a kind at the turning points, for a single message and for a batch.
func AtWrites(p *history.Profile, c history.Choice, kind *fault.Kind) (faults []Fault, skipped int) {
	steps, points := writes(p, kind)
	points, skipped = limit(c, points, timing.MostPoints)
	for _, i := range slices.Sorted(slices.Values(points)) {
		for _, messages := range []int{0, timing.Several} {
			// The ack of a further message may cover the failed message.
			f := labs.Injection{Name: kind.AtWrites.Prefix, Messages: messages, Meanwhile: 1}
			f.Halt.How = string(kind.ID)
			faults = append(faults, at(f, steps, i))
		}
	}
	return faults, skipped
}

// writes returns the steps of a single message at which a kind can strike, and their turning
// points. The first provisional write of a transaction stands for the others.
func writes(p *history.Profile, kind *fault.Kind) (steps moment.Line, points []int) {
	var provisional []bool
	for _, m := range p.One {
		if step, possible := kind.Counts(m); possible {
			steps, provisional = append(steps, step), append(provisional, m.Provisional)
		}
	}
	return steps, slices.DeleteFunc(turningPoints(steps), func(i int) bool {
		return i > 0 && provisional[i-1] && provisional[i]
	})
}

func limit(c history.Choice, points []int, most int) (kept []int, skipped int) {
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
		names[i], objects[i] = m.Name(), " "+m.Object()
		count[names[i]]++
		count[objects[i]]++
	}
	atEdge := func(i int) bool { return i == 0 || i == len(steps)-1 }
	for i, m := range steps {
		// Two commits or two encrypted requests look alike, but seldom are.
		opaque := m.Text == "" || m.Text == "COMMIT"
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
func occasional(many moment.Line) (points []int) {
	kind := func(m moment.Moment) string {
		words := strings.Fields(m.Name())
		return strings.Join(words[:min(len(words), timing.KindWords)], " ")
	}
	count := map[string]int{}
	for _, m := range many {
		count[kind(m)]++
	}
	for i, m := range many {
		if m.Works() && count[kind(m)] < timing.Several {
			count[kind(m)] = timing.Several // once is enough
			points = append(points, i, min(i+1, len(many)-1))
		}
	}
	return slices.Compact(points)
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
