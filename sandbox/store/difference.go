package store

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strconv"
)

// Change is a table that differs from an earlier state. Before has the rows that are gone or have changed, and After
// has the rows that are new or have changed. Both have the same Kind, Store and Name, and are partial.
type Change struct {
	Database      string // on the server; empty for files
	Before, After Table
}

// Difference collects changes. The zero value is ready to use.
type Difference struct {
	Changes  []Change
	Unread   []Unread // the tables that may have changed, and could not be read
	Sessions []int    // the IDs of the connections that clients have had to a database
	Writes   []Writes // of each server that counts them
}

// Writes is a server's own count of its changes, which includes those in places that mqlab does not read.
type Writes struct {
	Store        string
	Saved, Now   int64 // Saved is the count at the snapshot
	Transactions bool  // it counts by the IDs of its transactions
}

// Add compares two states of a table, or of a part of a family. Either may be the zero value.
func (d *Difference) Add(database string, before, after Table) {
	gone, added := Without(before.Rows, after.Rows), Without(after.Rows, before.Rows)
	if gone == nil && added == nil && slices.Equal(before.Columns, after.Columns) {
		return
	}
	kind, store, name := cmp.Or(after.Kind, before.Kind), cmp.Or(after.Store, before.Store), cmp.Or(after.Name, before.Name)
	i, known := slices.BinarySearchFunc(d.Changes, []string{store, database, name}, func(c Change, place []string) int {
		return slices.Compare([]string{c.After.Store, c.Database, c.After.Name}, place)
	})
	if !known {
		empty := func(t Table) Table {
			return Table{Kind: kind, Store: store, Name: name, Columns: t.Columns, References: t.References, Partial: true}
		}
		d.Changes = slices.Insert(d.Changes, i, Change{database, empty(before), empty(after)})
	}
	c := &d.Changes[i]
	c.Before.Rows, c.After.Rows = append(c.Before.Rows, gone...), append(c.After.Rows, added...)
}

// Without returns the rows that others lacks. Equal rows count as often as they occur.
func Without(rows, others []Row) (rest []Row) {
	counts := make(map[uint64]int, len(others))
	for _, r := range others {
		counts[r.sum()]++
	}
	for _, r := range rows {
		sum := r.sum()
		if counts[sum]--; counts[sum] < 0 {
			rest = append(rest, r)
		}
	}
	return rest
}

func (r Row) sum() uint64 {
	sum := record{r.Key, strconv.FormatBool(r.Expires)}.sum()
	for column, value := range r.Values {
		sum += maphash.Comparable(seed, [2]string{column, value})
	}
	return sum
}
