// Package schedule leads through a test: the baseline run, the faults in their order, the last look and the repetition
// of a failure. Package plan chooses the faults, and this package decides which one comes next.
package schedule

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace"
	"github.com/mqlab/mqlab/labs/internal/inplace/state"
	"github.com/mqlab/mqlab/labs/internal/protect"
	"github.com/mqlab/mqlab/labs/internal/run/baseline"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/feed"
	"github.com/mqlab/mqlab/labs/internal/run/inject"
	"github.com/mqlab/mqlab/labs/internal/run/instance"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/read"
	"github.com/mqlab/mqlab/labs/internal/run/record"
)

// Scheduler runs a single test.
type Scheduler struct {
	Scenario   *labs.Scenario
	Failed     []string // the names of the faults that have failed in the last test
	Budget     Budget
	Judge      func(*history.History) []evidence.Finding
	Setup      *history.Setup
	Profile    *history.Profile
	Course     *history.Course
	Progress   *progress.Reporter
	Clock      *clock.Clock
	Ledger     *ledger.Ledger
	Source     sources.Source
	Backlog    *protect.Backlog
	Supervisor *instance.Supervisor
	Prober     *state.Prober
	Totals     *state.Totals
	Feeder     *feed.Feeder
	Recorder   *record.Recorder
	World      *inplace.World
	Injector   *inject.Injector
	Profiler   *baseline.Profiler
	Learner    *baseline.Learner

	horizon        history.Horizon  // of the latest look at all trials
	basic, further []plan.Fault     // planned from the baseline run
	ahead          map[string]tried // the faults that have run before their turn, by name
	done, planned  int              // count the faults, for the progress
	confirmed      bool             // a last look has confirmed a failure, and the user wants no further fault
	poisoned       bool             // a malformed message has left the program stuck
}

// inTurn runs steps until one fails.
func inTurn(ctx context.Context, steps ...func(context.Context) error) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// Run performs the test and returns the history on which the verdict rests.
func (x *Scheduler) Run(ctx context.Context) (*history.History, error) {
	if err := inTurn(ctx, x.Supervisor.Connect, x.Backlog.Check, x.Profiler.Run, x.Learner.Learn, x.endBaseline); err != nil {
		return nil, err
	}
	if h := x.Recorder.History(); x.Judge(h)[0].Outcome != evidence.Once {
		return h, nil
	} else if x.Setup.Choice.Dry {
		h.Course.Forecast = x.Forecast(x.Budget.look, x.Injector.Impossible)
		return h, nil
	}
	if err := inTurn(ctx, x.Profiler.LearnEvents, x.Learner.StartAgain, x.injectFaults, x.lastLook, x.vetConditions, x.malformed); err != nil {
		return nil, err
	}
	x.Course.Stage, x.Course.Horizon, x.Course.Waited = history.Complete, x.horizon, x.horizon.Reached
	h := x.Recorder.History()
	var err error
	if x.repeatsFailure() {
		h.Reproduction, err = x.reproduce(ctx, h)
	}
	return h, err
}

// endBaseline looks once more for messages that the probes have not shown, and begins to follow the totals.
func (x *Scheduler) endBaseline(ctx context.Context) error {
	t := read.Trials(x.Ledger)[0]
	if t.Stall != nil {
		return nil
	}
	defer x.Injector.End(t)
	x.Budget.look = x.Profile.Startup + x.Clock.Since(x.lastSent(t)) // the program has settled since
	if x.Prober.Err() != nil {
		if err := x.Prober.LookStopped(ctx); err != nil {
			return err
		}
	}
	if !x.Prober.Done(t) {
		x.Profile.Guesses.Deferred = true
		if _, err := x.World.LastLook(ctx, t); err != nil {
			return err
		}
	}
	return x.Totals.Open(ctx, x.Scenario.Test.Invariants)
}

// lastSent returns when the sender has last acted in a trial.
func (x *Scheduler) lastSent(t *ledger.Trial) time.Time {
	return read.Locked(x.Ledger, func() time.Time {
		for _, m := range slices.Backward(t.Timeline.Moments) {
			if m.Instance == 0 {
				return m.Time
			}
		}
		return t.Span.Began
	})
}

// injectFaults injects the faults of a lab, or else those that suit the program. Some of the latter run before their
// turn, which changes only the order: the whole plan is gone through afterwards.
func (x *Scheduler) injectFaults(ctx context.Context) error {
	x.Injector.End(read.Trials(x.Ledger)[0])
	if x.Setup.Replay {
		x.planned = len(x.Scenario.Test.Faults)
		return x.injectAll(ctx, plan.Of(x.Scenario.Test.Faults))
	}
	x.planBasics()
	x.ahead = map[string]tried{}
	return inTurn(ctx, x.retry, x.open, x.search, x.finish)
}

func (x *Scheduler) lastLook(ctx context.Context) error {
	if !x.confirmed {
		if err := x.lookAtAll(ctx); err != nil {
			return err
		}
	}
	x.Course.Looked = len(read.Trials(x.Ledger))
	return nil
}

// lookAtAll takes a last look at all trials so far.
func (x *Scheduler) lookAtAll(ctx context.Context) (err error) {
	if x.Injector.Healthy() && x.Learner.MayHaveDrifted() {
		if err := x.warmUp(ctx, plan.Fault{}); err != nil {
			return err
		}
	}
	x.horizon, err = x.World.LastLook(ctx, read.Trials(x.Ledger)...)
	return cmp.Or(ctx.Err(), err)
}

// warmUp gives the instance that will meet a fault a message without one.
func (x *Scheduler) warmUp(ctx context.Context, f plan.Fault) error {
	if err := x.World.Prepare(ctx, f); err != nil {
		return err
	}
	return x.Profiler.WarmUp(ctx, timing.Armed(x.Profile))
}

// failFast takes a last look as soon as a fault seems to have failed. A missing message may only be late.
func (x *Scheduler) failFast(ctx context.Context) error {
	if !x.Setup.Choice.FailFast || x.Course.Looked > 0 {
		return nil
	}
	visible := x.Prober.Current() || x.Course.Stuck
	if !visible || !x.fails() {
		return nil
	}
	if err := x.lookAtAll(ctx); err != nil {
		return err
	}
	x.confirmed = x.fails()
	return nil
}

// fails reports whether the test would fail if it ended now.
func (x *Scheduler) fails() bool {
	h := x.Recorder.History()
	h.Course.Stage = history.Complete
	return slices.ContainsFunc(x.Judge(h), func(f evidence.Finding) bool { return f.Fails() })
}
