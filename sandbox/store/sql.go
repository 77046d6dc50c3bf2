package store

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// sqlReader reads all tables of a database in one transaction.
type sqlReader struct {
	dialect dialect
	db      *sql.DB
	file    *sqliteReader           // nil on a server
	tables  map[[2]string]*sqlTable // by name and ID

	tx      *sql.Tx // during a read
	version string
}

func openSQL(ctx context.Context, p scenario.Probe, open func(context.Context, scenario.Probe, bool) (*sql.DB, error), d dialect) (reader, error) {
	db, err := open(ctx, p, true)
	if err != nil {
		return nil, err
	}
	if err := db.PingContext(ctx); err != nil {
		return nil, errors.Join(connect.Error{Err: err}, db.Close())
	}
	s := &sqlReader{dialect: d, db: db}
	if d.kind == scenario.ProbeMySQL {
		return &mysqlReader{sqlReader: s, homeless: databaseOf(p) == ""}, nil
	}
	return s, nil
}

func (s *sqlReader) close() { _ = s.db.Close() } // read-only

func (s *sqlReader) read(ctx context.Context, c *changes, thorough bool) (r result, err error) {
	if s.tx, err = s.db.BeginTx(ctx, &sql.TxOptions{ReadOnly: true, Isolation: sql.LevelRepeatableRead}); err != nil {
		return r, fmt.Errorf("begin a transaction: %w", err)
	}
	defer s.tx.Rollback() //nolint:errcheck // read-only
	tables, err := s.list(ctx, s.dialect.tables)
	if err != nil {
		return r, fmt.Errorf("list the tables: %w", err)
	}
	for _, t := range tables {
		if t.due(c, s.version, thorough) {
			t.refresh(ctx, c, s.version, thorough)
		}
		if t.report(&r); t.failed() && s.dialect.kind == scenario.ProbePostgres {
			if _, err := s.tx.ExecContext(ctx, "ROLLBACK TO reading"); err != nil {
				return r, fmt.Errorf("read the table %s: %w", t.Name, t.err)
			}
		}
	}
	return r, nil
}

// list sets up the transaction, and returns the tables that some queries of the dialect list now.
func (s *sqlReader) list(ctx context.Context, queries ...string) (tables []*sqlTable, err error) {
	if s.dialect.begin != "" {
		_, err = s.tx.ExecContext(ctx, s.dialect.begin)
	}
	if s.dialect.version != "" && err == nil {
		err = s.tx.QueryRowContext(ctx, s.dialect.version).Scan(&s.version)
	}
	if err != nil {
		return nil, err
	}
	var found []record
	for _, query := range slices.DeleteFunc(queries, func(q string) bool { return q == "" }) {
		more, err := s.records(ctx, query)
		if err != nil {
			return nil, err
		}
		found = append(found, more...)
	}
	known, room := map[[2]string]*sqlTable{}, spareRoom
	for _, r := range found {
		id := [2]string{r[0], r[2]}
		t := s.tables[id]
		if t == nil {
			t = &sqlTable{in: s, quoted: r[1], id: r[2]}
			t.Name, t.source, t.young, t.room = r[0], t, s.tables != nil, &room
		}
		known[id], tables = t, append(tables, t)
	}
	s.tables = known
	return tables, nil
}

func (s *sqlReader) records(ctx context.Context, query string, args ...any) (all []record, err error) {
	err = s.query(ctx, query, args, func([]*sql.ColumnType) {}, collect(&all))
	return all, err
}

func collect(into *[]record) visitor {
	room := mostKept
	return func(r record) error {
		*into = append(*into, slices.Clone(r))
		if !room.take(r.size()) {
			return errTooMany
		}
		return nil
	}
}

// query passes the columns of a result to describe, and then its rows to visit.
func (s *sqlReader) query(ctx context.Context, query string, args []any, describe func([]*sql.ColumnType), visit visitor) error {
	rows, err := s.tx.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close() //nolint:errcheck // Err returns the error
	columns, err := rows.ColumnTypes()
	describe(columns)
	r, into := make(record, len(columns)), make([]any, len(columns))
	for i := range r {
		into[i] = (*field)(&r[i])
	}
	for err == nil && rows.Next() {
		if err = rows.Scan(into...); err == nil {
			err = visit(r)
		}
	}
	return cmp.Or(err, rows.Err())
}

type field string

func (f *field) Scan(value any) error {
	*f = field(text(value))
	return nil
}
