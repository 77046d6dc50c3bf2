package explore

import (
	"cmp"
	"context"
	"slices"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// malformed injects the fault that may leave the program stuck for good, after the last look of all
// others. For a lab that ends with such a fault, malformed only cleans up.
func (x *explorer) malformed(ctx context.Context) error {
	if !x.setup.Replay {
		if err := x.injectAll(ctx, plan.Malformed(x.profile)); err != nil {
			return err
		}
	}
	t, prober := x.trials()[len(x.trials())-1], x.injector.prober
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
	late := ledger.Read(x.ledger, func(*ledger.Records) bool {
		return slices.ContainsFunc(t.Messages, func(m *ledger.Message) bool {
			return !prober.work().Finished(m) && !slices.Contains(blocked, m.Number)
		})
	})
	if !late {
		return cmp.Or(prober.lookAtLast(ctx), x.injector.books.close(ctx, t, true))
	}
	_, err := x.injector.lastLook(ctx, []*ledger.Trial{t})
	return err
}

// discard removes a malformed message, and the test's messages that wait behind it.
func (x *explorer) discard(ctx context.Context, t *ledger.Trial) error {
	discarder, ok := x.source.(sources.Discarder)
	if x.poisoned = true; !ok || x.profile.Guesses.OwnOffsets {
		return nil
	}
	if err := x.supervisor.stop(ctx); err != nil {
		return err
	}
	x.ledger.With(func(*ledger.Records) {
		for _, m := range t.Messages {
			m.Abandon(history.Dropped)
		}
	})
	x.course.Stuck = false
	if err := x.injector.backlog.discard(ctx, discarder); err != nil {
		return err
	}
	_, err := x.source.Pending(ctx) // tells the source that the queue is empty
	return err
}

// healthy reports whether the program can take further faults. A program that keeps its position
// itself may come back to a malformed message.
func (x *explorer) healthy(ctx context.Context) (bool, error) {
	if !x.poisoned {
		return true, nil
	}
	w := timing.Malformed(x.profile, false)
	err := x.profiler.warmUp(ctx, w)
	return err == nil && !x.course.Stuck, err
}
