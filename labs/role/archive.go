package role

import (
	"context"
	"errors"
)

// archive deletes the dedupe markers, like a job that keeps the marker table small. A deleted
// marker no longer prevents a duplicate, so markers must outlive the latest possible
// redelivery.
func (r *role) archive(ctx context.Context) (err error) {
	s, err := r.openStore(ctx, r.lab.Scenario.StoreOf(r.step), true)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	n, err := s.Archive(ctx)
	if err != nil {
		return err
	}
	r.log.line("archived", number("processed_rows", n))
	return nil
}
