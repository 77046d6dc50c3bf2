package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/mqlab/mqlab/labs/role/designs"
)

// busyTimeout is how long a transaction waits for another process's lock, in milliseconds.
const busyTimeout = 5000

// OpenFile opens or creates a SQLite store. WAL lets inspect-db read while consumers write.
// synchronous=FULL makes a commit durable before the ack. Immediate transactions take their
// lock at the start, where the busy timeout applies.
func OpenFile(ctx context.Context, path, lab string) (*Store, error) {
	q := url.Values{"_pragma": {"journal_mode(WAL)", "synchronous(FULL)", fmt.Sprintf("busy_timeout(%d)", busyTimeout)}, "_txlock": {"immediate"}}
	// A path with % or ? would end the file name in a URI.
	name := strings.NewReplacer("%", "%25", "?", "%3f", "#", "%23").Replace(path)
	db, err := sql.Open("sqlite", "file:"+name+"?"+q.Encode())
	if err != nil {
		return nil, fmt.Errorf("open the store %s: %w", path, err)
	}
	db.SetMaxOpenConns(1)
	if err := prepare(ctx, db); err != nil {
		return nil, errors.Join(fmt.Errorf("open the store %s: %w", path, err), db.Close())
	}
	return &Store{db: db, lab: lab, kind: kindOfSQLite}, nil
}

// kindOfSQLite classifies an error by the codes in https://sqlite.org/rescode.html.
func kindOfSQLite(err error) error {
	var e *sqlite.Error
	switch {
	case !errors.As(err, &e):
		return nil
	case e.Code() == sqlite3.SQLITE_CONSTRAINT_UNIQUE:
		return designs.ErrDuplicate
	case e.Code()&0xff == sqlite3.SQLITE_BUSY:
		return designs.ErrConflict
	case slices.Contains([]int{sqlite3.SQLITE_READONLY, sqlite3.SQLITE_FULL, sqlite3.SQLITE_IOERR, sqlite3.SQLITE_CANTOPEN, sqlite3.SQLITE_CORRUPT}, e.Code()&0xff):
		return designs.ErrDatabaseLost
	}
	return nil
}

// prepare creates the tables. Switching to WAL needs an exclusive lock. When two processes
// create the same store, the switch fails without waiting (https://sqlite.org/wal.html,
// section 10), so prepare retries for up to busyTimeout.
func prepare(ctx context.Context, db *sql.DB) error {
	tables := strings.ReplaceAll(schema, "n NUMBER", "n INTEGER PRIMARY KEY")
	tables = "PRAGMA synchronous = OFF;" + tables + "; PRAGMA synchronous = FULL" // the first commit syncs the tables too
	for end := time.Now().Add(busyTimeout * time.Millisecond); ; {
		_, err := db.ExecContext(ctx, tables)
		if !errors.Is(kindOfSQLite(err), designs.ErrConflict) || time.Now().After(end) {
			return err
		}
		select {
		case <-ctx.Done():
			return errors.Join(ctx.Err(), err)
		case <-time.After(time.Millisecond):
		}
	}
}

// Checkpoint merges the write-ahead log into the database file, so that the file alone is
// complete evidence. While a consumer has the store open, the log may remain in the run
// folder.
func (s *Store) Checkpoint(ctx context.Context) error {
	var busy, pages, moved int // https://sqlite.org/pragma.html#pragma_wal_checkpoint
	if err := s.db.QueryRowContext(ctx, `PRAGMA wal_checkpoint(TRUNCATE)`).Scan(&busy, &pages, &moved); err != nil {
		return fmt.Errorf("checkpoint the store: %w", err)
	}
	return nil
}
