package sources

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// queue is a source that forgets a message with its ack, and can pass messages on to other queues.
type queue struct {
	*broker
	before, latest map[string]brokers.Queue // all queues, before the test and at the latest survey
	sinks          map[string]bool          // the queues that fill up without a fault
}

func (q *queue) Traits() history.Traits {
	t := q.traits()
	t.Gone, t.Declared, t.Multiplexed, t.Announces = history.Dropped, true, true, true
	return t
}

func (q *queue) Prepare(ctx context.Context) error {
	if err := q.createOutputs(ctx); err != nil {
		return err
	}
	if _, err := q.Pending(ctx); err != nil {
		return err
	}
	q.before = q.latest
	if q.before[q.dest.Name()].Consumers > 0 {
		return q.errShared()
	}
	return nil
}

func (q *queue) Pending(ctx context.Context) (Pending, error) {
	err := q.ask(ctx, func(ctx context.Context, inspector brokers.Inspector) (err error) {
		surveyor, ok := inspector.(brokers.Surveyor)
		if !ok {
			return errors.New("the driver cannot list the queues")
		}
		q.latest, err = surveyor.Survey(ctx, q.dest)
		return err
	})
	if q.Queue().Stream {
		return Pending{}, history.Obstacle{Err: fmt.Errorf(
			"%s is a stream, which mqlab cannot test because an ack does not remove a message; use a classic or quorum queue", q.dest.Name())}
	}
	pending := Pending{Messages: q.latest[q.dest.Name()].Messages > 0, Relayed: true}
	if pending.Messages && q.Scenario.Request() != "" { // the ledger does not wait for the delivery of the program's own event
		pending.Backlog = q.dest.Name()
	}
	return pending, err
}

func (q *queue) Queue() brokers.Queue { return q.latest[q.dest.Name()] }

func (q *queue) Calibrate(ctx context.Context) error {
	_, err := q.Pending(ctx)
	q.sinks = map[string]bool{}
	for name, now := range q.latest {
		q.sinks[name] = now.Messages > q.before[name].Messages
	}
	return err
}

// Discard purges the tested queue. A message in a delay queue stays.
func (q *queue) Discard(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, timing.BrokerTimeout)
	defer cancel()
	if purger, ok := q.Driver.(brokers.Purger); ok {
		return purger.Purge(ctx, q.address(), q.dest)
	}
	return errors.New("remove the waiting messages: the driver cannot purge a queue")
}

// AfterDeath has nothing to do, because the broker requeues the messages when the connection ends.
func (*queue) AfterDeath(context.Context, Proxy) error { return nil }

func (q *queue) Locate(trace Trace) (history.Place, time.Duration) {
	whole, expires := trace.Ending.Discarded() && q.deadLetters(trace.Reads), false
	if !whole && len(trace.Detours) == 0 {
		return history.Place{}, 0
	}
	for _, p := range trace.Detours {
		if p.Delayed {
			return history.Place{Name: p.To, Returns: true}, q.latest[p.To].TTL
		}
		whole = whole || p.Contains
		expires = expires || p.Expires
	}
	place := q.filled(whole, expires)
	return place, q.latest[place.Name].TTL
}

// deadLetters reports whether a queue that the program reads has a dead-letter exchange.
func (q *queue) deadLetters(reads map[string]bool) bool {
	for name, now := range q.latest {
		read := reads[name] || name == q.dest.Name()
		if read && now.Forwards {
			return true
		}
	}
	return false
}

// filled returns a queue that has gained messages. whole says that the sought message was passed
// on in full, and expires that the message has its own time to live.
func (q *queue) filled(whole, expires bool) (place history.Place) {
	for _, name := range slices.Sorted(maps.Keys(q.latest)) {
		now := q.latest[name]
		leaves := now.TTL > 0 || expires
		switch {
		case now.Messages == 0:
		case name == q.dest.Name():
			return history.Place{Name: name, Returns: true}
		case q.sinks[name], now.Messages == q.before[name].Messages:
		case leaves && now.Forwards:
			return history.Place{Name: name, Returns: true}
		case whole:
			place.Name = name
		}
	}
	return place
}
