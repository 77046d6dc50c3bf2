package probe

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"
	_ "modernc.org/sqlite" // for database/sql

	"github.com/mqlab/mqlab/labs"
)

// database opens a kind of SQL database. With readOnly, queries must not change the data.
type database func(at string, readOnly bool) (*sql.DB, error)

func openPostgres(at string, _ bool) (*sql.DB, error) {
	c, err := pgx.ParseConfig(at)
	if err != nil {
		return nil, err
	}
	// A pooler such as PgBouncer may not keep prepared statements.
	c.DefaultQueryExecMode = pgx.QueryExecModeDescribeExec
	return stdlib.OpenDB(*c), nil
}

// openSQLite always opens the file for writing. A killed program may leave a journal, from
// which SQLite must recover.
func openSQLite(at string, readOnly bool) (*sql.DB, error) {
	pragmas := "?_pragma=busy_timeout(5000)"
	if readOnly {
		if _, err := os.Stat(at); errors.Is(err, fs.ErrNotExist) && !strings.Contains(at, "://") {
			return nil, fmt.Errorf("%w: there is no file %s", ErrNothingYet, at)
		}
		pragmas += "&_pragma=query_only(1)"
	}
	return sql.Open("sqlite", "file:"+strings.NewReplacer("%", "%25", "#", "%23", "?", "%3F").Replace(at)+pragmas)
}

func (open database) seed(ctx context.Context, p labs.Probe) error {
	db, err := open(p.Target, false)
	if err != nil {
		return err
	}
	_, err = db.ExecContext(ctx, p.Query)
	return errors.Join(err, db.Close())
}

func (open database) read(ctx context.Context, p labs.Probe) (rows []string, err error) {
	db, err := open(p.Target, true)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	tx, err := db.BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer tx.Rollback() //nolint:errcheck // read-only
	found, err := tx.QueryContext(ctx, p.Query)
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
	return strings.Contains(err.Error(), "no such table") || errors.As(err, &pg) && pg.Code == undefinedTable
}

// scan returns the first column, repeated as often as a column named times says.
func scan(found *sql.Rows) (rows []string, err error) {
	names, err := found.Columns()
	if err != nil {
		return nil, err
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
		times := 1
		if len(values) > 1 && names[1] == "times" {
			if times, err = howOften(textOf(values[1])); err != nil {
				return nil, err
			}
		}
		rows = append(rows, slices.Repeat([]string{textOf(values[0])}, times)...)
	}
	return rows, found.Err()
}

// textOf returns a column's value in a form that shows a message's number.
func textOf(value any) string {
	switch v := value.(type) {
	case []byte: // also JSON and XML
		return string(v)
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return fmt.Sprint(value)
}

// howOften parses the times column, which serves programs that keep totals instead of rows.
func howOften(text string) (int, error) {
	const most = 1000
	n, err := strconv.ParseFloat(text, 64)
	isCount := n == float64(int(n)) && n >= 0 && n <= most
	if err != nil || !isCount {
		return 0, fmt.Errorf("%q is not a valid value for times: divide the total by the amount that each message adds", text)
	}
	return int(n), nil
}
