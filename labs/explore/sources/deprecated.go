package sources

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// Delayer is a source with delay queues.
//
// Deprecated: a simulated broker now skips time as a whole; see brokers.Clock.
type Delayer interface {
	// Age lets time pass for the messages in a queue, and Ages reports whether that is possible.
	Age(ctx context.Context, queue string, by time.Duration) error
	Ages(queue string) bool
}

type ager = brokers.Ager //nolint:staticcheck // serves only Delayer

func (q *queue) Ages(name string) bool {
	if _, able := q.inspector.(ager); !able || !q.ownsSimulation() {
		return false
	}
	return q.latest[name].Forwards && name != q.dest.Name()
}

func (q *queue) Age(ctx context.Context, name string, by time.Duration) error {
	return q.ask(ctx, func(ctx context.Context, i brokers.Inspector) error { return i.(ager).Age(ctx, name, by) })
}
