package inject

import (
	"cmp"
	"context"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// LastLook starts the program once more, lets it settle, and reads the probes and the stores.
func (in *Injector) LastLook(ctx context.Context, trials ...*ledger.Trial) (h history.Horizon, _ error) {
	if err := in.retire(ctx); err != nil {
		return h, err
	}
	return in.Settle(ctx, trials...)
}

// Settle is LastLook without the restart.
func (in *Injector) Settle(ctx context.Context, trials ...*ledger.Trial) (h history.Horizon, _ error) {
	if in.Course.Stuck { // the program has had its time
		in.Waiter.LimitPatience(timing.ShortPatience(in.Profile))
	}
	defer in.Clock.ShortenPolls()()
	ahead := in.Course.Ahead
	stall, err := in.Feeder.Await(ctx, in.Waiter.LastWindow(), trials...)
	if err != nil {
		return h, err
	}
	in.noteStall(stall)
	if stall == nil {
		if h, err = in.settleForGood(ctx, in.Course.Ahead-ahead, trials); err != nil {
			return h, err
		}
	}
	if _, err := in.Source.Pending(ctx); err != nil {
		return h, err
	}
	return h, cmp.Or(in.Prober.LookAtLast(ctx), in.Invariants.EndPeriod(ctx, trials[0], true))
}

func (in *Injector) noteStall(stall *history.Stall) {
	if stall != nil && !in.Course.Stuck {
		stall.LastLook = true
		in.Ledger.With(func(r *ledger.Records) { r.Current.Stall = stall })
	}
	in.Course.Stuck = stall != nil
}

// settleForGood settles the program, and then waits in real time for the work that no skip can make due.
func (in *Injector) settleForGood(ctx context.Context, skipped time.Duration, trials []*ledger.Trial) (history.Horizon, error) {
	in.Ledger.With(func(r *ledger.Records) { r.Clocks.Sweeps = nil })
	rested := in.Clock.Now()
	settling := wait.Settling{Trials: trials, Skipped: skipped}
	h, err := in.Waiter.Settle(ctx, settling)
	h.Reached += in.Profile.Settle
	if err != nil || in.Profile.Settle > 0 {
		return h, err
	}
	polls := !in.Clock.Facts().WallMoves && in.Supervisor.Latest().Process.Queried().After(rested)
	began := in.Clock.Now()
	for in.Done.AwaitsRealTime(ctx, trials, polls) {
		if in.Clock.Since(began) >= in.Waiter.Patience {
			break
		}
		// With a skip, the sweeper looks more often.
		if err := in.Loop.Step(ctx, "late work", clock.Horizon, timing.Stride(in.Profile, h.Reached)); err != nil {
			return h, err
		}
		if _, err := in.Feeder.Await(ctx, timing.Settled(), trials...); err != nil {
			return h, err
		}
	}
	h.Reached += in.Clock.Since(began)
	return h, nil
}
