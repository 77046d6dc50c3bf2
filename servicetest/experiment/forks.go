package experiment

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run"
)

// forks decides whether the faults and their references may start the program as a fork; see tracer.Images. The survey, the
// references of the baseline run, the varied references, the confirmations and the source lines always have real starts.
// Within a run, instance.Supervisor decides.
type forks struct {
	launch.Forks
	report func(progress.Progress)
	off    atomic.Bool
}

// leastSaving is the processor time that a fork must save. Below that, the images and their trial would cost more.
const leastSaving = time.Second

// mayFork reports whether a trial of forks can pay for itself.
func (t *Test) mayFork() bool {
	k, choice := &t.known, &t.known.Setup.Choice
	hasFewFaults := choice.Dry || choice.Meeting || len(choice.Only) > 0 || k.Setup.Replay
	startsSlowly := k.Loading > leastSaving
	return t.QuickStart && startsSlowly && !hasFewFaults && k.Profile.Clock.Skips
}

func (t *Test) newForks() *forks {
	rules := tracer.ImageRules{Saving: leastSaving, Patience: run.Patience(t.Scenario), IsLog: moment.IsLog}
	return &forks{Forks: launch.Forks{Images: tracer.NewImages(rules)}, report: t.Progress}
}

// explain adds a line to those about the sandbox, for --verbose.
func (f *forks) explain(format string, args ...any) {
	f.report(progress.Progress{Phase: progress.Sandboxed, Name: "forks     " + fmt.Sprintf(format, args...), Verbose: true})
}

// withForks returns the context for the faults. It allows forks if they pass their trial.
func (t *Test) withForks(ctx context.Context, k run.Knowledge) context.Context {
	f := t.pool.forks
	if f == nil || f.off.Load() {
		return ctx
	}
	if err := t.tryForks(ctx, k); err != nil {
		if ctx.Err() == nil { // otherwise a later survey may try again
			f.off.Store(true)
			f.explain("none, because %v", err)
		}
		return ctx
	}
	t.Sandbox.Say("forks", "a start that finds no unfinished work is a copy of an earlier one; --no-quick-start turns this off")
	declined := func(why error) { f.explain("a real start instead, because %v", why) }
	return launch.WithFork(ctx, launch.Fork{From: &f.Forks, Age: tracer.Fresh, Declined: declined})
}

// tryForks returns an error unless two forks, at different times, do what a real start does.
func (t *Test) tryForks(ctx context.Context, k run.Knowledge) error {
	trial, decline := context.WithCancelCause(ctx)
	defer decline(nil)
	trial = launch.WithFork(trial, launch.Fork{From: &t.pool.forks.Forks, Age: tracer.Stale, Declined: decline})
	script := t.judge.WatchedScript()
	var forked []run.Recording
	for _, later := range []time.Duration{0, run.VariedBy} {
		task := playing(k, script)
		task.later = later
		got, err := t.pool.performOnce(trial, task)
		if err = cmp.Or(context.Cause(trial), err); err != nil {
			return err
		}
		forked = append(forked, got)
	}
	usual, err := t.references.play(ctx, script)
	if err != nil {
		return err
	}
	return judge.RequireAlike(usual, forked[0], forked[1])
}

// close ends the images. f may be nil.
func (f *forks) close() {
	if f == nil {
		return
	}
	if f.Close(); !f.off.Load() && f.Started() > 0 {
		f.explain("%d in all", f.Started())
	}
}

// lead returns by how much a run must begin later than the snapshot. f may be nil.
func (f *forks) lead(ctx context.Context) time.Duration {
	if !f.apply(ctx) {
		return 0
	}
	return f.Lead(ctx)
}

// apply reports whether the runs in a context may have forks. f may be nil.
func (f *forks) apply(ctx context.Context) bool { return isForked(ctx) && !f.off.Load() }

// isForked reports whether the runs in a context may ever have had forks.
func isForked(ctx context.Context) bool { return launch.ForkOf(ctx).From != nil }

func withRealStarts(ctx context.Context) context.Context { return launch.WithFork(ctx, launch.Fork{}) }

// doubtForks takes the context of a failure that has not come again with real starts. Such a failure still rules out SAFE,
// because it may be a race.
func (t *Test) doubtForks(ctx context.Context) {
	if f := t.pool.forks; f.apply(ctx) && !f.off.Swap(true) {
		t.Sandbox.Say("forks", "no more, because a failure has not come again without them; --no-quick-start shows whether they are to blame")
	}
}
