package explore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/footprint"
)

// lastLook starts the program once more, lets it settle, and reads the probes and the stores.
func (in *injector) lastLook(ctx context.Context, trials []*ledger.Trial) (h history.Horizon, err error) {
	in.progress(Progress{Phase: LastLook})
	if err := in.retire(ctx); err != nil {
		return h, err
	}
	if in.course.Stuck { // the program has had its time
		in.waiter.patience = min(in.waiter.patience, timing.ShortPatience(in.profile))
	}
	defer in.waiter.shortenPolls()()
	w, ahead := timing.Last(in.profile), in.course.Ahead
	stall, err := in.waiter.await(ctx, w, trials...)
	if err != nil {
		return h, err
	}
	if stall != nil && !in.course.Stuck {
		stall.LastLook = true
		in.ledger.With(func(r *ledger.Records) { r.Current.Stall = stall })
	}
	if in.course.Stuck = stall != nil; stall == nil {
		if h, err = in.settleForGood(ctx, ahead, trials); err != nil {
			return h, err
		}
	}
	if _, err := in.source.Pending(ctx); err != nil {
		return h, err
	}
	return h, cmp.Or(in.prober.lookAtLast(ctx), in.books.close(ctx, trials[0], true))
}

// settleForGood is settle, followed by a wait in real time for the work that no skip can make due.
func (in *injector) settleForGood(ctx context.Context, ahead time.Duration, trials []*ledger.Trial) (history.Horizon, error) {
	wr := in.waiter
	in.ledger.With(func(r *ledger.Records) { r.Clocks.Sweeps = nil })
	rested := in.clock.Now()
	h, err := wr.settle(ctx, ahead, func() {}, trials...)
	if h.Reached += in.profile.Settle; err != nil || in.profile.Settle > 0 {
		return h, err
	}
	polls := !wr.skipper.movable() && in.supervisor.program.Process.Queried().After(rested)
	began := in.clock.Now()
	err = wr.skipper.excursion(func() (err error) {
		for err == nil && in.overdue(ctx, trials, polls) && in.since(began) < wr.patience && !in.decided(trials) {
			in.progress(Progress{Phase: Sweeping, Left: wr.patience - in.since(began)})
			wr.skipper.skip(ctx, timing.Stride(in.profile, h.Reached)) // the sweeper looks more often
			_, err = wr.await(ctx, timing.Settled(), trials...)
		}
		return err
	})
	h.Reached += in.since(began)
	return h, err
}

// overdue notes for each message whether it waits for a clock that does not skip, and reports whether any does.
// polls says that the program's own clock is such a clock, and that the idle program queries its database.
func (in *injector) overdue(ctx context.Context, trials []*ledger.Trial, polls bool) (waits bool) {
	auditor, averted := in.prober.auditor, in.waiter.skipper.averted() && in.profile.Process.Queries
	now := auditor.look(ctx, false)
	in.ledger.With(func(r *ledger.Records) {
		for _, m := range ledger.MessagesOf(trials) {
			left := remains{
				finished: in.prober.work().Finished(m), places: now.Places(m.Number), differences: auditor.results[m.Number].Differences,
			}
			if m.Work.Began != "" && !now.Has(m.Work.Server) { // the record may be anywhere on that server
				left.places = append(left.places, footprint.Place{Store: m.Work.Server})
			}
			if m.Awaits = left.swept(r.Clocks.Sweeps); averted && len(left.open()) > 0 {
				m.Awaits = cmp.Or(m.Awaits, "a timer may still finish it, and mqlab could not skip to that timer; --disposable would decide it")
			}
			waits = waits || !m.Malformed && (m.Awaits != "" || polls && len(left.open()) > 0)
		}
	})
	return waits
}

// decided reports whether no further wait can change the verdict.
func (in *injector) decided(trials []*ledger.Trial) bool {
	findings := in.recorder.judge(in.recorder.history())
	return slices.ContainsFunc(trials, func(t *ledger.Trial) bool {
		f := findings[t.Index]
		twice := slices.ContainsFunc(f.Messages, func(m evidence.Handled) bool { return m.Times > 1 })
		return f.Fails() && f.Outcome == evidence.Duplicated && twice
	})
}
