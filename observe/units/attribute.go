package units

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
)

// Attribute returns a line in which the units of the background are marked. habits is the result of Habits.
//
// A unit belongs to the line's messages if a request or an answer mentions one of them, or if the idle program
// does nothing like it. A unit in doubt is work.
func Attribute(l, habits moment.Line) moment.Line {
	l = slices.Clone(l)
	a := attribution{habitual: Habitual(habits), own: map[string]bool{}, sampled: map[string]bool{}}
	for _, m := range l {
		a.own[Kind(m)] = a.own[Kind(m)] || m.Own
	}
	polled := Count(habits)
	for _, u := range Of(l) {
		background := a.background(u.Moments)
		for _, i := range u.Positions {
			l[i].Background, l[i].Polled = background, polled[Kind(l[i])] > 0 && l[i].Numbers == nil
		}
	}
	return l
}

// attribution follows the units of a line.
type attribution struct {
	habitual func(moment.Moment) bool
	own      map[string]bool // the kinds that are known to work on the line's messages
	sampled  map[string]bool // the habits that have counted as work since the latest certain work
}

func (a *attribution) background(unit moment.Line) bool {
	last, has := unit[len(unit)-1], func(f func(moment.Moment) bool) bool { return slices.ContainsFunc(unit, f) }
	switch {
	case !last.Works(), last.Chore, last.Log, last.Upkeep && len(unit) == 1:
		return false // the plan has rules of its own for these
	case has(func(m moment.Moment) bool { return m.Own }):
	case has(func(m moment.Moment) bool { return m.About != nil && writes(m) }):
		return a.own[Kind(last)] && last.Verb != "write" // the same work, for an earlier message
	case !has(writes):
		return a.emptyPoll(unit)
	case !has(func(m moment.Moment) bool { return writes(m) && !a.habitual(m) }):
		return !a.inDoubt(unit)
	}
	if has(writes) {
		clear(a.sampled)
	}
	return false
}

// emptyPoll tells a poll from a handler's query, for a unit that has changed nothing.
func (a *attribution) emptyPoll(unit moment.Line) bool {
	fetches := slices.ContainsFunc(unit, func(m moment.Moment) bool { return m.Fetched != nil })
	unusual := slices.ContainsFunc(unit, func(m moment.Moment) bool { return !m.Upkeep && !m.Late && !m.Commits() && !a.habitual(m) })
	return !fetches && !unusual
}

// inDoubt reports whether a change that the idle program makes too may still be work this time. A timer may move
// whatever it finds on a server, without naming it. The first such change after each piece of work counts.
func (a *attribution) inDoubt(unit moment.Line) bool {
	kind := Kind(unit[len(unit)-1])
	changesServer := func(m moment.Moment) bool { return m.Verb == moment.Send && (m.Opaque || !m.HTTP()) }
	if a.sampled[kind] || !slices.ContainsFunc(unit, changesServer) {
		return false
	}
	a.sampled[kind] = true
	return true
}
