package explore

import (
	"context"
	"slices"
	"sync/atomic"
	"syscall"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/sites"
	"github.com/mqlab/mqlab/internal/stacks"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// locator finds the source lines of a message's path, in an extra run without faults. The history is complete by
// then, so nothing in that run can change the verdict.
type locator struct {
	*injector
	sent, over atomic.Bool
}

// wantsLines reports whether the report of a finished test would show source lines.
func wantsLines(h *history.History, findings []evidence.Finding) bool {
	switch s := &h.Setup; {
	case !s.Lines, !h.Profile.Traced():
		return false
	case s.Choice.Dry:
		return findings[0].Outcome == evidence.Once
	}
	for i, f := range findings {
		if trial := h.Exposing(findings, i); trial > 0 && f.Defective() && !h.Trials[trial].FaultKind().Spoils() {
			return true
		}
	}
	return false
}

// locate returns the sites of a path, as far as it finds them in time.
func (l *locator) locate(ctx context.Context, path moment.Line) (found []history.Site) {
	l.progress(Progress{Phase: Locating})
	if l.waiter.retire(ctx) != nil {
		return nil
	}
	code := l.recorder.setup.Choice.Code
	reader := stacks.NewReader(code, l.phase)
	defer reader.Close()
	l.supervisor.relay, l.supervisor.stacks = nil, launch.NewStacks(reader)

	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	defer l.clock.AfterFunc(timing.LinesDeadline(l.profile), cancel)()
	found = l.sample(limited, path)
	if why := reader.Obstacle(); why != "" && len(found) == 0 {
		l.progress(Progress{Phase: Warning, Name: "there are no source lines: " + why})
	}
	l.over.Store(true)
	l.supervisor.terminate(limited, l.supervisor.program)
	quote(ctx, found, sites.Tree{Roots: code, Hide: l.ledger.Hide})
	return found
}

func (l *locator) phase() stacks.Phase {
	switch {
	case l.over.Load():
		return stacks.Stopping
	case l.sent.Load(), ledger.Read(l.ledger, func(r *ledger.Records) bool { return r.Latest().Used }):
		return stacks.Working
	}
	return stacks.Starting
}

// sample starts the program, and sends single messages until their stacks agree.
func (l *locator) sample(ctx context.Context, path moment.Line) (found []history.Site) {
	t := ledger.Read(l.ledger, func(r *ledger.Records) *ledger.Trial {
		r.Current = r.Add(labs.Injection{Name: "source lines"})
		return r.Current
	})
	w := timing.Lines(l.profile)
	if l.course.Stuck { // a worker that keeps retrying a malformed job may still take others
		w.Patience = timing.ShortPatience(l.profile)
	}
	if stall, err := l.waiter.await(ctx, w, t); stall != nil || err != nil {
		return nil
	}
	l.sent.Store(true)
	var samples []moment.Line
	for sure := false; !sure && len(samples) < timing.LineSamples; {
		if l.feeder.feed(ctx, t, 1, w) != nil || t.Stall != nil {
			break
		}
		line := ledger.Read(l.ledger, func(*ledger.Records) moment.Line { return slices.Clone(t.Line) })
		samples = append(samples, units.Order(units.Attribute(line, l.profile.Habits)))
		found, sure = sites.Match(path, samples)
	}
	return found
}

// quote adds the source code that the working directory has.
func quote(ctx context.Context, found []history.Site, tree sites.Tree) {
	var err error
	if tree.Dir, err = syscall.Getwd(); err == nil && tree.Hide != nil {
		tree.Quote(ctx, found)
	}
}
