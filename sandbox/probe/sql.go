package probe

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// database opens a kind of SQL database. With readOnly, queries must not change the data.
type database func(ctx context.Context, p scenario.Probe, readOnly bool) (*sql.DB, error)

func (open database) seed(ctx context.Context, p scenario.Probe) error {
	db, err := open(ctx, p, false)
	if err != nil {
		return err
	}
	_, err = db.ExecContext(ctx, p.Query)
	return errors.Join(err, db.Close())
}

func (open database) read(ctx context.Context, p scenario.Probe) (rows []string, err error) {
	err = connect.Query(ctx, p, open, func(db *sql.DB) (err error) {
		rows, err = query(ctx, db, p.Query)
		return err
	})
	return rows, err
}

func query(ctx context.Context, db *sql.DB, text string) ([]string, error) {
	tx, err := db.BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return nil, connect.Error{Err: err}
	}
	defer tx.Rollback() //nolint:errcheck // read-only
	found, err := tx.QueryContext(ctx, text)
	if err != nil {
		if missing(err) {
			return nil, fmt.Errorf("%w: %w", ErrNothingYet, err)
		}
		return nil, err
	}
	defer found.Close() //nolint:errcheck // Err returns the error
	return scan(found)
}

// missing reports whether err means that a table does not exist.
func missing(err error) bool {
	var pg *pgconn.PgError
	const undefinedTable = "42P01" // PostgreSQL's documentation, appendix A
	return strings.Contains(err.Error(), "no such table") || errors.As(err, &pg) && pg.Code == undefinedTable ||
		errors.Is(err, &mysql.MySQLError{Number: mysqlNoSuchTable})
}

// findColumns returns the index of the column named times, or -1, and of the first other column.
func findColumns(names []string) (times, message int, err error) {
	times = slices.IndexFunc(names, isTimes)
	message = slices.IndexFunc(names, func(name string) bool { return !isTimes(name) })
	switch {
	case slices.ContainsFunc(names[times+1:], isTimes):
		err = errors.New("the query has several columns named times; select only one")
	case message < 0:
		err = errors.New("the query needs a column with the message's number, as in SELECT id, balance / 100 AS times")
	}
	return times, message, err
}

// scan returns the message's column, repeated as often as a column named times says.
func scan(found *sql.Rows) (rows []string, err error) {
	names, err := found.Columns()
	if err != nil {
		return nil, err
	}
	times, message, err := findColumns(names)
	if err != nil {
		return nil, cmp.Or(drain(found), err)
	}
	for found.Next() {
		values := make([]any, len(names))
		into := make([]any, len(names))
		for i := range values {
			into[i] = &values[i]
		}
		if err := found.Scan(into...); err != nil {
			return nil, err
		}
		row := []string{connect.Text(values[message])}
		if times >= 0 {
			if row, err = repeated(row[0], connect.Text(values[times]), "1"); err != nil {
				return nil, err
			}
		}
		rows = append(rows, row...)
	}
	return rows, found.Err()
}

// drain returns the error of a statement, which some drivers report only after its last row.
func drain(found *sql.Rows) error {
	for found.Next() {
	}
	return found.Err()
}
