package compare

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/labs/internal/store"
)

// addSecondItems finds the messages that have taken a further row from a pool, such as a table of seats or coupons. Each
// later message then gets the next row, so a comparison row by row would only show rows with other owners.
func (c *comparison) addSecondItems(p TableID) (found bool) {
	want, got := takenItems(c.want.rows[p]), takenItems(c.got.rows[p])
	if len(got) <= len(want) {
		return false
	}
	for _, owner := range ownersOf(got) {
		usual, has := ownedBy(owner, want), ownedBy(owner, got)
		if len(usual) == 0 || len(has) <= len(usual) {
			continue
		}
		extra := has[len(has)-1]
		d := c.differenceAt(extra, "", fmt.Sprintf("the message has taken %s of %s, not %d", store.Count(len(has), store.Noun(c.table(p).Kind)), p.Name, len(usual)))
		d.Surplus, d.Got, d.Times = true, c.describeRow(extra), (len(has)+len(usual)-1)/len(usual)
		c.found, found = append(c.found, d), true
	}
	return found
}

// takenItems returns the rows of the snapshot into which a run has written a message's number.
func takenItems(rows []*row) []*row {
	return slices.DeleteFunc(slices.Clone(rows), func(r *row) bool { return r.was == nil || r.untouched || r.owner == "" })
}

func ownedBy(owner string, rows []*row) []*row {
	return slices.DeleteFunc(slices.Clone(rows), func(r *row) bool { return r.owner != owner })
}
