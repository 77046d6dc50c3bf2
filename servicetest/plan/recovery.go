package plan

import (
	"regexp"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
)

// Unusual returns the ends of the units of a recovery whose writes exceed the usual counts. It uses up the counts.
// The first starting changes belong to the instance's start.
func Unusual(l moment.Line, starting int, atStart, perMessage map[string]int, habitual func(moment.Moment) bool) (points []int) {
	lasting, unusual := map[int]bool{}, map[int]bool{}
	var j units.Journal
	for seen, i := range where(l, moment.Moment.Changes) {
		m, usual := l[i], perMessage
		if seen < starting {
			usual = atStart
		}
		if isRollback := j.RollsBack(m); isRollback || m.Provisional {
			continue
		}
		if scratch(m) {
			continue
		}
		lasting[i] = true
		if mayMend(m, habitual) {
			usual[m.Aim()]--
			unusual[i] = usual[m.Aim()] < 0
		}
	}
	for _, u := range units.Indivisible(l, func(i int) bool { return lasting[i] }) {
		if slices.ContainsFunc(withoutCommit(u), func(i int) bool { return unusual[i] }) {
			points = append(points, u.End())
		}
	}
	return points
}

// withoutCommit returns the positions that tell what a unit does. A commit does so only if nothing else is known.
func withoutCommit(u units.Unit) []int {
	if u.Last().Commits() {
		return u.Positions[:max(1, len(u.Positions)-1)]
	}
	return u.Positions
}

// temporary matches the folders whose files have random names and hold no work.
var temporary = regexp.MustCompile(`^/(tmp|var/tmp|run|dev/shm)/|__pycache__/`)

func scratch(m moment.Moment) bool { return !units.MayHoldWork(m) && temporary.MatchString(m.Target) }

// mayMend reports whether a write may do something for a recovery. A refused duplicate and a heartbeat do not.
func mayMend(m moment.Moment, habitual func(moment.Moment) bool) bool {
	if m.Unchanged || m.Rest {
		return false
	}
	if !habitual(m) || units.ConcernsMessage(m) {
		return true
	}
	return m.Opaque && m.Encrypted == 0 // a script may do work at one time, and nothing at another
}
