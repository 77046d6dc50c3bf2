package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// MadeUp describes a row of the work that a run has made up for a message which it could not read, or returns "".
// Such a row has empty values where every other message has its own. A row that keeps the body sets the message aside.
func (u Usual) MadeUp(got *Changes, number, body string) string {
	usual, found := u.stateOf(u.End, u.End), u.stateOf(got, got)
	for _, p := range u.End.Tables.ids() {
		t := u.End.Tables[p]
		if !t.isStored() || slices.ContainsFunc(usual.rows[p], isNewAndShared) {
			continue
		}
		values, seeded := commonValues(usual.rows[p]), commonValues(u.seeds(p))
		for _, r := range found.rows[p] {
			isSuspect := r.owner == number || isNewAndShared(r)
			if column := blankIn(r, values, seeded); isSuspect && column != "" && !store.Holds(r.Row, body) {
				return fmt.Sprintf("%s has a new %s without its %s", p.Name, store.Noun(t.Kind), column)
			}
		}
	}
	return ""
}

func isNewAndShared(r *row) bool {
	return r.mentions == nil && r.owner == "" && r.was == nil && !r.Expires
}

// commonValues returns the values that the rows of all messages have, with {n} for their numbers. Noise is left out.
func commonValues(rows []*row) (common map[string]string) {
	for _, r := range rows {
		if r.owner == "" || r.Expires {
			continue
		}
		if common == nil {
			common = map[string]string{}
			for column, value := range r.masked {
				common[column] = r.withoutOwner(value)
			}
		}
		maps.DeleteFunc(common, func(column, value string) bool { return value != r.withoutOwner(r.Values[column]) })
	}
	return common
}

// blankIn returns a column in which a row lacks its usual value. The result is "" if another value marks the row as
// unusual, as the status "invalid" would.
func blankIn(r *row, values, seeded map[string]string) (blank string) {
	for _, column := range slices.Sorted(maps.Keys(values)) {
		usual, is := values[column], r.Values[column]
		seed, isSeeded := seeded[column]
		hasID := strings.Contains(usual, scenario.Placeholder)
		lacksID := hasID && moment.General(is) != moment.General(strings.ReplaceAll(usual, scenario.Placeholder, "0"))
		switch {
		case is == usual, isSeeded && is == seed:
			continue
		case lacksID, slices.Contains([]string{"", "null", "0"}, is):
			blank = cmp.Or(blank, column)
		case !hasID:
			return ""
		}
	}
	return blank
}

// BlankEvent describes an event without a number at a destination whose events otherwise all have one, or returns "".
func BlankEvent(unmarked, usuallyUnmarked, marked history.Events) string {
	for _, to := range slices.Sorted(maps.Keys(unmarked)) {
		if marked[to] > 0 && usuallyUnmarked[to] == 0 {
			return "an event without an ID went to " + to
		}
	}
	return ""
}
