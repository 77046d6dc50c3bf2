package compare

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/sandbox/store"
)

// A pool is a table of items such as seats or coupons, from the snapshot or from seeds. A message takes an item by writing
// its number into that row. If it takes a second one, each later message gets the next item, so a comparison row by row
// would only show rows with other owners.

// withoutSecondItems reports the messages that have taken too many items of a pool. It returns the rows of both runs that
// are left to compare.
func (c *comparison) withoutSecondItems(p TableID) (want, got []*row) {
	want, got = c.want.rows[p], c.got.rows[p]
	usual, has := c.takers(want), c.takers(got)
	if len(has) <= len(usual) {
		return want, got
	}
	for _, number := range usual {
		if len(takenBy(number, got, has)) < len(takenBy(number, want, usual)) { // that loss must show
			return want, got
		}
	}
	before := len(c.found)
	for _, number := range slices.Compact(slices.Sorted(maps.Values(has))) {
		due, taken := takenBy(number, want, usual), takenBy(number, got, has)
		if len(due) > 0 && len(taken) > len(due) {
			c.addSecondItem(number, len(due), taken)
		}
	}
	if len(c.found) == before {
		return want, got
	}
	passedOn := func(r *row) bool { return usual[r.Key] != has[r.Key] }
	return slices.DeleteFunc(slices.Clone(want), passedOn), slices.DeleteFunc(slices.Clone(got), passedOn)
}

func (c *comparison) addSecondItem(number string, due int, taken []*row) {
	extra := *taken[len(taken)-1]
	extra.owner = number
	text := fmt.Sprintf("the message has taken %s of %s, not %d", store.Count(len(taken), c.noun(&extra)), extra.place.Name, due)
	d := c.differenceAt(&extra, "", text)
	d.Surplus, d.FromPool, d.Got, d.Times = true, true, c.describeRow(&extra), (len(taken)+due-1)/due
	c.found = append(c.found, d)
}

// takers returns, by the key of each item that a message has taken, the number of that message.
func (c *comparison) takers(rows []*row) map[string]string {
	takers := map[string]string{}
	for _, r := range rows {
		added, isItem := c.addedNumbers(r)
		if isItem && len(added) == 1 {
			takers[r.Key] = added[0]
		}
	}
	return takers
}

// addedNumbers returns the messages whose numbers a run has written into a row of the snapshot or of a seed.
func (c *comparison) addedNumbers(r *row) (added []string, isItem bool) {
	was := r.was
	if i := slices.IndexFunc(c.seeded[r.place], func(seed *row) bool { return seed.Key == r.Key }); i >= 0 {
		was = c.seeded[r.place][i].Values
	}
	if was == nil || r.Key == "" {
		return nil, false
	}
	for column, value := range r.Values {
		if value != was[column] {
			added = append(added, c.got.numbers.in(value)...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(added))), true
}

func takenBy(number string, rows []*row, takers map[string]string) []*row {
	return slices.DeleteFunc(slices.Clone(rows), func(r *row) bool { return takers[r.Key] != number })
}
