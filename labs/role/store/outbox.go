package store

import (
	"context"
	"fmt"

	"github.com/mqlab/mqlab/labs/role/designs"
)

// Enqueue adds a message, identified by its fixture's name, to the outbox within the transaction t.
func Enqueue(ctx context.Context, t designs.Tx, message string) error {
	return t.(tx).write(ctx, "put "+message+" into the outbox", `INSERT INTO outbox (message) VALUES ($1)`, message)
}

// Letter is a row of the outbox.
type Letter struct {
	N       int64
	Message string // the fixture's name
}

// Letters returns the unsent rows of the outbox.
func (s *Store) Letters(ctx context.Context) ([]Letter, error) {
	rows, err := s.db.QueryContext(ctx, `SELECT n, message FROM outbox WHERE sent_at IS NULL ORDER BY n`)
	if err != nil {
		return nil, fmt.Errorf("read the outbox: %w", err)
	}
	defer rows.Close() //nolint:errcheck // Err returns the error
	var all []Letter
	for rows.Next() {
		var l Letter
		if err := rows.Scan(&l.N, &l.Message); err != nil {
			return nil, fmt.Errorf("read the outbox: %w", err)
		}
		all = append(all, l)
	}
	return all, rows.Err()
}

// Sent marks a letter as sent.
func (s *Store) Sent(ctx context.Context, l Letter) error {
	if _, err := s.db.ExecContext(ctx, `UPDATE outbox SET sent_at = $1 WHERE n = $2`, now(), l.N); err != nil {
		return fmt.Errorf("mark %s as sent: %w", l.Message, err)
	}
	return nil
}
