package database

import (
	"cmp"
	"context"
	"database/sql"
	"slices"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// session is a single connection to PostgreSQL or MySQL.
type session struct{ *sql.DB }

// withSQL calls f with a connection to a database.
func withSQL(ctx context.Context, p scenario.Probe, f func(session) error) error {
	open := connect.Postgres
	if p.Kind == scenario.ProbeMySQL {
		open = connect.MySQL
	}
	db, err := open(ctx, p, true)
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // each statement has had its answer
	db.SetMaxOpenConns(1)
	return f(session{db})
}

// query returns the rows of a single query on a new connection.
func query(ctx context.Context, p scenario.Probe, text string, args ...any) (rows [][]string, err error) {
	err = withSQL(ctx, p, func(db session) (err error) {
		rows, err = db.rows(ctx, text, args...)
		return err
	})
	return rows, err
}

// rows returns NULL as an empty text.
func (db session) rows(ctx context.Context, text string, args ...any) (rows [][]string, err error) {
	found, err := db.QueryContext(ctx, text, args...)
	if err != nil {
		return nil, err
	}
	defer found.Close() //nolint:errcheck // Err returns the error
	columns, err := found.Columns()
	into := make([]any, len(columns))
	for i := range into {
		into[i] = new(sql.NullString)
	}
	for err == nil && found.Next() {
		err = found.Scan(into...)
		var row []string
		for _, value := range into {
			row = append(row, value.(*sql.NullString).String)
		}
		rows = append(rows, row)
	}
	return rows, cmp.Or(err, found.Err())
}

// run stops at the first statement that fails.
func (db session) run(ctx context.Context, statements ...string) error {
	for _, statement := range statements {
		if _, err := db.ExecContext(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// runResults runs the statements that a query returns. The server then quotes all names.
func (db session) runResults(ctx context.Context, text string, args ...any) error {
	rows, err := db.rows(ctx, text, args...)
	return cmp.Or(err, db.run(ctx, slices.Concat(rows...)...))
}
