package units

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
)

// Order returns the line of a single message in an order that does not depend on the scheduler. The relay of an
// outbox runs beside two handlers: the one that has filled the outbox, and the one that gets the event. Order puts
// the relay's transaction between them.
func Order(l moment.Line) moment.Line {
	l = slices.Clone(l)
	rank, found := handlers(l), false
	for i := range l {
		l[i].Handler = rank[i] / 2
	}
	for _, unit := range Of(l) {
		relay := relayOf(l, unit.Positions)
		if relay == nil {
			continue
		}
		found = true
		after := rank[relay[len(unit.Positions)]] | 1 // behind the handler that was the latest at the first publish
		for _, i := range relay {
			rank[i], l[i].Relayed = after, true
		}
	}
	if !found {
		return l
	}
	positions := make([]int, len(l))
	for i, m := range l {
		if positions[i] = i; m.Background {
			rank[i] |= 1
		}
	}
	slices.SortStableFunc(positions, func(a, b int) int { return cmp.Compare(rank[a], rank[b]) })
	return pick(l, positions)
}

// handlers gives each moment an even number that grows with each arrival. An ack or an answer gets the number
// of the arrival that it settles.
func handlers(l moment.Line) []int {
	rank, latest, unsettled := make([]int, len(l)), 0, map[string][]int{}
	for i, m := range l {
		if m.Arrives() {
			latest += 2
			unsettled[m.Within] = append(unsettled[m.Within], latest)
		}
		rank[i] = latest
		if waiting := unsettled[m.Within]; m.Settles() && len(waiting) > 0 {
			rank[i], unsettled[m.Within] = waiting[0], waiting[1:]
		}
	}
	return rank
}

// relayOf recognizes a transaction that finds the message by polling, and stays open during a publish. It returns
// the transaction's positions and then those of the publishes, or nil.
func relayOf(l moment.Line, unit []int) []int {
	first := slices.IndexFunc(unit, func(i int) bool { return mentions(l[i]) })
	if first < 0 || l[unit[first]].Numbers != nil || l[unit[first]].Background {
		return nil
	}
	var publishes []int
	for i := unit[first]; i < unit[len(unit)-1]; i++ {
		if l[i].Verb == moment.Publish {
			publishes = append(publishes, i)
		}
	}
	if publishes == nil {
		return nil
	}
	return slices.Concat(unit, publishes)
}
