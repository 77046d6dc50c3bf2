package run

import (
	"context"
	"errors"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/inject"
	"github.com/mqlab/mqlab/labs/internal/run/obstacle"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// FirstStart lets the program do its start-up work, such as a migration, and stops it.
func FirstStart(ctx context.Context, r *Run) error {
	if err := r.Supervisor.FirstStart(ctx, r.Waiter.Patience); err != nil {
		return err
	}
	r.Waiter.Quiet(ctx, timing.ShortPatience(r.Profile), timing.FirstQuiet)
	return r.Waiter.Retire(ctx)
}

// Survey learns the program's pace, its timers and its events. It also learns a footprint, which only tells the waits
// whether a message seems to be done.
func Survey(ctx context.Context, r *Run) error {
	steps := []func(context.Context) error{r.Profiler.Run, r.Learner.Watch, r.checkProbes, r.Profiler.LearnEvents, r.shortenPolls, r.Learner.StartAgain}
	if r.Scenario.Supply() > 0 {
		steps = []func(context.Context) error{r.shortenPolls, r.Profiler.RunSingle, r.checkProbes}
	}
	for _, step := range steps {
		if err := step(ctx); err != nil || r.faultless().Stall != nil {
			return err
		}
	}
	if len(r.Setup.Probes) == 1 {
		if err := r.Learner.RequireFinishedAttempt(); err != nil {
			return err
		}
	}
	return r.Waiter.LearnLongestSkip(ctx)
}

// shortenPolls lasts for the rest of the run.
func (r *Run) shortenPolls(context.Context) error {
	r.Clock.ShortenPolls()
	return nil
}

// checkProbes finds the probes that show the work only while the program is down, or after its next start.
func (r *Run) checkProbes(ctx context.Context) error {
	if r.Prober.Err() != nil {
		if err := r.Prober.LookStopped(ctx); err != nil {
			return err
		}
	}
	if r.Prober.Done(r.faultless()) {
		return nil
	}
	_, err := r.InPlace.LastLook(ctx, r.faultless())
	r.Profile.Guesses.Deferred = r.Prober.Done(r.faultless())
	return err
}

// Measure records the lines from which the faults are planned, in the state in which a fault meets the program. Its
// batch is also the experiment with several messages at once.
func Measure(ctx context.Context, r *Run) error {
	if err := r.leadIn(ctx); err != nil {
		return err
	}
	if err := r.Profiler.ObserveFresh(ctx); err != nil {
		return err
	}
	r.Injector.End(r.faultless())
	return r.conclude(ctx, false)
}

// Sample records the line of enough messages to show rare work.
func Sample(size int) Task {
	return func(ctx context.Context, r *Run) (err error) {
		if err := r.leadIn(ctx); err != nil {
			return err
		}
		r.result.Searched.Sample, err = r.Profiler.LargeSample(ctx, size)
		return err
	}
}

// Lines is what FindLines has found so far.
type Lines struct {
	Sites   []history.Site
	WhyNone string
	Samples []moment.Line
}

// FindLines finds the source lines of a message's path.
func FindLines(into *Lines) Task {
	return func(ctx context.Context, r *Run) error {
		if err := r.start(ctx); err != nil {
			return err
		}
		r.Lines.Samples = into.Samples
		into.Sites, into.WhyNone = r.Lines.Find(ctx, r.Profile.One)
		into.Samples = r.Lines.Samples
		return nil
	}
}

// Inject takes the program through a fault.
func Inject(f plan.Fault) Task {
	return func(ctx context.Context, r *Run) error {
		r.InPlace.Relay(f)
		if err := r.leadIn(ctx); err != nil {
			return err
		}
		injected, err := r.Injector.Inject(ctx, f, progress.Progress{})
		t := injected.Trial
		if err != nil || t.NotTried != "" {
			return err
		}
		if f.Point > 0 {
			r.result.Class, r.result.Searched = r.Scheduler.Class(injected), r.Scheduler.Searched()
		}
		var restarted bool
		r.Ledger.With(func(*ledger.Records) {
			r.result.Retried = t.Stall == nil && inject.RetriedThroughout(t)
			restarted = t.Timeline.Restart > 0 && !t.FaultKind().Doubles
		})
		// A start may finish what is left, or may show what the fault has damaged.
		return r.conclude(ctx, !restarted || t.Unfinished)
	}
}

// UnsteadyError is the obstacle of a program that has stalled although no fault had struck.
type UnsteadyError struct {
	CrashLoop string // see history.Stall
}

func (e UnsteadyError) Error() string { return e.Unwrap().Error() }

func (e UnsteadyError) Unwrap() error {
	if e.CrashLoop != "" {
		return obstacle.Errorf("without any fault, the program ends at every restart: %s", e.CrashLoop)
	}
	return obstacle.Errorf("the program has not finished a message without any fault")
}

func (r *Run) start(ctx context.Context) error {
	usual := r.Profile.Startup
	err := r.Supervisor.FirstStart(ctx, timing.StarvedStart(r.Waiter.Patience))
	r.Profile.Startup = max(r.Profile.Startup, usual)
	if o, blocked := errors.AsType[history.Obstacle](err); blocked && r.Supervisor.Latest() != nil {
		r.result.Unstarted = true
		if last := read.Locked(r.Ledger, func() string { return r.Hide.LastLine(r.Supervisor.Latest()) }); last != "" {
			return obstacle.Errorf("%w; its last line: %s", o.Err, last)
		}
	}
	if err == nil && r.Scenario.Supply() == 1 { // no lead-in keeps the rest of the start out of the message's path
		r.Waiter.Quiet(ctx, timing.ShortPatience(r.Profile), timing.LeastQuiet)
	}
	r.watch.begin()
	return err
}

// leadIn starts the program and lets it finish a message, so that a fault has earlier work to lose.
func (r *Run) leadIn(ctx context.Context) error {
	if err := r.start(ctx); err != nil {
		return err
	}
	if err := r.Totals.Open(ctx, r.Scenario.Test.Invariants); err != nil || r.Scenario.Supply() == 1 {
		return err
	}
	if err := r.Profiler.WarmUp(ctx, timing.Armed(r.Profile)); err != nil {
		return err
	}
	if stall := r.faultless().Stall; stall != nil {
		return UnsteadyError{CrashLoop: stall.CrashLoop}
	}
	r.Comparer.Confirm(ctx, read.Last(r.faultless()))
	if calibrator, ok := r.Source.(sources.Calibrator); ok {
		return calibrator.Calibrate(ctx)
	}
	return nil
}

// conclude lets the program settle, and lists the changes.
func (r *Run) conclude(ctx context.Context, restart bool) (err error) {
	r.watch.settle()
	if r.Course.Stuck {
		return r.Prober.LookAtLast(ctx)
	}
	defer r.Waiter.SetPace(r.result.Pace)()
	settle := r.InPlace.Settle
	if restart || r.Profile.Guesses.Deferred {
		settle = r.InPlace.LastLook
	}
	trials := slices.Clone(read.Trials(r.Ledger))
	slices.Reverse(trials) // the first one gets the blame for a broken invariant
	r.Course.Horizon, err = settle(ctx, trials...)
	if err != nil || r.Course.Stuck {
		return err
	}
	found, err := r.changes(ctx)
	r.result.Outcome, r.result.Gaps, r.result.Exempt = &found.Outcome, append(found.gaps, r.unseenServers()...), found.exempt
	return err
}
