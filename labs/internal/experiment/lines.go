package experiment

import (
	"context"
	"sync"

	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/baseline"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
)

// lines is the result of the run that finds the source lines.
type lines struct {
	sync.Mutex
	run.Lines
	done bool
}

// findLines performs that run, unless an earlier one has come to its end. The verdict stands without it.
func (t *Test) findLines(ctx context.Context, known run.Knowledge) {
	l := &t.lines
	l.Lock()
	defer l.Unlock()
	if l.done {
		return
	}
	if ctx.Err() == nil {
		t.Progress(progress.Progress{Phase: progress.Locating})
		_, err := t.pool.perform(ctx, known, run.FindLines(&l.Lines))
		if err == nil && len(l.Samples) == 1 && known.Engine.Scenario.Supply() == 1 { // two samples must agree
			_, err = t.pool.perform(ctx, known, run.FindLines(&l.Lines))
		}
		if err != nil && l.Sites == nil {
			l.WhyNone = "the extra run that finds them has failed: " + err.Error()
		}
	}
	l.done = ctx.Err() == nil || l.Sites != nil
	if !l.done {
		l.WhyNone, l.Samples = baseline.OutOfBudget, nil
	}
}
