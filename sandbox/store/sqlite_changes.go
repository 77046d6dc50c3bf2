package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/sandbox/store/sqlitecopy"
	"github.com/mqlab/mqlab/scenario"
)

// IsSQLite reports whether a file is a SQLite database.
func IsSQLite(path string) bool { return sqlitecopy.IsSQLite(path) }

// Mirrors keeps a copy of each SQLite database of a file system, so that a further read copies only the changed pages.
// The zero value is ready to use.
type Mirrors struct {
	mu    sync.Mutex
	known map[string]*sqlitecopy.Mirror
}

// Updated returns the mirror of a database that may have changed. path is its name, and at leads to its file.
func (m *Mirrors) Updated(ctx context.Context, path, at string) (*sqlitecopy.Mirror, error) {
	mirror := m.known[path]
	if mirror == nil {
		return m.Fixed(ctx, path, at)
	}
	mirror.Follow(at)
	return mirror, mirror.Update(ctx)
}

// Fixed is Updated for a database that never changes. Several goroutines may call it, and read the mirror.
func (m *Mirrors) Fixed(ctx context.Context, path, at string) (*sqlitecopy.Mirror, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if mirror := m.known[path]; mirror != nil {
		return mirror, nil
	}
	mirror := sqlitecopy.New(at)
	if err := mirror.Update(ctx); err != nil {
		mirror.Close()
		return nil, err
	}
	if m.known == nil {
		m.known = map[string]*sqlitecopy.Mirror{}
	}
	m.known[path] = mirror
	return mirror, nil
}

// Close removes the copies.
func (m *Mirrors) Close() {
	for _, mirror := range m.known {
		mirror.Close()
	}
}

// AddSQLite adds the rows in which two states of a SQLite database differ. It reads only the pages that differ.
func (d *Difference) AddSQLite(ctx context.Context, path string, before, after *sqlitecopy.Mirror) error {
	return withSQLite(ctx, before, func(earlier []*sqlTable) error {
		return withSQLite(ctx, after, func(later []*sqlTable) (err error) {
			states := map[string][2]*sqliteState{}
			add := func(side int, tables []*sqlTable, mirror *sqlitecopy.Mirror) {
				for _, t := range tables {
					pair := states[t.Name]
					pair[side] = &sqliteState{t, mirror}
					states[t.Name], t.Store = pair, path
				}
			}
			add(0, earlier, before)
			add(1, later, after)
			for _, pair := range states {
				c, failure := sqliteChange(ctx, pair[0], pair[1])
				d.Add("", c.Before, c.After)
				err = cmp.Or(err, failure)
			}
			return err
		})
	})
}

func withSQLite(ctx context.Context, mirror *sqlitecopy.Mirror, use func([]*sqlTable) error) error {
	db, err := connect.SQLite(ctx, scenario.Probe{Target: mirror.Path()}, true)
	if err != nil {
		return fmt.Errorf("open the copy: %w", err)
	}
	s := &sqlReader{dialect: sqliteDialect, db: db}
	defer s.close()
	return s.withTables(ctx, use)
}

// sqliteState is a table in a mirror.
type sqliteState struct {
	*sqlTable
	mirror *sqlitecopy.Mirror
}

// sqliteChange takes nil for a table that does not exist.
func sqliteChange(ctx context.Context, before, after *sqliteState) (c Change, err error) {
	if before == nil || after == nil {
		only, side := cmp.Or(before, after), &c.After
		if after == nil {
			side = &c.Before
		}
		only.whole(ctx, func(_ string, t Table, failure error) { *side, err = t, failure })
		side.Kind = scenario.ProbeSQLite
		return c, err
	}
	if err := cmp.Or(before.describe(ctx), after.describe(ctx)); err != nil {
		return c, err
	}
	gone, added, err := changedLeaves(ctx, before, after)
	if err != nil {
		return c, err
	}
	return changeOf(before.sqlTable, after.sqlTable, before.rowsIn(ctx, gone), after.rowsIn(ctx, added))
}

// changedLeaves returns a clause for each page of rows that only one state has. If the pages cannot tell which rows have
// changed, it returns a single empty clause for each state.
func changedLeaves(ctx context.Context, before, after *sqliteState) (gone, added []string, err error) {
	whole := []string{""}
	earlier, hadLeaves, err := before.leaves(ctx)
	if err != nil {
		return nil, nil, err
	}
	later, hasLeaves, err := after.leaves(ctx)
	sameForm := hadLeaves && hasLeaves && slices.Equal(before.Columns, after.Columns)
	if err != nil || !sameForm || after.mirror.LongValuesDiffer(before.mirror) {
		return whole, whole, err
	}
	return clausesFor(earlier, later), clausesFor(later, earlier), nil
}

func clausesFor(leaves, others []sqlitecopy.Leaf) (clauses []string) {
	for _, leaf := range sqlitecopy.Without(leaves, others) {
		clauses = append(clauses, fmt.Sprintf("WHERE _rowid_ BETWEEN %d AND %d", leaf.From, leaf.To))
	}
	return clauses
}

// leaves reports false for a table without rowids, or with a column of that name.
func (s *sqliteState) leaves(ctx context.Context) (_ []sqlitecopy.Leaf, known bool, _ error) {
	const query = "SELECT rootpage, (SELECT wr FROM pragma_table_list(?1)) FROM sqlite_schema WHERE type = 'table' AND name = ?1"
	var root int
	var withoutRowid bool
	if err := s.in.tx.QueryRowContext(ctx, query, s.id).Scan(&root, &withoutRowid); err != nil {
		return nil, false, err
	}
	hidesRowid := func(column string) bool { return strings.EqualFold(column, "_rowid_") }
	if withoutRowid || slices.ContainsFunc(s.Columns, hidesRowid) {
		return nil, false, nil
	}
	leaves, err := s.mirror.Changed(new(sqlitecopy.Mirror), root)
	return leaves, true, err
}

func (s *sqliteState) rowsIn(ctx context.Context, clauses []string) stream {
	return func(visit visitor) (err error) {
		for _, clause := range clauses {
			err = cmp.Or(err, s.scan(ctx, clause, nil, visit))
		}
		return err
	}
}
