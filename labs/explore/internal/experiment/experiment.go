// Package experiment leads through a test in the sandbox. Each fault runs in a world of its own, and must leave what the
// same messages leave without it. The plan, the faults and the judge are those of a test in place.
package experiment

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/internal/baseline"
	"github.com/mqlab/mqlab/labs/explore/internal/instance"
	"github.com/mqlab/mqlab/labs/explore/internal/isolated"
	"github.com/mqlab/mqlab/labs/explore/internal/progress"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// Test is a test in the sandbox.
type Test struct {
	World    isolated.World // after the set-up
	First    int64          // the number of the first message
	Failed   []string       // the faults that have failed in the last test
	Deadline time.Time      // of the budget; zero if there is none
	Judge    func(*history.History) []evidence.Finding
	// Withhold keeps mqlab from creating an exchange again. undo is nil if mqlab has not created it.
	Withhold func(exchange string) (undo func())
	// Progress and Note may be called from any goroutine.
	Progress func(progress.Progress)
	Note     func(subject, text string)

	pool       pool
	references references
	known      isolated.Knowledge
	latest     *isolated.Result // the latest run before the faults
	base       *history.History // what all trials share; nil until the baseline run has been compared
	trials     []*trial
	lines      lines
}

// Result is a finished test.
type Result struct {
	History *history.History
	Output  []map[string]*launch.Tail
	Clues   instance.Clues
}

// Run performs the test. It has a result also if ctx ends, unless the program has not even started.
func (t *Test) Run(ctx context.Context) (_ *Result, err error) {
	began := time.Now()
	t.pool.first, t.known.First = t.World, t.First
	defer func() { err = errors.Join(err, t.pool.close()) }()
	limited, release := t.limit(ctx)
	defer release()
	err = t.run(limited)
	o, blocked := errors.AsType[history.Obstacle](err)
	if failed := err != nil && !blocked && limited.Err() == nil; failed || t.latest == nil {
		return nil, err
	}
	result := t.result()
	h := result.History
	switch {
	case ctx.Err() != nil, limited.Err() != nil && t.base == nil:
		h.Course.Interrupted, h.Course.OverBudget = true, ctx.Err() == nil
		if t.lines.Sites == nil && t.base != nil && baseline.WantsLines(h, t.Judge(h)) {
			h.NoLines = "the test was interrupted before an extra run had found them"
		}
	case blocked:
		h.Course.Obstacle = o.Error()
		if h.Course.Stage == history.Complete {
			h.Course.Stage, h.Course.Untried = history.Faults, nil
		}
		if run, ok := errors.AsType[*runError](err); ok {
			result.Clues = run.clues
		}
	case t.base != nil && baseline.WantsLines(h, t.Judge(h)):
		t.findLines(limited, t.known)
		h.NoLines = t.lines.WhyNone
	}
	h.Sites = t.lines.Sites
	t.pool.complete(h)
	h.Course.Started, h.Course.Ended = began, time.Now()
	return result, nil
}

var errBudget = errors.New(history.LeftOutByBudget)

// limit ends the runs a little before the budget does, which leaves the time to close the worlds.
func (t *Test) limit(ctx context.Context) (_ context.Context, release func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	if t.Deadline.IsZero() {
		return ctx, func() { cancel(nil) }
	}
	timer := time.AfterFunc(time.Until(t.Deadline)-timing.Reaction, func() { cancel(errBudget) })
	return ctx, func() {
		timer.Stop()
		cancel(nil)
	}
}

func (t *Test) run(ctx context.Context) error {
	t.Progress(progress.Progress{Phase: progress.Baseline})
	if err := t.survey(ctx); err != nil || stalled(t.latest) {
		return err
	}
	if err := requireOneFilter(t.known.Profile.Subscription.Filters); err != nil {
		return err
	}
	if err := t.measure(ctx); err != nil || t.base == nil {
		return err
	}
	if t.Judge(historyOf(t.base, t.trials...))[0].Outcome != evidence.Once {
		return nil
	}
	if t.base.Setup.Choice.Dry {
		a, each := newAgenda(t), t.base.Course.Ended.Sub(t.base.Course.Started)/time.Duration(min(cap(t.pool.free), thisMachine().cores))
		t.base.Course.Forecast = a.planner.Forecast(each, a.whyNot)
		return nil
	}
	t.base.Course.Stage = history.Complete
	return newAgenda(t).run(ctx)
}

