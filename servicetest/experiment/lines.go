package experiment

import (
	"context"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/baseline"
)

// lines is the result of the run that finds the source lines.
type lines struct {
	run.Lines
	busy chan struct{} // a lock that suits fake time; see onceValues
	done bool
}

func (l *lines) addTo(h *history.History) {
	l.busy <- struct{}{}
	defer func() { <-l.busy }()
	h.Sites, h.FirstSites, h.Libraries = l.Sites, l.FirstSites, l.Libraries
}

// findLines performs that run, unless an earlier one has come to its end. The verdict stands without it.
func (t *Test) findLines(ctx context.Context, known run.Knowledge) {
	l := &t.lines
	l.busy <- struct{}{}
	defer func() { <-l.busy }()
	if l.done {
		return
	}
	if ctx.Err() == nil {
		t.Progress(progress.Progress{Phase: progress.Locating})
		find := task{unforked: true, perform: func(ctx context.Context, w run.World) (run.Recording, error) {
			return run.FindLines(ctx, w, known, &l.Lines)
		}}
		_, err := t.pool.perform(ctx, find)
		if err == nil && len(l.Samples) == 1 && t.Scenario.Supply() == 1 { // two samples must agree
			_, err = t.pool.perform(ctx, find)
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
