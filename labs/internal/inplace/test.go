// Package inplace runs all faults in one world: the program's own stores and a single broker. The instance that
// recovers from a fault meets the next one, and all messages are judged together after a last look, by their footprint.
//
// It also serves a sandbox that cannot have experiments, such as that of containers. It only gets bug fixes.
package inplace

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/labs/internal/agenda"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/propose"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/state"
	"github.com/mqlab/mqlab/labs/internal/protect"
	"github.com/mqlab/mqlab/labs/internal/run/baseline"
	"github.com/mqlab/mqlab/labs/internal/run/instance"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// Config is what a test needs beside its environment; see explore.Engine.
type Config struct {
	Failed []string
	Budget agenda.Budget
	Judge  func(*history.History) []evidence.Finding
}

// Result is a finished test.
type Result struct {
	History  *history.History
	Output   []map[string]*launch.Tail
	Clues    instance.Clues
	Evidence propose.Evidence
}

// test is a test in progress. It is the way of both its run and its agenda.
type test struct {
	*run.Parts
	judge     func(*history.History) []evidence.Finding
	agenda    *agenda.Agenda
	backlog   *protect.Backlog
	footprint *state.Footprint
	totals    *state.Totals

	before        footprint.Snapshot // the latest look before the current fault
	horizon       history.Horizon    // of the latest look at all trials
	done, planned int                // count the faults, for the progress
	poisoned      bool               // a malformed message has left the program stuck
}

// Run performs a test. It has a result also after an obstacle or an interruption.
func Run(ctx context.Context, env run.Environment, c Config) (*Result, error) {
	x, err := newTest(env, c)
	if err != nil {
		return nil, err
	}
	limited, release := x.agenda.Budget.Limit(ctx, 0)
	defer release()
	h, err := x.run(limited)
	finished := cmp.Or(err, limited.Err()) == nil
	o, blocked := errors.AsType[history.Obstacle](err)
	switch interrupted := limited.Err() != nil; {
	case interrupted && x.Course.Stage == history.Complete: // only the repetition is missing
		h.Reproduction = nil
	case interrupted:
		x.Course.Interrupted, x.Course.OverBudget = true, ctx.Err() == nil
		h = x.Recorder.History()
	case blocked:
		x.Course.Obstacle = o.Error()
		h = x.Recorder.History()
	case err != nil:
		x.Close(limited)
		return nil, err
	}
	result := &Result{History: h, Clues: x.Clues(h)}
	if baseline.WantsLines(h, x.judge(h)) {
		if finished {
			h.Sites, h.NoLines = x.Lines.Find(limited, h.Profile.One)
			h.Libraries = x.Lines.Libraries
		} else if limited.Err() != nil && ctx.Err() == nil {
			h.NoLines = baseline.OutOfBudget
		}
	}
	h.Course.Copies = x.Close(limited)
	result.Output = x.Finish(h)
	x.addRecoveries(h)
	x.Ledger.With(func(r *ledger.Records) {
		result.Evidence = propose.Evidence{Leads: r.Leads, Numbers: read.Numbers(r.Trials[0].Messages)}
	})
	return result, nil
}