// keep makes a run the source of what later runs know.
func (t *Test) keep(r *isolated.Result, err error) error {
	if r != nil {
		r.History.Course.Stage = history.Baseline
		t.latest, t.known.Engine, t.known.Profile = r, r.Engine, r.History.Profile
	}
	return err
}

// survey takes the snapshot, and gets to know the program.
func (t *Test) survey(ctx context.Context) error {
	if err := t.keep(t.World.Perform(ctx, t.known, isolated.FirstStart)); err != nil {
		return err
	}
	t.pool.count(t.latest)
	if err := t.pool.save(ctx); err != nil {
		return err
	}
	t.pool.resize(1)
	if err := t.keep(t.surveyProgram(ctx)); err != nil {
		return err
	}
	worlds := cmp.Or(t.known.Engine.Setup.Choice.Parallel, thisMachine().carries(t.known.Engine.Supervisor.Loading()))
	if why := whyInTurns(t.known.Engine, t.World.Box.HasFixedPorts()); why != "" && worlds > 1 {
		worlds = 1
		t.Note("faults", "take turns, because "+why)
	}
	t.pool.resize(worlds)
	return t.pool.update(ctx)
}

// measure learns the noise, and compares a run with several messages at once. That run is the baseline of the history.
func (t *Test) measure(ctx context.Context) error {
	t.Progress(progress.Progress{Phase: progress.Waiting, Name: "the runs without a fault"})
	t.references.pool, t.references.known = &t.pool, t.known
	err := together(
		func() error { return t.keep(t.pool.perform(ctx, t.references.known, isolated.Measure)) },
		func() error { return t.references.learn(ctx) })
	if err != nil || t.latest.Outcome == nil {
		return err
	}
	h, r := t.latest.History, &t.references
	h.State = history.State{
		Compared: r.work, Masks: r.noise.Masks(), Gaps: withGaps(r.base.Gaps, r.noise.Gaps), Exempt: union(r.base.Exempt, nil),
		Supply: t.known.Engine.Scenario.Supply(),
	}
	if err := r.requireNewSample(ctx, h); err != nil {
		return err
	}
	if err := requireWork(h); err != nil {
		lost := r.dropped()
		if lost == nil || t.Judge(historyOf(h, lost))[0].Outcome != evidence.Lost { // no fault may run without work to compare
			return err
		}
		h.State.Gaps, t.base, t.trials = nil, h, []*trial{lost}
		return nil
	}
	h.State.Gaps = withGaps(h.State.Gaps, append(r.unfollowed(), r.failing(t.latest)...))
	c, err := r.compare(ctx, t.latest)
	if err == nil {
		t.base, t.trials = h, []*trial{trialOf(t.latest, c)}
	}
	return err
}

func (t *Test) result() *Result {
	result := &Result{History: t.latest.History, Output: t.latest.Output, Clues: t.latest.Clues}
	if t.base == nil {
		return result
	}
	h := historyOf(t.base, t.trials...)
	result.History, result.Output = h, nil
	findings := t.Judge(h)
	for i, trial := range t.trials {
		result.Output = append(result.Output, trial.output)
		exposes := func(f evidence.Finding) bool { return f.ExposedBy == trial.Fault.Name }
		if !findings[i].Defective() && !slices.ContainsFunc(findings, exposes) {
			line := &h.Trials[i].Timeline
			line.Work, line.Recovery, line.Followed, line.Exception = nil, nil, false, ""
		}
	}
	h.Path, h.Course.Looked, h.Course.Waited = plan.Path(&h.Profile, h.Trials), len(h.Trials), h.Course.Horizon.Reached
	if h.Course.Stage == history.Complete && !h.Setup.Replay {
		h.Course.Untried = plan.Untried(&h.Profile, h.Trials)
	}
	return result
}
