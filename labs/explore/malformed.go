package explore

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/footprint"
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

// findBlank looks for the work that a program has done for a truncated message. Half of a plain text may be a valid
// message, but half of a JSON or XML document never is.
func (a *auditor) findBlank(t *ledger.Trial, before footprint.Snapshot) {
	a.ledger.With(func(r *ledger.Records) {
		for _, m := range t.Messages {
			body := strings.TrimSpace(string(m.Parcel.Body))
			switch unreadable := t.FaultKind().Truncates && m.Malformed && strings.IndexAny(body, "{[<") == 0; {
			case unreadable && a.hasRows():
				t.Blank = a.usual.Blank(before, a.now, footprint.Message{Number: m.Number, Body: body})
			case unreadable:
				t.Blank = blankEvent(t.Unmarked, r.Trials[0].Unmarked, a.profile.Events)
			}
		}
	})
}

// blankEvent describes an event without a number at a destination whose events otherwise all have one, or returns "".
func blankEvent(unmarked, usuallyUnmarked, marked history.Events) string {
	for _, to := range slices.Sorted(maps.Keys(unmarked)) {
		if marked[to] > 0 && usuallyUnmarked[to] == 0 {
			return "an event without an ID went to " + to
		}
	}
	return ""
}
