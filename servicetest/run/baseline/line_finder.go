package baseline

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/stacks"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/feed"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// LineFinder finds the source lines of a message's path, in an extra run without faults. The history is complete by
// then, so nothing in that run can change the verdict.
type LineFinder struct {
	Code       []string // the folders of the user's own code
	Profile    *history.Profile
	Course     *history.Course
	Clock      timing.Clock
	Ledger     *ledger.Ledger
	Supervisor *instance.Supervisor
	Waiter     *wait.Waiter
	Feeder     *feed.Feeder

	// Samples holds the lines with stacks so far. With few messages, they come from several runs.
	Samples []moment.Line
	// Libraries is a further result of Find; see history.History.
	Libraries []string

	sent, over atomic.Bool
}

// WantsLines reports whether the report of a finished test would show source lines.
func WantsLines(h *history.History, findings []evidence.Finding) bool {
	switch s := &h.Setup; {
	case !s.Lines:
		return false
	case s.Choice.Dry:
		return findings[0].Outcome == evidence.Once
	}
	if slices.ContainsFunc(h.State.Gaps, func(g history.Gap) bool { return g.Step != "" }) || len(h.Table.Incomplete()) > 0 {
		return true
	}
	for i, f := range findings {
		if f.Fails() && len(h.Profile.One) > 0 {
			return true
		}
		// Most programs have a condition about bad messages, and no line would be marked for it.
		if trial := h.Exposing(findings, i); f.Defective() && trial > 0 && !h.Trials[trial].FaultKind().Spoils() {
			return true
		}
	}
	return false
}

// OutOfBudget is the reason for missing lines if the test's time is over.
const OutOfBudget = "--budget has left no time for the extra run that finds them"

// Find returns the sites of a path, or else the reason why there are none.
func (l *LineFinder) Find(ctx context.Context, path moment.Line) (found []history.Site, whyNone string) {
	if err := l.Waiter.Retire(ctx); err != nil {
		return nil, "the program could not be stopped for the extra run that finds them: " + err.Error()
	}
	reader := stacks.NewReader(l.Code, l.phase)
	defer reader.Close()
	l.Supervisor.ReadStacks(launch.NewStacks(reader))

	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	deadline := l.Waiter.Patience + timing.LinesDeadline(l.Profile)
	defer l.Clock.AfterFunc(deadline, cancel)()
	exits := l.Supervisor.Exits()
	found, whyNone = l.sample(limited, path)
	switch {
	case len(found) > 0:
		whyNone = ""
	case ctx.Err() != nil:
		whyNone = OutOfBudget
	case reader.Obstacle() != "":
		whyNone = reader.Obstacle()
	case l.Supervisor.Exits() > exits:
		whyNone = "the program has ended by itself in the extra run that finds them"
	case limited.Err() != nil:
		whyNone = fmt.Sprintf("the extra run that finds them took more than %s; raise --timeout", deadline.Round(time.Second))
	}
	l.over.Store(true)
	l.Libraries = reader.Libraries()
	l.Supervisor.Terminate(limited, l.Supervisor.Latest())
	return l.quote(ctx, path, found), whyNone
}

// OfFirstMessage returns the sites of Profile.First, after Find. No second sample can confirm them.
func (l *LineFinder) OfFirstMessage(ctx context.Context) []history.Site {
	if len(l.Samples) == 0 {
		return nil
	}
	found, _ := Match(l.Profile.First, []moment.Line{l.Samples[0], l.Samples[0]})
	return l.quote(ctx, l.Profile.First, found)
}

func (l *LineFinder) quote(ctx context.Context, path moment.Line, found []history.Site) []history.Site {
	return Quote(ctx, Unwrap(path, found), Tree{Roots: l.Code, Hide: l.Ledger.Hide})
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

// sample starts the program, and sends single messages until their stacks agree. whyNone applies if it finds no site.
func (l *LineFinder) sample(ctx context.Context, path moment.Line) (found []history.Site, whyNone string) {
	t := ledger.Read(l.Ledger, func(r *ledger.Records) *ledger.Trial {
		r.Current = r.Add(scenario.Injection{Name: "source lines"})
		return r.Current
	})
	w := timing.Lines(l.Profile)
	w.Patience = l.Waiter.Patience + timing.LinesDeadline(l.Profile) // reading stacks slows a start down the most
	if l.Course.Stuck {                                              // a worker that keeps retrying a malformed job may still take others
		w.Patience = timing.ShortPatience(l.Profile) + timing.LinesSlowdown*l.Profile.Startup
	}
	if stall, err := l.Feeder.Await(ctx, w, t); stall != nil || err != nil {
		return nil, "the program did not become ready in the extra run that finds them"
	}
	l.sent.Store(true)
	most := min(timing.LineSamples, len(l.Samples)+cmp.Or(l.Feeder.Scenario.Supply(), timing.LineSamples)) // a repeated message takes another path
	for sure := false; !sure && len(l.Samples) < most; {
		if l.Feeder.Feed(ctx, t, 1, w) != nil || t.Stall != nil {
			return found, "the program did not finish a message in the extra run that finds them"
		}
		line := ledger.Locked(l.Ledger, func() moment.Line { return slices.Clone(t.Line) })
		nameOriginals(ctx, line)
		l.Samples = append(l.Samples, units.Order(units.Attribute(line, l.Profile.Habits)))
		found, sure = Match(path, l.Samples)
	}
	return found, "mqlab follows the writes of Go, Java, Python, Ruby and Node, except those of a native driver such as Prisma's; " +
		"if it has taken your code for a library, name your folder or package with --code"
}

// nameOriginals gives the stacks the paths of the user's own files. Each world without an overlay has another copy of them.
func nameOriginals(ctx context.Context, line moment.Line) {
	view := connect.RouteOf(ctx).View()
	for i := range line {
		stack := slices.Clone(line[i].Stack)
		for n := range stack {
			stack[n].File = view.Original(stack[n].File)
		}
		line[i].Stack = stack
	}
}

// Quote adds the source code that the working directory has, and drops the frames of generated code.
func Quote(ctx context.Context, found []history.Site, tree Tree) []history.Site {
	dir, err := syscall.Getwd()
	if err == nil && tree.Hide != nil {
		tree.Dir = dir
		tree.Quote(ctx, found)
	}
	return Trim(found)
}
