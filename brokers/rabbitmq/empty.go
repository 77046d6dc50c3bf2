package rabbitmq

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// Empty implements brokers.Emptier. It waits for the exclusive queues, which go when the broker notices that their clients
// have gone.
func (Driver) Empty(ctx context.Context, at brokers.Address) (err error) {
	i, err := openInspector(ctx, at)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, i.Close()) }()
	for {
		found, err := i.deleteAll(ctx)
		if err != nil || found == 0 {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("delete the queues and the exchanges: %w", ctx.Err())
		case <-time.After(pollInterval):
		}
	}
}

// deleteAll tries to delete the queues and the exchanges that clients have declared, and counts them.
func (i *inspector) deleteAll(ctx context.Context) (found int, _ error) {
	type named struct{ Name string }
	var queues, exchanges []named
	if err := errors.Join(i.list(ctx, "queues", "disable_stats=true", &queues), i.list(ctx, "exchanges", "disable_stats=true", &exchanges)); err != nil {
		return 0, err
	}
	exchanges = slices.DeleteFunc(exchanges, func(e named) bool { return e.Name == "" || strings.HasPrefix(e.Name, "amq.") })
	var deletions []func() error
	for _, e := range exchanges {
		deletions = append(deletions, func() error { return i.s.ch.ExchangeDelete(e.Name, false, false) })
	}
	for _, q := range queues {
		deletions = append(deletions, func() error {
			_, err := i.s.ch.QueueDelete(q.Name, false, false, false)
			return err
		})
	}
	for _, deletion := range deletions {
		err := i.s.call(ctx, deletion)
		if errors.Is(err, brokers.ErrRefused) || errors.Is(err, brokers.ErrNotFound) {
			err = i.s.reopen(ctx)
		}
		if err != nil {
			return 0, fmt.Errorf("delete a queue or an exchange: %w", err)
		}
	}
	return len(deletions), nil
}
