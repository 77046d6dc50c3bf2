package connect

import (
	"context"
	"database/sql"
	"errors"
	"sync"

	"github.com/mqlab/mqlab/scenario"
)

type keptKey struct{}

// Keep returns a context in which Query keeps its connections to PostgreSQL until release is called. A test reads each
// probe hundreds of times, and a login takes much longer than the query.
func Keep(ctx context.Context) (_ context.Context, release func()) {
	idle := new(sync.Map)
	return context.WithValue(ctx, keptKey{}, idle), func() {
		for _, db := range idle.Range {
			_ = db.(*sql.DB).Close() // read-only
		}
	}
}

// Query opens a probe's database and calls read. If read fails on a kept connection, Query tries once more with a new one.
func Query(ctx context.Context, p scenario.Probe, open func(context.Context, scenario.Probe, bool) (*sql.DB, error), read func(*sql.DB) error) error {
	idle, keeps := ctx.Value(keptKey{}).(*sync.Map)
	// The program may lock or replace an SQLite file, and MySQL's variables would outlive the rollback.
	keeps = keeps && p.Kind == scenario.ProbePostgres
	login := [2]string{p.Target, p.Password}
	use := func(db *sql.DB) error {
		err := read(db)
		if err == nil && keeps {
			if _, surplus := idle.LoadOrStore(login, db); !surplus {
				return nil
			}
		}
		return errors.Join(err, db.Close())
	}
	if keeps {
		if db, found := idle.LoadAndDelete(login); found && use(db.(*sql.DB)) == nil {
			return nil
		}
	}
	db, err := open(ctx, p, true)
	if err != nil {
		return err
	}
	return use(db)
}