func newTest(env run.Environment, c Config) (*test, error) {
	p, err := run.NewParts(env, run.Knowledge{})
	if err != nil {
		return nil, err
	}
	x := &test{Parts: p, judge: c.Judge, footprint: state.New(p)}
	x.totals = x.footprint.Totals
	x.agenda = &agenda.Agenda{Way: x, Scenario: p.Scenario, Setup: p.Setup, Profile: p.Profile, Course: p.Course, Failed: c.Failed, Budget: &c.Budget}
	x.backlog = &protect.Backlog{Earlier: p.Earlier, Ledger: p.Ledger, Source: p.Source, Course: p.Course, Progress: p.Progress}
	if p.Scenario.Jobs() {
		x.backlog.Reach = p.Test.Reach
	}
	if p.Setup.Broker.Adopted {
		p.Ledger.Leftover, p.Ledger.TemporaryStore = p.Earlier.Mention, protect.TemporaryStore(p.Test)
		if p.Profile.Source.Subscribes() {
			x.backlog.Sifter, _ = p.Source.(sources.Sifter)
		}
	}
	p.Ledger.AutoAcking = x.backlog.CheckOther
	p.Assemble(x.footprint, x)
	return x, nil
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

// run returns the history on which the verdict rests.
func (x *test) run(ctx context.Context) (*history.History, error) {
	if err := inTurn(ctx, x.Supervisor.Connect, x.backlog.Check, x.Profiler.Run, x.footprint.Learn, x.endBaseline); err != nil {
		return nil, err
	}
	if h := x.Recorder.History(); x.judge(h)[0].Outcome != evidence.Once {
		return h, nil
	} else if x.Setup.Choice.Dry {
		h.Course.Forecast = x.agenda.Forecast(x.agenda.Budget.Look)
		return h, nil
	}
	if err := inTurn(ctx, x.Profiler.LearnEvents, x.footprint.StartAgain, x.injectFaults, x.lastLook, x.vetConditions, x.malformed); err != nil {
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
func (x *test) endBaseline(ctx context.Context) error {
	t := read.Trials(x.Ledger)[0]
	if t.Stall != nil {
		return nil
	}
	defer x.Injector.End(t)
	x.agenda.Budget.Look = x.Profile.Startup + x.Clock.Since(x.lastSent(t)) // the program has settled since
	if x.Prober.Err() != nil {
		if err := x.Prober.LookStopped(ctx); err != nil {
			return err
		}
	}
	if !x.Prober.Done(t) {
		x.Profile.Guesses.Deferred = true
		if _, err := x.Injector.LastLook(ctx, t); err != nil {
			return err
		}
	}
	return x.totals.Open(ctx)
}

// lastSent returns when the sender has last acted in a trial.
func (x *test) lastSent(t *ledger.Trial) time.Time {
	return read.Locked(x.Ledger, func() time.Time {
		for _, m := range slices.Backward(t.Timeline.Moments) {
			if m.Instance == 0 {
				return m.Time
			}
		}
		return t.Span.Began
	})
}

func (x *test) injectFaults(ctx context.Context) error {
	x.Injector.End(read.Trials(x.Ledger)[0])
	return cmp.Or(x.agenda.Run(ctx), ctx.Err())
}

func (x *test) lastLook(ctx context.Context) error {
	if !x.agenda.HasFailedFast() {
		if err := x.lookAtAll(ctx); err != nil {
			return err
		}
	}
	x.Course.Looked = len(read.Trials(x.Ledger))
	return nil
}

// lookAtAll takes a last look at all trials so far.
func (x *test) lookAtAll(ctx context.Context) (err error) {
	if x.Injector.Healthy() && x.footprint.MayHaveDrifted() {
		if err := x.warmUp(ctx, plan.Fault{}); err != nil {
			return err
		}
	}
	x.horizon, err = x.Injector.LastLook(ctx, read.Trials(x.Ledger)...)
	return cmp.Or(ctx.Err(), err)
}

// warmUp gives the instance that will meet a fault a message without one.
func (x *test) warmUp(ctx context.Context, f plan.Fault) error {
	if err := x.Injector.Prepare(ctx, f); err != nil {
		return err
	}
	return x.Profiler.WarmUp(ctx, timing.Armed(x.Profile))
}

// failFast takes a last look as soon as a fault seems to have failed. A missing message may only be late.
func (x *test) failFast(ctx context.Context) error {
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
	if x.fails() {
		x.agenda.NoteFailure()
	}
	return nil
}

// fails reports whether the test would fail if it ended now.
func (x *test) fails() bool {
	h := x.Recorder.History()
	h.Course.Stage = history.Complete
	return slices.ContainsFunc(x.judge(h), func(f evidence.Finding) bool { return f.Fails() })
}
