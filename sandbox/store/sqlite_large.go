package store

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/sandbox/store/sqlitecopy"
)

// leafSearch finds the new and the changed rows of a large SQLite table, on the pages that have changed.
type leafSearch struct {
	*sqlTable
	leaves  map[sqlitecopy.Leaf][]record
	touched map[string]record // the first state of the older rows that have changed, by key
}

// follow returns nil for a table without rowids.
func (s *sqliteReader) follow(ctx context.Context, t *sqlTable) (finder, error) {
	var withoutRowid bool
	err := s.tx.QueryRowContext(ctx, "SELECT wr FROM pragma_table_list(?)", t.id).Scan(&withoutRowid)
	if err != nil || withoutRowid {
		return nil, err
	}
	if s.first == nil {
		s.first, err = s.now.Clone()
	}
	return (&leafSearch{sqlTable: t, touched: map[string]record{}}).find, err
}

func (s *leafSearch) find(ctx context.Context, _ []string, thorough bool, visit visitor) error {
	file, root := s.in.file, 0
	err := s.in.tx.QueryRowContext(ctx, "SELECT rootpage FROM sqlite_schema WHERE type = 'table' AND name = ?", s.id).Scan(&root)
	if err != nil {
		return err
	}
	changed, err := file.now.Changed(file.first, root)
	leaves, restored := map[sqlitecopy.Leaf][]record{}, maps.Clone(s.touched)
	for i := 0; i < len(changed) && err == nil; i++ {
		rows, known := s.leaves[changed[i]]
		if !known || thorough { // a long value continues on other pages
			rows, err = s.compare(ctx, changed[i])
		}
		leaves[changed[i]] = rows
		for _, r := range rows {
			delete(restored, s.key(r))
			err = cmp.Or(err, visit(r))
		}
	}
	if err = cmp.Or(err, s.revisit(ctx, restored, visit)); err != nil {
		return err
	}
	if s.leaves = leaves; file.now.Overwritten(file.first) {
		return errIncomplete
	}
	return nil
}

// compare returns the rows of a leaf that differ from the first state.
func (s *leafSearch) compare(ctx context.Context, leaf sqlitecopy.Leaf) (rows []record, err error) {
	clause := fmt.Sprintf("WHERE _rowid_ BETWEEN %d AND %d", leaf.From, leaf.To)
	first, err := s.in.records(ctx, s.selection()+"earlier."+s.quoted+" t "+clause)
	older := map[string]record{}
	for _, r := range first {
		older[s.key(r)] = r
	}
	err = cmp.Or(err, s.scan(ctx, clause, nil, collect(&rows)))
	return slices.DeleteFunc(rows, func(r record) bool {
		old := older[s.key(r)]
		same := slices.Equal(r, old)
		if old != nil && !same {
			s.touched[s.key(r)] = old
		}
		return same
	}), err
}

// revisit reads the rows that have their first values again, unless they are gone.
func (s *leafSearch) revisit(ctx context.Context, rows map[string]record, visit visitor) (err error) {
	for _, r := range rows {
		var args []any
		for _, value := range r[:len(s.keys)] {
			args = append(args, value, []byte(value))
		}
		err = cmp.Or(err, s.scan(ctx, "WHERE "+strings.Join(s.keys, " IN (?, ?) AND ")+" IN (?, ?)", args, visit))
	}
	return err
}
