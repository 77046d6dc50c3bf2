package inplace

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
)

// LastLook starts the program once more, lets it settle, and reads the probes and the stores.
func (w *World) LastLook(ctx context.Context, trials ...*ledger.Trial) (h history.Horizon, _ error) {
	w.Progress.Report(progress.Progress{Phase: progress.LastLook})
	if err := w.retire(ctx); err != nil {
		return h, err
	}
	return w.Settle(ctx, trials...)
}

// Settle is LastLook without the restart.
func (w *World) Settle(ctx context.Context, trials ...*ledger.Trial) (h history.Horizon, _ error) {
	if w.Course.Stuck { // the program has had its time
		w.Patience = min(w.Patience, timing.ShortPatience(w.Profile))
		w.Waiter.LimitPatience(w.Patience)
	}
	defer w.Clock.ShortenPolls()()
	ahead := w.Course.Ahead
	stall, err := w.Feeder.Await(ctx, w.Waiter.LastWindow(), trials...)
	if err != nil {
		return h, err
	}
	w.noteStall(stall)
	if stall == nil {
		if h, err = w.settleForGood(ctx, w.Course.Ahead-ahead, trials); err != nil {
			return h, err
		}
	}
	if _, err := w.Source.Pending(ctx); err != nil {
		return h, err
	}
	return h, cmp.Or(w.Prober.LookAtLast(ctx), w.Totals.Close(ctx, trials[0], true))
}

func (w *World) noteStall(stall *history.Stall) {
	if stall != nil && !w.Course.Stuck {
		stall.LastLook = true
		w.Ledger.With(func(r *ledger.Records) { r.Current.Stall = stall })
	}
	w.Course.Stuck = stall != nil
}

// settleForGood settles the program, and then waits in real time for the work that no skip can make due.
func (w *World) settleForGood(ctx context.Context, skipped time.Duration, trials []*ledger.Trial) (history.Horizon, error) {
	w.Ledger.With(func(r *ledger.Records) { r.Clocks.Sweeps = nil })
	rested := w.Clock.Now()
	settling := wait.Settling{Trials: trials, Skipped: skipped}
	if !w.Experiment { // only the age at which rows vanish tells a loss from a clean-up
		settling.Look = w.Prober.LookAfterSkips
	}
	h, err := w.Waiter.Settle(ctx, settling)
	h.Reached += w.Profile.Settle
	if err != nil || w.Profile.Settle > 0 {
		return h, err
	}
	polls := !w.Clock.Facts().WallMoves && w.Supervisor.Latest().Process.Queried().After(rested)
	began := w.Clock.Now()
	for w.Prober.AwaitsRealTime(ctx, trials, polls) {
		left := w.Patience - w.Clock.Since(began)
		if left <= 0 || w.decided(trials) {
			break
		}
		w.Progress.Report(progress.Progress{Phase: progress.Sweeping, Left: left})
		// With a skip, the sweeper looks more often.
		if err := w.Loop.Step(ctx, "late work", clock.Horizon, timing.Stride(w.Profile, h.Reached)); err != nil {
			return h, err
		}
		if _, err := w.Feeder.Await(ctx, timing.Settled(), trials...); err != nil {
			return h, err
		}
	}
	h.Reached += w.Clock.Since(began)
	return h, nil
}

// decided reports whether no further wait can change the verdict.
func (w *World) decided(trials []*ledger.Trial) bool {
	findings := w.Recorder.Findings()
	return slices.ContainsFunc(trials, func(t *ledger.Trial) bool {
		f := findings[t.Index]
		if !f.Fails() || f.Outcome != evidence.Duplicated {
			return false
		}
		return slices.ContainsFunc(f.Messages, func(m evidence.Handled) bool { return m.Times > 1 })
	})
}
