package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Writes returns the steps of a single message at which a kind can strike, and their turning
// points. The first provisional write of a transaction stands for the others.
func Writes(p *history.Profile, kind *fault.Kind) (steps moment.Line, points []int) {
	steps = Counted(OwnWork(p), kind)
	var continues []bool
	inTransaction := false
	for _, m := range OwnWork(p) {
		if _, possible := kind.Counts(m); possible {
			continues = append(continues, inTransaction && m.Provisional)
			inTransaction = m.Provisional
		}
	}
	return steps, slices.DeleteFunc(TurningPoints(steps), func(i int) bool {
		return continues[i]
	})
}

// TurningPoints returns the steps that differ from their predecessors, the rarest first. A
// crash there tries the state that the preceding step has left.
func TurningPoints(steps moment.Line) (points []int) {
	names, objects := make([]string, len(steps)), make([]string, len(steps))
	count := map[string]int{}
	for i, m := range steps {
		names[i], objects[i] = cmp.Or(m.Operation, m.Name()), " "+m.Object()
		count[names[i]]++
		count[objects[i]]++
	}
	atEdge := func(i int) bool { return i == 0 || i == len(steps)-1 }
	for i, m := range steps {
		turns := atEdge(i) || names[i] != names[i-1]
		if turns || mayDiffer(m, count[names[i]]) {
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

// mayDiffer reports whether a step may come from other code than the steps with the same name, of which there are alike.
func mayDiffer(m moment.Moment, alike int) bool {
	switch {
	case alike <= timing.FewAlike:
		return true
	case m.Operation != "":
		return false
	}
	return m.Text == "" || m.Text == "COMMIT" // two encrypted requests or two commits look alike, but seldom are
}

// occasionalSteps returns the steps around the occasional work.
func occasionalSteps(one, many moment.Line) (points []int) {
	for _, i := range occasionalWork(one, many) {
		points = append(points, i, min(i+1, len(many)-1))
	}
	return slices.Compact(points)
}

// occasionalWork returns the work that not every message causes, such as a snapshot after every fifth message or the
// commit of a batch.
func occasionalWork(one, many moment.Line) (points []int) {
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
		if !worksBeyondChores(m) || m.Log {
			continue
		}
		if count[kind(m)] < timing.Several && !likeOne(one, many, i) {
			count[kind(m)] = timing.Several // once is enough
			points = append(points, i)
		}
	}
	return points
}

// likeOne reports whether a relay does for several messages what it does for a single one, so that the search
// has tried this state. It would not, if it removed an event that it has yet to publish.
func likeOne(one, many moment.Line, i int) bool {
	m := many[i]
	relays := func(o moment.Moment) bool { return o.Relayed && units.Kind(o) == units.Kind(m) }
	if !slices.ContainsFunc(one, relays) {
		return false
	}
	var published []string
	for _, o := range many[:i+1] {
		if o.Verb == moment.Publish {
			published = append(published, o.Numbers...)
		}
	}
	return !slices.ContainsFunc(m.About, func(number string) bool { return !slices.Contains(published, number) })
}

// Bisect crashes at all points, and then between neighbours of different classes. An empty
// class means that the crash did not happen. open counts the pairs that are left after all halvings.
func Bisect(points []int, halvings int, crash func(int) (class string, err error)) (open int, err error) {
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
		if b-a < 2 || !differ(class[a], class[b]) {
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

// differ reports whether two crashes have happened, and have had different results.
func differ(a, b string) bool {
	if a == "" || b == "" {
		return false
	}
	return a != b
}
