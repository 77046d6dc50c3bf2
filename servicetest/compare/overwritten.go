package compare

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/sandbox/store"
)

// Overwritten lists the tables in which a message or its seed replaces what an earlier one has left, such as those of
// totals. A wrong value there may be gone after the next message.
type Overwritten []TableID

// Overwritten returns the tables that lose a row of the first message, and those in which the seeds share a row.
func (u Usual) Overwritten() (tables Overwritten) {
	second := slices.IndexFunc(u.Path, func(look *Changes) bool { return len(look.Numbers) > 1 })
	if second < 1 {
		return nil
	}
	first, last := u.Path[second-1], u.Path[len(u.Path)-1]
	isShared := func(seed *row) bool { return seed.owner == "" }
	for _, p := range placesOf(first, cmp.Or(u.Seeded, first)) {
		losesRow := store.Without(first.Tables[p].After, last.Tables[p].After) != nil
		if losesRow || slices.ContainsFunc(u.seeds(p), isShared) {
			tables = append(tables, p)
		}
	}
	return tables
}

// HasAny reports whether one of some differences is in such a table.
func (o Overwritten) HasAny(differences []Difference) bool {
	return slices.ContainsFunc(differences, func(d Difference) bool { return slices.Contains(o, d.at.TableID) })
}
