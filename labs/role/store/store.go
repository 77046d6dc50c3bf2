// Package store holds the results of a lab's consumers: rows in SQLite or PostgreSQL, markers
// in Redis, and side effects sent to the sink.
package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/scenario"
)

// The states of an order.
const (
	WaitPay = "WAIT_PAY"
	Paid    = "PAID"
)

// The states of a marker.
const (
	begun = "BEGUN"
	done  = "DONE"
)

// schema has no unique key on the business table, because the design must prevent duplicates.
// The column n numbers rows in insertion order.
const schema = `
CREATE TABLE IF NOT EXISTS processed_messages (
	n NUMBER, message_id TEXT NOT NULL UNIQUE, processed_at TEXT NOT NULL, lab TEXT NOT NULL, state TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS orders (
	n NUMBER, order_id TEXT NOT NULL, customer_id TEXT NOT NULL, amount_cents BIGINT NOT NULL, currency TEXT NOT NULL,
	message_id TEXT NOT NULL, created_at TEXT NOT NULL, status TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS flows (
	n NUMBER, flow_no TEXT NOT NULL UNIQUE, customer_id TEXT NOT NULL, amount_cents BIGINT NOT NULL, created_at TEXT NOT NULL);
CREATE TABLE IF NOT EXISTS accounts (
	n NUMBER, customer_id TEXT NOT NULL UNIQUE, balance_cents BIGINT NOT NULL);
CREATE TABLE IF NOT EXISTS outbox (
	n NUMBER, message TEXT NOT NULL, sent_at TEXT);`

// Store is the database that the consumers of a scenario share.
type Store struct {
	db  *sql.DB
	lab string
	// kind maps a driver error to an error of package designs, or to nil.
	kind func(error) error
}

// explain wraps err with the operation and the matching error of package designs.
func (s *Store) explain(what string, err error) error {
	if err == nil {
		return nil
	}
	if kind := s.kind(err); kind != nil {
		err = fmt.Errorf("%w: %w", kind, err)
	}
	return fmt.Errorf("%s: %w", what, err)
}

// Close closes the database.
func (s *Store) Close() error { return s.db.Close() }

// InTx runs f in a transaction.
func (s *Store) InTx(ctx context.Context, f func(designs.Tx) error) error {
	t, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return s.explain("begin", err)
	}
	if err := f(tx{t, s}); err != nil {
		t.Rollback() //nolint:errcheck // uncommitted changes are discarded even if the rollback fails
		return err
	}
	return s.explain("commit", t.Commit())
}

// Written reports whether the business row exists.
func (s *Store) Written(ctx context.Context, orderID string) (bool, error) {
	return s.found(ctx, "the order "+orderID, `SELECT count(*) FROM orders WHERE order_id = $1`, orderID)
}

// Claimed reports whether the marker exists.
func (s *Store) Claimed(ctx context.Context, key string) (bool, error) {
	return s.found(ctx, "the marker "+key, `SELECT count(*) FROM processed_messages WHERE message_id = $1`, key)
}

// Begun reports whether the marker exists and is unfinished.
func (s *Store) Begun(ctx context.Context, key string) (bool, error) {
	return s.found(ctx, "the unfinished marker "+key, `SELECT count(*) FROM processed_messages WHERE message_id = $1 AND state = $2`, key, begun)
}

func (s *Store) found(ctx context.Context, what, query string, args ...any) (bool, error) {
	var n int
	if err := s.db.QueryRowContext(ctx, query, args...).Scan(&n); err != nil {
		return false, s.explain("look for "+what, err)
	}
	return n > 0, nil
}

// Unique makes the database refuse a second row for an order.
func (s *Store) Unique(ctx context.Context) error {
	_, err := s.db.ExecContext(ctx, `CREATE UNIQUE INDEX one_row ON orders (order_id)`)
	return s.explain("make the business key unique", err)
}

// Archive deletes all markers and returns their number.
func (s *Store) Archive(ctx context.Context) (int64, error) {
	r, err := s.db.ExecContext(ctx, `DELETE FROM processed_messages`)
	if err != nil {
		return 0, s.explain("archive the markers", err)
	}
	return r.RowsAffected()
}

// Seed inserts an unpaid order unless the order exists.
func (s *Store) Seed(ctx context.Context, o scenario.Order) error {
	_, err := s.db.ExecContext(ctx, `INSERT INTO orders (order_id, customer_id, amount_cents, currency, message_id, created_at, status)
		SELECT $1, $2, CAST($3 AS BIGINT), $4, '', $5, $6 WHERE NOT EXISTS (SELECT 1 FROM orders WHERE order_id = $1)`,
		o.ID, o.CustomerID, o.Cents, o.Currency, now(), WaitPay)
	return s.explain("seed order "+o.ID, err)
}

