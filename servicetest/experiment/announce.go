package experiment

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/progress"
)

// announce reports the test so far if a failure shows a further defect, so that the user need not wait for the end. The
// faults before the failed one decide which step gets the blame, so it awaits them.
func (r *runner) announce(ctx context.Context, failed *entry) {
	for e := failed; e != nil; e = e.previous {
		<-e.done
	}
	var ended []*entry
	r.with(func() {
		if found := defectOf(failed.trial); !slices.Contains(r.announced, found) {
			r.announced, ended = append(r.announced, found), slices.DeleteFunc(slices.Clone(r.enqueued), (*entry).isOpen)
		}
	})
	if ended == nil || ctx.Err() != nil {
		return
	}
	var faults []judge.Finding
	for _, e := range ended {
		if e.trial != nil {
			faults = append(faults, e.trial.Finding)
		}
	}
	h := r.test.judge.History(faults...)
	h.Profile = failed.known.Profile
	h.Path = plan.Path(&h.Profile, h.Trials)
	r.test.lines.addTo(h)
	r.test.Progress(progress.Progress{Phase: progress.Confirmed, SoFar: h})
}
