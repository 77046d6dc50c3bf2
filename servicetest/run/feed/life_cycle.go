package feed

import (
	"cmp"
	"context"
	"slices"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// As a rule, the next message of a life cycle follows when the program has come to rest, so that mqlab reorders
// nothing by accident. It does not wait for a retry of its predecessor, because no producer would.

// Describe returns the later messages of a scenario's life cycle, for the profile.
func Describe(sc *scenario.Scenario) (next []history.Next) {
	parts := sc.Parts()
	for i, part := range parts[1:] {
		next = append(next, history.Next{InOrder: part.Follows(parts[i]), Request: part.Request() != ""})
	}
	return next
}

// Await is wait.Waiter.Await, and meanwhile sends the later messages of all life cycles.
func (f *Feeder) Await(ctx context.Context, window timing.Window, trials ...*ledger.Trial) (*history.Stall, error) {
	if window.Prompt {
		return f.Waiter.Await(ctx, window, trials...)
	}
	for {
		w := window
		if len(f.midway()) > 0 {
			w = window.Between(f.Profile)
		}
		due, stall, err := f.Waiter.AwaitOrRetry(ctx, w, trials...)
		if stall != nil || err != nil {
			return stall, err
		}
		if due == nil {
			due = f.midway()
		}
		if len(due) == 0 || f.Prober.State().Struck {
			return nil, nil
		}
		if stall, err = f.proceed(ctx, due); stall != nil || err != nil {
			return stall, err
		}
	}
}

// midway returns the life cycles that wait for their next part.
func (f *Feeder) midway() []*ledger.Message {
	return ledger.Read(f.Ledger, func(r *ledger.Records) []*ledger.Message {
		return slices.DeleteFunc(ledger.MessagesOf(r.Trials), func(m *ledger.Message) bool { return !m.Midway() })
	})
}

// turnOf returns the part that a trial sends in the place of another.
func turnOf(t *ledger.Trial, part int) int {
	swaps := t.FaultKind() == fault.Swap && !t.Struck()
	if swaps && part == t.Fault.Part-2 {
		return part + 1
	}
	return part
}

// SendNext sends the next part of a life cycle.
func (f *Feeder) SendNext(ctx context.Context, m *ledger.Message) error {
	part := ledger.Read(f.Ledger, func(r *ledger.Records) int {
		if turn := turnOf(r.Trials[m.Trial], m.Rest[0]); slices.Contains(m.Rest, turn) {
			return turn
		}
		return m.Rest[0]
	})
	to := f.Scenario.Parts()[part].Destination.Name()
	subscribed := func() bool {
		return f.Profile.Source.Is(to) || ledger.Read(f.Ledger, func(r *ledger.Records) bool { return r.Contact.Reads[to] })
	}
	if !f.Loop.Until(ctx, forStart, timing.Misled(f.Patience), subscribed) {
		return cmp.Or(ctx.Err(), history.Obstaclef("the program has not subscribed to %s, to which message %d of the life cycle goes", to, part+1))
	}
	f.Ledger.With(func(r *ledger.Records) { r.Proceed(m, part, f.SentWord, to) })
	return f.dispatch(ctx, m, sources.Parcel{Fixture: m.Parts[part], Lane: m.Parcel.Lane})
}

// flush sends the parts that the transport keeps behind their predecessors, without waiting for the program.
func (f *Feeder) flush(ctx context.Context, messages ...*ledger.Message) error {
	for _, m := range messages {
		for ledger.Locked(f.Ledger, func() bool { return f.nextIsInOrder(m) }) {
			if err := f.SendNext(ctx, m); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *Feeder) nextIsInOrder(m *ledger.Message) bool {
	if !m.Midway() || m.Rest[0] == 0 {
		return false
	}
	return f.Profile.Next[m.Rest[0]-1].InOrder
}

// proceed gives each life cycle its next part. Requests take turns.
func (f *Feeder) proceed(ctx context.Context, messages []*ledger.Message) (*history.Stall, error) {
	if len(messages) == 1 && messages[0].Trial == 0 {
		f.measure(ctx, messages[0])
	}
	for _, m := range messages {
		if err := f.SendNext(ctx, m); err != nil {
			return nil, err
		}
		if f.Prober.State().Calling == nil {
			continue
		}
		if stall, err := f.Waiter.Await(ctx, timing.Window{Prompt: true}); stall != nil || err != nil {
			return stall, err
		}
		if f.Prober.State().Struck {
			break
		}
	}
	return nil, nil
}

// measure learns from a single life cycle without a fault, between two of its parts.
func (f *Feeder) measure(ctx context.Context, m *ledger.Message) {
	f.Done.Refresh(ctx)
	f.Ledger.With(func(r *ledger.Records) {
		f.Done.NoteStage(m)
		if settled := m.Owed == 0 && !m.Settled.IsZero(); settled && !f.Profile.Source.Jobs {
			f.Profile.Lag = max(f.Profile.Lag, r.Moved.Sub(m.Settled))
		}
	})
}