// Row is a row of any table. Fields without a column in that table are zero.
type Row struct {
	Table     string
	MessageID string // the key, for a marker or a flow
	Order     scenario.Order
	State     string
}

// Rows returns the orders, accounts, flows and markers, each in insertion order.
func (s *Store) Rows(ctx context.Context) ([]Row, error) {
	var all []Row
	for _, t := range []struct{ name, columns string }{
		{"orders", "message_id, order_id, customer_id, amount_cents, currency, status"},
		{"accounts", "'', '', customer_id, balance_cents, '', ''"},
		{"flows", "flow_no, '', customer_id, amount_cents, '', ''"},
		{"processed_messages", "message_id, '', '', 0, '', state"},
	} {
		rows, err := s.db.QueryContext(ctx, "SELECT "+t.columns+" FROM "+t.name+" ORDER BY n")
		if err != nil {
			return nil, s.explain("read the table "+t.name, err)
		}
		for rows.Next() {
			r := Row{Table: t.name}
			if err = rows.Scan(&r.MessageID, &r.Order.ID, &r.Order.CustomerID, &r.Order.Cents, &r.Order.Currency, &r.State); err != nil {
				break
			}
			all = append(all, r)
		}
		if err := errors.Join(err, rows.Err(), rows.Close()); err != nil {
			return nil, s.explain("read the table "+t.name, err)
		}
	}
	return all, nil
}

type tx struct {
	t *sql.Tx
	s *Store
}

// Claim writes a marker for work that this transaction completes.
func (x tx) Claim(ctx context.Context, key string) error { return x.mark(ctx, key, done) }

// Begin writes a marker for unfinished work.
func (x tx) Begin(ctx context.Context, key string) error { return x.mark(ctx, key, begun) }

// Finish marks the work as finished.
func (x tx) Finish(ctx context.Context, key string) error {
	return x.write(ctx, "finish "+key, `UPDATE processed_messages SET state = $1 WHERE message_id = $2`, done, key)
}

func (x tx) mark(ctx context.Context, key, state string) error {
	return x.write(ctx, "claim "+key, `INSERT INTO processed_messages (message_id, processed_at, lab, state) VALUES ($1, $2, $3, $4)`, key, now(), x.s.lab, state)
}

// Flow records a payment.
func (x tx) Flow(ctx context.Context, number string, o scenario.Order) error {
	return x.write(ctx, "write flow "+number, `INSERT INTO flows (flow_no, customer_id, amount_cents, created_at) VALUES ($1, $2, $3, $4)`, number, o.CustomerID, o.Cents, now())
}

// Credit adds to a balance, and creates the account if needed.
func (x tx) Credit(ctx context.Context, o scenario.Order) error {
	return x.write(ctx, "credit "+o.CustomerID, `INSERT INTO accounts (customer_id, balance_cents) VALUES ($1, $2)
		ON CONFLICT (customer_id) DO UPDATE SET balance_cents = accounts.balance_cents + excluded.balance_cents`, o.CustomerID, o.Cents)
}

func (x tx) write(ctx context.Context, what, statement string, args ...any) error {
	_, err := x.t.ExecContext(ctx, statement, args...)
	return x.s.explain(what, err)
}

// Insert writes a business row.
func (x tx) Insert(ctx context.Context, o scenario.Order, messageID string) error {
	return x.write(ctx, "insert order "+o.ID, `INSERT INTO orders (order_id, customer_id, amount_cents, currency, message_id, created_at, status)
		VALUES ($1, $2, $3, $4, $5, $6, $7)`,
		o.ID, o.CustomerID, o.Cents, o.Currency, messageID, now(), Paid)
}

// Pay marks an unpaid order as paid.
func (x tx) Pay(ctx context.Context, o scenario.Order, messageID string) (int64, error) {
	r, err := x.t.ExecContext(ctx, `UPDATE orders SET status = $1, message_id = $2 WHERE order_id = $3 AND status = $4`, Paid, messageID, o.ID, WaitPay)
	if err != nil {
		return 0, x.s.explain("pay order "+o.ID, err)
	}
	n, err := r.RowsAffected()
	if n > 0 || err != nil {
		return n, err
	}
	var known int
	if err := x.t.QueryRowContext(ctx, `SELECT count(*) FROM orders WHERE order_id = $1`, o.ID).Scan(&known); err != nil {
		return 0, x.s.explain("pay order "+o.ID, err)
	}
	if known == 0 {
		return 0, fmt.Errorf("%w: there is no order %s to pay", scenario.ErrInvalidOrder, o.ID)
	}
	return 0, nil
}

func now() string { return time.Now().UTC().Format(time.RFC3339Nano) }
