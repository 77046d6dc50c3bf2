package run

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/compare"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/store"
	"github.com/mqlab/mqlab/labs/probe"
)

// startAgain is the survey's restart. If it erases the work so far, that explains every loss to come, so the user
// learns of it at once.
func (r *running) startAgain(ctx context.Context) error {
	first := r.Supervisor.Latest()
	before, unseen := r.look(ctx)
	if err := r.footprint.StartAgain(ctx); err != nil || r.Supervisor.Latest() == first {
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
		if unread || table.Kind == labs.ProbeMock {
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
