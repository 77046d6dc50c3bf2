package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	_ "github.com/jackc/pgx/v5/stdlib" // as pgx, for database/sql

	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/scenario"
)

// OpenPostgres opens a store in a separate schema, so that the server can be shared. A missing
// schema is created unless mustExist is set.
func OpenPostgres(ctx context.Context, at, name, lab string, mustExist bool) (*Store, error) {
	u, err := url.Parse(at)
	if err != nil || at == "" {
		return nil, fmt.Errorf("the rows are in PostgreSQL: set %s to postgres://USER@HOST/DATABASE", scenario.EnvDatabase(scenario.Postgres)) // err would reveal the password
	}
	own := pgx.Identifier{name}.Sanitize()
	q := u.Query()
	q.Set("search_path", own)
	u.RawQuery = strings.ReplaceAll(q.Encode(), "+", "%20") // PostgreSQL does not decode + as a space
	db, err := sql.Open("pgx", u.String())
	if err != nil {
		return nil, fmt.Errorf("open the store %s: %w", name, err)
	}
	s := &Store{db: db, lab: lab, kind: kindOfPostgres}
	if mustExist {
		var found bool
		if found, err = s.found(ctx, "the schema "+name, `SELECT count(*) FROM pg_namespace WHERE nspname = $1`, name); err == nil && !found {
			err = errors.New("the schema does not exist")
		}
	} else {
		// Concurrent CREATE ... IF NOT EXISTS statements can fail, so a lock serialises them.
		_, err = db.ExecContext(ctx, `SELECT pg_advisory_xact_lock(5672); CREATE SCHEMA IF NOT EXISTS `+own+`;`+
			strings.ReplaceAll(schema, "n NUMBER", "n BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY"))
	}
	if err != nil {
		return nil, errors.Join(s.explain("open the store "+name, err), db.Close())
	}
	return s, nil
}

// kindOfPostgres classifies an error by the codes in PostgreSQL's documentation, appendix A.
// An error that did not come from the server counts as a lost connection.
func kindOfPostgres(err error) error {
	var e *pgconn.PgError
	switch {
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded), errors.Is(err, sql.ErrTxDone):
		return nil
	case !errors.As(err, &e), strings.HasPrefix(e.Code, "57P"), strings.HasPrefix(e.Code, "08"): // server shutdown or connection failure
		return designs.ErrDatabaseLost
	case e.Code == "23505": // unique_violation
		return designs.ErrDuplicate
	case e.Code == "40001", e.Code == "40P01": // serialization_failure, deadlock_detected
		return designs.ErrConflict
	}
	return nil
}
