package baseline

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
)

// This part of the package joins the stacks of an extra run to the path of a message, and adds the source code.

type stack = []moment.Frame

// mostFrames bounds the frames among which the handler is looked for.
const mostFrames = 24

// Trim cuts each site after the handler's line and its callers.
func Trim(sites []history.Site) []history.Site {
	const callers = 2
	trimmed := slices.Clone(sites)
	for i, s := range sites {
		trimmed[i].Frames = s.Frames[:min(len(s.Frames), history.Telling(sites, s.Frames)+1+callers)]
	}
	return trimmed
}

// Match returns the sites of a path. samples holds the attributed lines of further messages, with stacks.
// A moment gets a site only if two samples agree. sure is false if a further sample could add a site.
func Match(path moment.Line, samples []moment.Line) (sites []history.Site, sure bool) {
	votes := make([][]stack, len(path))
	for _, sample := range samples {
		for i, s := range align(path, sample) {
			if s != nil {
				votes[i] = append(votes[i], s[:min(len(s), mostFrames)])
			}
		}
	}
	sure = len(samples) > 1
	for i := range path {
		s := agreed(votes[i])
		if s == nil {
			sure = sure && (votes[i] == nil || !path[i].TakesEffect())
			continue
		}
		at := slices.IndexFunc(sites, func(o history.Site) bool { return same(o.Frames, s) })
		if at < 0 {
			at, sites = len(sites), append(sites, history.Site{Frames: slices.Clone(s)})
		}
		sites[at].Moments = append(sites[at].Moments, i)
	}
	return sites, sure
}

func same(a, b stack) bool { return fmt.Sprint(a) == fmt.Sprint(b) }

// agreed returns the inner frames that the last two votes share. The first message of an instance is not typical.
func agreed(votes []stack) (shared stack) {
	if len(votes) < 2 {
		return nil
	}
	a, b := votes[len(votes)-2], votes[len(votes)-1]
	for i := 0; i < min(len(a), len(b)) && a[i].String() == b[i].String(); i++ {
		shared = a[:i+1]
	}
	return shared
}

// align returns a stack of the sample for each moment of the path. Moments of the same kind are matched in their
// order, and only if both lines have equally many. If the data that the faults have left makes a transaction take
// another branch, its statements are still known by their SQL.
func align(path, sample moment.Line) []stack {
	stacks := byName(path, sample)
	for _, kinds := range []func(moment.Line) []string{statements, units.Kinds} {
		found := byKind(sample, kinds(sample))
		for kind, positions := range byKind(path, kinds(path)) {
			if len(found[kind]) != len(positions) {
				continue
			}
			for n, i := range positions {
				if m := sample[found[kind][n]]; !flushed(m, sample) {
					stacks[i] = m.Stack
				}
			}
		}
	}
	return stacks
}

// byName finds the statements whose SQL or number depends on the message, as with an ORM's update or a loop over items.
// Such a statement must be the only one with its name in the path, and must come from a single line in the sample.
func byName(path, sample moment.Line) []stack {
	stacks := make([]stack, len(path))
	for i, m := range path {
		alike := func(l moment.Line) moment.Line {
			return slices.DeleteFunc(slices.Clone(l), func(o moment.Moment) bool { return o.Background || units.Kind(o) != units.Kind(m) })
		}
		if _, table := units.Table(m); table == "" || !m.SQL || m.Commits() || m.Upkeep {
			continue
		}
		found := alike(sample)
		otherSQL := slices.ContainsFunc(alike(path), func(o moment.Moment) bool { return o.Code != m.Code })
		otherLine := slices.ContainsFunc(found, func(o moment.Moment) bool { return !same(o.Stack, found[0].Stack) })
		if len(found) > 0 && !otherSQL && !otherLine {
			stacks[i] = found[0].Stack
		}
	}
	return stacks
}

// statements returns a kind for each statement on a table, and "" for any other moment.
func statements(l moment.Line) []string {
	kinds := make([]string, len(l))
	for i, m := range l {
		if _, table := units.Table(m); table != "" && m.SQL {
			kinds[i] = fmt.Sprint(units.Kind(m), m.Code)
		}
	}
	return kinds
}

// flushed reports whether a publish has left the client only while the program was at its ack.
func flushed(m moment.Moment, l moment.Line) bool {
	return m.Verb == moment.Publish && slices.ContainsFunc(l, func(o moment.Moment) bool {
		return o.Verb == moment.Ack && same(o.Stack, m.Stack)
	})
}

func byKind(l moment.Line, kinds []string) map[string][]int {
	positions := map[string][]int{}
	for i, kind := range kinds {
		if m := l[i]; kind != "" && !m.Background && !m.Upkeep && !m.Log {
			positions[kind] = append(positions[kind], i)
		}
	}
	return positions
}
