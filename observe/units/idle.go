package units

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
)

// habit is Kind, but a poll that changes rows differs from one that finds nothing.
func habit(m moment.Moment) string { return fmt.Sprint(Kind(m), writes(m)) }

// Habits returns one moment for each thing that an idle program keeps doing. A change must have come twice,
// because a single one may be the late work of a message.
func Habits(idle moment.Line) (habits moment.Line) {
	count := map[string]int{}
	for _, m := range idle {
		if !m.Works() || m.Numbers != nil || m.Provisional {
			continue
		}
		enough := 1
		if writes(m) {
			enough = 2
		}
		if count[habit(m)]++; count[habit(m)] == enough {
			habits = append(habits, m)
		}
	}
	return habits
}

// Habitual reports whether the idle program does the same as a moment.
func Habitual(habits moment.Line) func(moment.Moment) bool {
	known := map[string]bool{}
	for _, m := range habits {
		known[habit(m)] = true
	}
	return func(m moment.Moment) bool { return known[habit(m)] }
}

// Anonymous returns the requests and changes of the units that mention no message. Only a look at the idle program
// can tell whether they are work.
func Anonymous(l moment.Line) (found moment.Line) {
	for _, u := range Of(l) {
		if unit := u.Moments; !slices.ContainsFunc(unit, mentions) {
			found = append(found, slices.DeleteFunc(unit, func(m moment.Moment) bool {
				return !m.Works() || m.Upkeep || m.Log || m.Chore || m.Provisional || m.Rest
			})...)
		}
	}
	return found
}
