package run

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// startAgain is the survey's restart. If it erases the work so far, that explains every loss to come, so the user
// learns of it at once.
func (r *running) startAgain(ctx context.Context) error {
	first := r.Supervisor.Latest()
	before, unseen := r.look(ctx)
	if err := r.prepareForFaults(ctx); err != nil || r.Supervisor.Latest() == first {
		return err
	}
	after, alsoUnseen := r.look(ctx)
	if cmp.Or(unseen, alsoUnseen) != nil { // the snapshot may still lack a database that only a message makes the program use
		return ctx.Err()
	}
	matcher := ledger.Read(r.Ledger, func(records *ledger.Records) *probe.Matcher { return records.Matcher })
	r.erased = erased(&before.Changes, &after.Changes, matcher)
	if r.erased != nil {
		r.Progress.Report(progress.Progress{Phase: progress.Warning, Name: history.ErasedByRestart(r.erased)})
	}
	return nil
}

// prepareForFaults replaces the instance that has settled.
func (r *running) prepareForFaults(ctx context.Context) error {
	if err := r.replace(ctx); err != nil {
		return err
	}
	return r.Waiter.HurryLateWork(ctx, r.Profiler.WarmUp)
}

// replace leaves a program with uncommitted messages alone, because only a fault may get the blame for their duplicates.
func (r *running) replace(ctx context.Context) error {
	if r.Profile.Rhythm.Lags || r.Profile.Rhythm.Silent {
		r.Ledger.With(func(records *ledger.Records) { records.Latest().Ahead = false })
		return nil
	}
	if !r.Done.HasLearned() && r.Course.Ahead == 0 {
		return nil
	}
	if err := r.Waiter.Retire(ctx); err != nil {
		return err
	}
	t := r.faultless()
	err := r.Feeder.Finish(ctx, t, timing.Window{Hasty: true})
	if r.Profiler.GoesOn(err) {
		err = r.tryNewInstance(ctx, t)
	}
	r.Course.Stuck = t.Stall != nil
	if r.Course.Stuck {
		t.Stall.LastLook = true // the set-up has worked before
	}
	return err
}

// tryNewInstance gives the second instance a message without a fault.
func (r *running) tryNewInstance(ctx context.Context, t *ledger.Trial) error {
	if err := r.Profiler.WarmUp(ctx, timing.Armed(r.Profile)); err != nil {
		return err
	}
	if r.Clock.WasSetBack() && !r.Prober.Done(t) { // the first instance may have left a lease that begins in the future
		r.Clock.StayAhead()
		if _, err := r.Waiter.Settle(ctx, wait.Settling{Trials: []*ledger.Trial{t}}); err != nil {
			return err
		}
	}
	r.Done.Confirm(ctx, ledger.Last(t))
	return nil
}

// erased names the places that have had lasting rows for some messages, and have none for them any more. A place that had
// only the latest message does not count, because the next one has replaced it.
func erased(before, after *compare.Changes, matcher *probe.Matcher) (places []string) {
	earlierIn := func(rows []store.Row) int {
		named := matcher.Count(lastingValues(rows))
		maps.DeleteFunc(named, func(number string, _ int) bool { return !slices.Contains(before.Numbers, number) })
		return len(named)
	}
	for place, table := range before.Tables {
		unread := slices.Contains(after.Unread, place.Store) || slices.Contains(after.Unread, place.Name)
		if unread || table.Kind == scenario.ProbeMock {
			continue
		}
		had := earlierIn(table.After)
		hadOnlyLatest := had == 1 && len(before.Numbers) > 1
		if had > 0 && !hadOnlyLatest && earlierIn(after.Tables[place].After) == 0 {
			places = append(places, place.Name)
		}
	}
	slices.Sort(places)
	return slices.Compact(places)
}

// lastingValues returns the values of the rows that do not expire.
func lastingValues(rows []store.Row) (values []string) {
	for _, row := range rows {
		if !row.Expires {
			values = slices.AppendSeq(values, maps.Values(row.Values))
		}
	}
	return values
}
