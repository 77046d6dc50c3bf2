package run

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// SlowTimers is what the program does when more time passes than the horizon.
type SlowTimers struct {
	// Places names the tables, keys, files and events that only such a timer has written, the first time within After.
	Places []string
	After  time.Duration
}

// FindSlowTimers lets a program finish a message and settle, and then skips on until every timer has fired.
func FindSlowTimers(ctx context.Context, w World, k Knowledge, found *SlowTimers) (Recording, error) {
	s := Sending(Message{Number: fmt.Sprint(k.First)})
	return perform(ctx, w, k, s, nil, func(r *running, ctx context.Context) error {
		defer r.Clock.ShortenPolls()()
		if err := r.start(ctx); err != nil {
			return err
		}
		if err := r.sendAll(ctx, s.Messages()); err != nil {
			return err
		}
		var looks []*compare.Changes
		for _, part := range []time.Duration{2, 1} {
			if err := r.skipTo(ctx, r.horizon()/part); err != nil {
				return err
			}
			look, err := r.look(ctx)
			if err != nil {
				return err
			}
			looks = append(looks, &look.Changes)
		}
		return r.coast(ctx, looks[1], compare.Written(looks[0], looks[1]), found)
	})
}

// coast doubles the time until a place is written that is not among the busy ones, or until the program has ended.
func (r *running) coast(ctx context.Context, settled *compare.Changes, busy []string, found *SlowTimers) error {
	for passed := r.skipped(); passed > 0 && passed < timing.SlowestTimer; passed = r.skipped() {
		alive, err := r.Waiter.Coast(ctx, min(passed, timing.SlowestTimer-passed))
		if err != nil {
			return err
		}
		look, err := r.look(ctx)
		if err != nil {
			return err
		}
		found.Places = slices.DeleteFunc(compare.Written(settled, &look.Changes), func(place string) bool { return slices.Contains(busy, place) })
		if len(found.Places) > 0 {
			found.After = r.skipped()
		}
		if found.After > 0 || !alive {
			break
		}
	}
	return nil
}
