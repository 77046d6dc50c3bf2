package role

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/role/store"
	"github.com/mqlab/mqlab/scenario"
)

// inspectDB logs a line per database row, then the counts. A store that no step has created is
// an error and does not count as empty.
func (r *role) inspectDB(ctx context.Context) (err error) {
	s, err := r.openStore(ctx, r.lab.Scenario.StoreOf(r.step), true)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	rows, err := s.Rows(ctx)
	if err != nil {
		return err
	}
	finished, markers := int64(0), int64(0)
	for _, row := range rows {
		pairs := []scenario.Pair{{Key: "messageId", Value: row.MessageID}, {Key: "aggregateId", Value: row.Order.ID}, {Key: "table", Value: row.Table},
			{Key: "customerId", Value: row.Order.CustomerID}, number("amountCents", row.Order.Cents), {Key: "currency", Value: row.Order.Currency}, {Key: "state", Value: row.State}}
		switch {
		case row.Table == "processed_messages":
			markers++
			pairs = slices.DeleteFunc(pairs, func(p scenario.Pair) bool { return p.Key == "amountCents" })
		case row.State == store.Paid, row.Table == "accounts":
			finished++
		}
		r.log.line("row", pairs...)
	}
	if slices.Contains(r.lab.Scenario.Databases(), scenario.Redis) {
		m, err := r.openMarkers(ctx, 0)
		if err != nil {
			return err
		}
		err = m.Each(ctx, func(key string, ttl time.Duration) {
			r.log.line("row", scenario.Pair{Key: "messageId", Value: key}, scenario.Pair{Key: "table", Value: scenario.Redis}, number("ttlSeconds", int64(ttl.Seconds())))
		})
		if err := errors.Join(err, m.Close()); err != nil {
			return err
		}
	}
	consumersRunning := r.step.WhileRunning || r.o.Peek
	if r.lab.Scenario.Database != scenario.Postgres && !consumersRunning { // the WAL checkpoint would wait for a paused transaction
		if err := s.Checkpoint(ctx); err != nil {
			return err
		}
	}
	r.log.line("snapshot", number("business_rows", finished), number("processed_rows", markers))
	return nil
}
