package experiment

import (
	"context"
	"sync"

	"github.com/mqlab/mqlab/labs/explore/internal/baseline"
	"github.com/mqlab/mqlab/labs/explore/internal/isolated"
	"github.com/mqlab/mqlab/labs/explore/internal/progress"
	"github.com/mqlab/mqlab/labs/history"
)

// lines is the result of the run that finds the source lines.
type lines struct {
	sync.Mutex
	done    bool
	sites   []history.Site
	whyNone string
}

// findLines performs that run, unless an earlier one has come to its end. The verdict stands without it.
func (t *Test) findLines(ctx context.Context, known isolated.Knowledge) {
	l := &t.lines
	l.Lock()
	defer l.Unlock()
	if l.done {
		return
	}
	if ctx.Err() == nil {
		t.Progress(progress.Progress{Phase: progress.Locating})
		if _, err := t.pool.perform(ctx, known, isolated.FindLines(&l.sites, &l.whyNone)); err != nil && l.sites == nil {
			l.whyNone = "the extra run that finds them has failed: " + err.Error()
		}
	}
	if l.done = ctx.Err() == nil || l.sites != nil; !l.done {
		l.whyNone = baseline.OutOfBudget
	}
}
