package database

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// writeCounter is a product with a number that grows with each change. MySQL and MongoDB need none, because their
// answers say whether a request has changed anything.
type writeCounter interface {
	writes(ctx context.Context) (int64, error)
}

// writes returns the ID after that of the latest finished transaction. Only a transaction that writes gets an ID.
func (p postgres) writes(ctx context.Context) (int64, error) {
	rows, err := query(ctx, p.probe(""), "SELECT txid_snapshot_xmax(txid_current_snapshot())")
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(rows[0][0], 10, 64)
}

// writes also counts the messages to channels, which Redis does not store.
func (r *redisServer) writes(ctx context.Context) (int64, error) {
	info, err := redisInfo(ctx, r.probe(""))
	if err != nil {
		return 0, err
	}
	changes, err := strconv.ParseInt(info["rdb_changes_since_last_save"], 10, 64)
	for _, command := range []string{"publish", "spublish"} {
		var calls int64
		_, _ = fmt.Sscanf(info["cmdstat_"+command], "calls=%d", &calls) // an unused command has no entry
		changes += calls
	}
	return changes, err
}

// countWrites returns 0 for a product that does not count its changes.
func (s *Server) countWrites(ctx context.Context) (int64, error) {
	counter, counts := s.product.(writeCounter)
	if !counts {
		return 0, nil
	}
	n, err := counter.writes(ctx)
	if err != nil {
		return 0, fmt.Errorf("count the changes of the %s for %s: %w", s.Kind, s.Address, err)
	}
	return n, nil
}

// addWrites adds the server's count, if it has one.
func (s *Server) addWrites(ctx context.Context, d *store.Difference) error {
	if _, counts := s.product.(writeCounter); !counts {
		return nil
	}
	now, err := s.countWrites(ctx)
	d.Writes = append(d.Writes, store.Writes{Store: s.target(), Saved: s.base.writes, Now: now, Transactions: s.Kind == scenario.ProbePostgres})
	return err
}

// skipTransactions uses up some of PostgreSQL's transaction IDs, as a rollback does. An audit trail may store them.
func (s *Server) skipTransactions(ctx context.Context) error {
	const skipped = 50 // less than any sequence moves
	return withSQL(ctx, s.probe(""), func(db session) error {
		return db.run(ctx, slices.Repeat([]string{"SELECT txid_current()"}, skipped)...)
	})
}
