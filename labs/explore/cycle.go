package explore

import (
	"cmp"
	"context"
	"slices"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// cycler sends the later messages of the life cycles. As a rule each follows when the program has come to rest,
// so that mqlab reorders nothing by accident.
type cycler struct {
	*shared
	feeder *feeder
	parts  []*labs.Scenario
}

// newCycler also describes the life cycle in the profile.
func newCycler(f *feeder) *cycler {
	parts := f.scenario.Parts()
	for i, part := range parts[1:] {
		f.profile.Next = append(f.profile.Next, history.Next{InOrder: part.Follows(parts[i]), Request: part.Request() != ""})
	}
	return &cycler{shared: f.shared, feeder: f, parts: parts}
}

// midway returns the life cycles that wait for their next part.
func (s *shared) midway() []*ledger.Message {
	if len(s.profile.Next) == 0 {
		return nil
	}
	return ledger.Read(s.ledger, func(r *ledger.Records) []*ledger.Message {
		return slices.DeleteFunc(ledger.MessagesOf(r.Trials), func(m *ledger.Message) bool { return !m.Midway() })
	})
}

// turnOf returns the part that a trial sends in the place of another.
func turnOf(t *ledger.Trial, part int) int {
	if t.FaultKind() == fault.Swap && !t.Struck() && part == t.Fault.Part-2 {
		return part + 1
	}
	return part
}

// send sends the next part of a life cycle.
func (c *cycler) send(ctx context.Context, m *ledger.Message) error {
	part := ledger.Read(c.ledger, func(r *ledger.Records) int {
		if turn := turnOf(r.Trials[m.Trial], m.Rest[0]); slices.Contains(m.Rest, turn) {
			return turn
		}
		return m.Rest[0]
	})
	to := c.parts[part].Destination.Name()
	read := func() bool { return ledger.Read(c.ledger, func(r *ledger.Records) bool { return r.Contact.Reads[to] }) }
	if !c.profile.Source.Is(to) && !timing.Until(ctx, c.clock, timing.Misled(c.feeder.waiter.patience), read) {
		return cmp.Or(ctx.Err(), obstacle("the program has not subscribed to %s, to which message %d of the life cycle goes", to, part+1))
	}
	c.ledger.With(func(r *ledger.Records) { r.Proceed(m, part, c.feeder.sentWord, to) })
	return c.feeder.dispatch(ctx, m, sources.Parcel{Fixture: m.Parts[part], Lane: m.Parcel.Lane})
}

// flush sends the parts that the transport keeps behind their predecessors, without waiting for the program.
func (c *cycler) flush(ctx context.Context, messages ...*ledger.Message) error {
	for _, m := range messages {
		follows := func(*ledger.Records) bool { return m.Midway() && m.Rest[0] > 0 && c.profile.Next[m.Rest[0]-1].InOrder }
		for ledger.Read(c.ledger, follows) {
			if err := c.send(ctx, m); err != nil {
				return err
			}
		}
	}
	return nil
}

// proceed gives each life cycle its next part. The program must be at rest. Requests take turns.
func (c *cycler) proceed(ctx context.Context, messages []*ledger.Message) (*history.Stall, error) {
	wr := c.feeder.waiter
	if len(messages) == 1 && messages[0].Trial == 0 {
		c.measure(ctx, messages[0])
	}
	for _, m := range messages {
		if err := c.send(ctx, m); err != nil {
			return nil, err
		}
		if wr.prober.state().Calling == nil {
			continue
		}
		if stall, err := wr.await(ctx, timing.Window{Prompt: true}); stall != nil || err != nil || wr.prober.state().Struck {
			return stall, err
		}
	}
	return nil, nil
}

// measure learns from a single life cycle without a fault, between two of its parts.
func (c *cycler) measure(ctx context.Context, m *ledger.Message) {
	prober := c.feeder.waiter.prober
	prober.auditor.look(ctx, false)
	c.ledger.With(func(r *ledger.Records) {
		if prober.noteStage(m); m.Owed == 0 && !m.Settled.IsZero() && c.mode.ownClock() {
			c.profile.Lag = max(c.profile.Lag, r.Moved.Sub(m.Settled))
		}
	})
}

// reordering is the fault.Platform for the hazard order.
type reordering struct{ overlap }

// Overtake gives the later of two neighbours its turn first. That turn is bounded, because a right program
// may keep retrying a message until its predecessor has come.
func (a reordering) Overtake(ctx context.Context) error {
	m, cycler := a.trial.Messages[a.trial.Fed], a.feeder.cycler
	never := func(ledger.State) bool { return false }
	defer a.ledger.With((*ledger.Records).Release)
	if !a.trial.FaultKind().Holds {
		a.awaitTurn(ctx, never)
		timing.Until(ctx, a.clock, timing.Armed(a.profile).Complete, func() bool { return false })
		a.prober.look(ctx)
	}
	if !a.until(ctx, 0, m.Midway) {
		return nil
	}
	if err := cycler.send(ctx, m); err != nil {
		return err
	}
	a.until(ctx, timing.ShortPatience(a.profile), func() bool { open, arrived := m.Calls(); return open == arrived })
	a.awaitTurn(ctx, never)
	return ctx.Err()
}
