package baseline

import (
	"context"
	"slices"
	"sync/atomic"
	"syscall"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/stacks"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/internal/feed"
	"github.com/mqlab/mqlab/labs/explore/internal/instance"
	"github.com/mqlab/mqlab/labs/explore/internal/progress"
	"github.com/mqlab/mqlab/labs/explore/internal/read"
	"github.com/mqlab/mqlab/labs/explore/internal/sourcelines"
	"github.com/mqlab/mqlab/labs/explore/internal/wait"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/store/connect"
)

// LineFinder finds the source lines of a message's path, in an extra run without faults. The history is complete by
// then, so nothing in that run can change the verdict.
type LineFinder struct {
	Code       []string // the folders of the user's own code
	Profile    *history.Profile
	Course     *history.Course
	Progress   *progress.Reporter
	Clock      timing.Clock
	Ledger     *ledger.Ledger
	Supervisor *instance.Supervisor
	Waiter     *wait.Waiter
	Feeder     *feed.Feeder

	sent, over atomic.Bool
}

// WantsLines reports whether the report of a finished test would show source lines.
func WantsLines(h *history.History, findings []evidence.Finding) bool {
	switch s := &h.Setup; {
	case !s.Lines, !h.Profile.Traced():
		return false
	case s.Choice.Dry:
		return findings[0].Outcome == evidence.Once
	}
	for i, f := range findings {
		if !f.Defective() {
			continue
		}
		if trial := h.Exposing(findings, i); trial > 0 && !h.Trials[trial].FaultKind().Spoils() {
			return true
		}
	}
	return false
}

// Find returns the sites of a path, as far as it finds them in time.
func (l *LineFinder) Find(ctx context.Context, path moment.Line) (found []history.Site) {
	l.Progress.Report(progress.Progress{Phase: progress.Locating})
	if l.Waiter.Retire(ctx) != nil {
		return nil
	}
	code := l.Code
	reader := stacks.NewReader(code, l.phase)
	defer reader.Close()
	l.Supervisor.ReadStacks(launch.NewStacks(reader))

	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	defer l.Clock.AfterFunc(timing.LinesDeadline(l.Profile), cancel)()
	found = l.sample(limited, path)
	if why := reader.Obstacle(); why != "" && len(found) == 0 {
		l.Progress.Warn("there are no source lines: " + why)
	}
	l.over.Store(true)
	l.Supervisor.Terminate(limited, l.Supervisor.Latest())
	inCopy := connect.RouteOf(ctx).View().Origin != "" // the stacks name the files of a sandbox
	Quote(ctx, found, sourcelines.Tree{Roots: code, Foreign: inCopy, Hide: l.Ledger.Hide})
	return found
}

func (l *LineFinder) phase() stacks.Phase {
	switch {
	case l.over.Load():
		return stacks.Stopping
	case l.sent.Load(), ledger.Read(l.Ledger, func(r *ledger.Records) bool { return r.Latest().Used }):
		return stacks.Working
	}
	return stacks.Starting
}

// sample starts the program, and sends single messages until their stacks agree.
func (l *LineFinder) sample(ctx context.Context, path moment.Line) (found []history.Site) {
	t := ledger.Read(l.Ledger, func(r *ledger.Records) *ledger.Trial {
		r.Current = r.Add(labs.Injection{Name: "source lines"})
		return r.Current
	})
	w := timing.Lines(l.Profile)
	if l.Course.Stuck { // a worker that keeps retrying a malformed job may still take others
		w.Patience = timing.ShortPatience(l.Profile)
	}
	if stall, err := l.Feeder.Await(ctx, w, t); stall != nil || err != nil {
		return nil
	}
	l.sent.Store(true)
	var samples []moment.Line
	for sure := false; !sure && len(samples) < timing.LineSamples; {
		if l.Feeder.Feed(ctx, t, 1, w) != nil || t.Stall != nil {
			break
		}
		line := read.Locked(l.Ledger, func() moment.Line { return slices.Clone(t.Line) })
		samples = append(samples, units.Order(units.Attribute(line, l.Profile.Habits)))
		found, sure = sourcelines.Match(path, samples)
	}
	return found
}

// Quote adds the source code that the working directory has.
func Quote(ctx context.Context, found []history.Site, tree sourcelines.Tree) {
	dir, err := syscall.Getwd()
	if err != nil || tree.Hide == nil {
		return
	}
	tree.Dir = dir
	tree.Quote(ctx, found)
}
