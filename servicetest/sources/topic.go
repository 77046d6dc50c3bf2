package sources

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// topic is the part that subscriptions and offsets share: the broker keeps the messages, and the
// program reads them as a member of a group.
type topic struct{ *broker }

func (t *topic) traits() history.Traits {
	traits := t.broker.traits()
	traits.Retains, traits.DetachedAcks = true, true
	return traits
}

// Prepare creates the tested topics, which programs expect to exist.
func (t *topic) Prepare(ctx context.Context) error {
	if err := t.createOutputs(ctx); err != nil {
		return err
	}
	creating, cancel := context.WithTimeout(ctx, timing.BrokerTimeout)
	defer cancel()
	for _, part := range t.Scenario.Parts() {
		if err := t.prepare(creating, part.DestinationOf("")); err != nil {
			return history.Obstacle{Err: err}
		}
	}
	// A group keeps a dead member of an earlier run until that member's session expires.
	timing.Until(ctx, t.Clock, t.Patience, func() bool {
		state, err := t.state(ctx)
		return err != nil || state.Idle
	})
	state, err := t.state(ctx)
	if err == nil && !state.Idle {
		return t.errShared()
	}
	return err
}

func (t *topic) state(ctx context.Context) (state brokers.State, err error) {
	err = t.ask(ctx, func(ctx context.Context, inspector brokers.Inspector) (err error) {
		state, err = inspector.State(ctx, t.dest)
		return err
	})
	return state, err
}

// pending describes a topic in which the program has yet to get some messages.
func (t *topic) pending(left int64) Pending {
	pending := t.undecided()
	if left > 0 {
		pending.Messages, pending.Backlog = true, t.dest.Name()
	}
	return pending
}

// Locate returns the topic to which the program has copied a message.
func (*topic) Locate(trace Trace) (place history.Place, _ time.Duration) {
	for _, p := range trace.Detours {
		switch {
		case p.Read:
		case trace.Reads[p.To] && p.Copy:
			return history.Place{Name: p.To, Returns: true}, 0
		case p.Contains:
			place.Name = p.To
		}
	}
	return place, 0
}

// AfterDeath removes the program's members from their groups, so that the next instance need not
// wait for their sessions to expire.
func (*topic) AfterDeath(ctx context.Context, proxy Proxy) error { return leaveGroups(ctx, proxy) }

func leaveGroups(ctx context.Context, proxy Proxy) error {
	closing, cancel := context.WithTimeout(ctx, timing.Reaction)
	defer cancel()
	proxy.Closed(closing) //nolint:errcheck // without tracing, a second instance may be connected
	leaving, cancel := context.WithTimeout(ctx, timing.LeaveTimeout)
	defer cancel()
	_, err := proxy.Bury(leaving)
	return err
}

func (t *topic) Rewind(ctx context.Context, to time.Time) error {
	if err := t.move(ctx, t.dest, to); err != nil {
		return fmt.Errorf("rewind the topic: %w", err)
	}
	return nil
}

// Discard moves the group to the end of the topic. Offsets that the program stores itself stay.
func (t *topic) Discard(ctx context.Context) error {
	if err := t.move(ctx, t.dest, time.Time{}); err != nil {
		return fmt.Errorf("skip the waiting messages: %w", err)
	}
	return nil
}

func (t *topic) move(ctx context.Context, group brokers.Destination, to time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, timing.BrokerTimeout)
	defer cancel()
	if mover, ok := t.Driver.(brokers.Mover); ok {
		return mover.Move(ctx, t.address(), group, to)
	}
	return errors.ErrUnsupported
}
