package store

import (
	"errors"
	"fmt"
)

// stream visits the records of a table, or of a part of it. It may be called again.
type stream func(visitor) error

// differing returns the records that only one of two streams has. It keeps a checksum of each other record, so the
// streams may be much larger than their difference.
func differing(before, after stream) (gone, added []record, _ error) {
	counts := map[uint64]int32{}
	if err := before(func(r record) error { counts[r.sum()]++; return nil }); err != nil {
		return nil, nil, err
	}
	keepAdded, keepGone := collect(&added), collect(&gone)
	take := func(r record) (found bool) {
		sum := r.sum()
		if found = counts[sum] > 0; found {
			counts[sum]--
		}
		return found
	}
	err := after(func(r record) error {
		if take(r) {
			return nil
		}
		return keepAdded(r)
	})
	if err != nil {
		return nil, nil, err
	}
	err = before(func(r record) error {
		if take(r) {
			return keepGone(r)
		}
		return nil
	})
	return gone, added, err
}

// changeOf returns the rows in which two states of an SQL table differ. Each state decodes its own records.
func changeOf(earlier, later *sqlTable, before, after stream) (c Change, _ error) {
	gone, added, err := differing(before, after)
	if err != nil {
		return c, withLimit(err, later.Name+" differs in")
	}
	return Change{Before: earlier.with(gone), After: later.with(added)}, nil
}

func (t *sqlTable) with(records []record) Table {
	table := t.Table
	table.Kind, table.Rows = t.in.dialect.kind, nil
	for _, r := range records {
		table.Rows = append(table.Rows, t.row(r))
	}
	return table
}

// withLimit adds the limit to errTooMany. subject is completed by "more than ... rows".
func withLimit(err error, subject string) error {
	if !errors.Is(err, errTooMany) {
		return err
	}
	return fmt.Errorf("%w (%s more than %d rows or %d MB)", err, subject, mostKept.rows, mostKept.bytes>>20)
}
