package inplace

import (
	"cmp"
	"context"
	"slices"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// malformed injects the fault that may leave the program stuck for good, after the last look of all
// others. For a lab that ends with such a fault, it only cleans up.
func (x *test) malformed(ctx context.Context) error {
	if err := x.agenda.Malformed(ctx); err != nil {
		return err
	}
	trials := read.Trials(x.Ledger)
	t := trials[len(trials)-1]
	if !t.FaultKind().Truncates || t.NotTried != "" {
		return nil
	}
	var blocked []string
	if t.Stall != nil {
		if err := x.discard(ctx, t); err != nil {
			return err
		}
		blocked = t.Stall.Owed
	}
	late := func(m *ledger.Message) bool { return !x.Prober.Finished(m) && !slices.Contains(blocked, m.Number) }
	if !read.Any(x.Ledger, t.Messages, late) {
		return cmp.Or(x.Prober.LookAtLast(ctx), x.EndPeriod(ctx, t, true))
	}
	_, err := x.Injector.LastLook(ctx, t)
	return err
}

// discard removes a malformed message, and the test's messages that wait behind it.
func (x *test) discard(ctx context.Context, t *ledger.Trial) error {
	discarder, ok := x.Source.(sources.Discarder)
	x.poisoned = true
	if !ok || x.Profile.Guesses.OwnOffsets {
		return nil
	}
	if err := x.Supervisor.Stop(ctx); err != nil {
		return err
	}
	x.Ledger.With(func(*ledger.Records) {
		for _, m := range t.Messages {
			m.Abandon(history.Dropped)
		}
	})
	x.Course.Stuck = false
	if err := x.backlog.Discard(ctx, discarder); err != nil {
		return err
	}
	_, err := x.Source.Pending(ctx) // tells the source that the queue is empty
	return err
}

// healthy reports whether the program can take further faults. A program that keeps its position
// itself may come back to a malformed message.
func (x *test) healthy(ctx context.Context) (bool, error) {
	if !x.poisoned {
		return true, nil
	}
	w := timing.Malformed(x.Profile, false)
	err := x.Profiler.WarmUp(ctx, w)
	return err == nil && !x.Course.Stuck, err
}
