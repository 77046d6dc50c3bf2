package footprint

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// Blank describes a row of the work that the program has made up for a message which it could not read, or returns "".
// Such a row has empty values where every other message has its own. A row that keeps the body sets the message aside.
func (f *Footprint) Blank(before, after Snapshot, m Message) string {
	for _, p := range inOrder(f.parts) {
		for _, row := range slices.Concat(added(before[p].shared, after[p].shared), after[p].own[m.Number]) {
			if column := f.parts[p].blankIn(row); column != "" && !store.Holds(row, m.Body) && !f.baseline.addsShared(p) {
				return fmt.Sprintf("%s has a new %s without its %s", p.Name, store.Noun(after[p].Kind), column)
			}
		}
	}
	return ""
}

func (b Baseline) addsShared(p TableID) bool {
	return added(b.last().before()[p].shared, b.last().after()[p].shared) != nil
}

func added(before, after []store.Row) (rows []store.Row) {
	known := map[string]int{}
	for _, row := range before {
		known[fmt.Sprint(row.Values)]++
	}
	for _, row := range after {
		text := fmt.Sprint(row.Values)
		if known[text]--; known[text] < 0 {
			rows = append(rows, row)
		}
	}
	return rows
}

// blankIn returns a column in which a row lacks its usual value. The result is "" if another value marks the row as
// unusual, as the status "invalid" would.
func (pt *part) blankIn(row store.Row) (blank string) {
	for _, column := range slices.Sorted(maps.Keys(pt.values)) {
		usual, is := pt.values[column], row.Values[column]
		hasID, empty := strings.Contains(usual, labs.Placeholder), is == "" || is == "null" || is == "0"
		switch {
		case is == usual, row.Values == nil, pt.blank.rows > 0 && is == pt.blank.values[column]:
		case empty, hasID && moment.General(is) != moment.General(strings.ReplaceAll(usual, labs.Placeholder, "0")):
			blank = cmp.Or(blank, column)
		case !hasID:
			return ""
		}
	}
	return blank
}
