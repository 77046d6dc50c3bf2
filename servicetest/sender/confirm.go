package sender

import (
	"context"
	"io"
	"sync/atomic"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

// loser is a watcher that can lose the confirm of a publish.
type loser struct {
	wire.Unwatched
	armed, lost atomic.Bool
	observer    atomic.Pointer[func(wire.Publication)]
}

// Observe sets a function that gets each publish of the command before the broker does. It may be nil.
func (c *Command) Observe(f func(wire.Publication)) { c.loser.observer.Store(&f) }

func (l *loser) Published(_ context.Context, sent []wire.Publication) error {
	if observe := l.observer.Load(); observe != nil && *observe != nil {
		for _, p := range sent {
			(*observe)(p)
		}
	}
	if !l.armed.Swap(false) || sent[0].Unconfirmed {
		return nil
	}
	l.lost.Store(true)
	return wire.ErrLoseConfirm
}

// SendLosingConfirm is Send, but the command does not get the confirm of its first publish. lost is
// false if the command has not asked for that confirm.
func (c *Command) SendLosingConfirm(ctx context.Context, f scenario.Fixture, output io.Writer) (lost bool, err error) {
	c.loser.armed.Store(true)
	err = c.Send(ctx, f, output)
	c.loser.armed.Store(false)
	return c.loser.lost.Swap(false), err
}
