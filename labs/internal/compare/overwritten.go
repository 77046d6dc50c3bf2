package compare

import (
	"slices"

	"github.com/mqlab/mqlab/labs/internal/store"
)

// Overwritten lists the tables in which a message replaces what an earlier one has written, such as those of totals. A
// wrong value there may be gone after the next message.
type Overwritten []TableID

// Overwritten compares the rows that the first message has left with those after the last.
func (u Usual) Overwritten() (tables Overwritten) {
	second := slices.IndexFunc(u.Path, func(look *Changes) bool { return len(look.Numbers) > 1 })
	if second < 1 {
		return nil
	}
	first, last := u.Path[second-1], u.Path[len(u.Path)-1]
	for _, p := range first.Tables.ids() {
		if t := first.Tables[p]; store.Without(t.After, last.Tables[p].After) != nil {
			tables = append(tables, p)
		}
	}
	return tables
}

// HasAny reports whether one of some differences is in such a table.
func (o Overwritten) HasAny(differences []Difference) bool {
	return slices.ContainsFunc(differences, func(d Difference) bool { return slices.Contains(o, d.at.TableID) })
}
