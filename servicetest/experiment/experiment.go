// Package experiment leads through a test. Each fault must leave what the same messages leave without it.
// This package decides which runs take place, and side by side in which worlds. Package run performs each of them, and
// package judge compares their recordings.
//
// # Blind spots
//
//   - In a chain, a fault meets a later message than the second, whatever earlier faults have left in exempt places, and an
//     instance that may have had a redelivery.
//   - One fault of each hazard settles in small steps, which gives a timer about 120 ticks. The others give it as few as 8.
//   - Once a fault has left the program stuck, the remaining faults of its hazard are not tried, because each would cost the
//     whole patience.
package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/baseline"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/timing"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// Test runs the survey and the experiments.
type Test struct {
	Sandbox  Sandbox // after the set-up
	Scenario *scenario.Scenario
	First    int64    // the number of the first message
	Failed   []string // the faults that have failed in the last test
	Budget   Budget
	// Filter returns the filter for secrets and copied texts. It is called after the survey, which reads those texts.
	Filter func() judge.Filter
	// Withhold keeps mqlab from creating an exchange again. undo is nil if mqlab has not created it.
	Withhold func(exchange string) (undo func())
	// Progress may be called from any goroutine.
	Progress func(progress.Progress)
	// SlowBrokers is set if each run waits for the start of a real broker.
	SlowBrokers bool
	// QuickStart allows forks.
	QuickStart bool
	// Archive gets all that the judge reads. It may be nil.
	Archive *judge.Archive

	began      time.Time
	pool       pool
	paces      paces
	references references
	judge      judge.Judge
	known      run.Knowledge
	started    run.Knowledge // as it was before the survey
	slow       run.SlowTimers
	latest     run.Recording // the latest run before the faults
	lines      lines

	comparing       atomic.Bool                      // set while the baseline run is being compared
	baselineOutcome func() (evidence.Outcome, error) // calls compareBaseline once
	compared        bool                             // the baseline run has its finding
	queue           *queue
	forecast        *history.Forecast
	cutShort        <-chan struct{} // is closed if the user or the budget ends the test
}

// Result is a finished test.
type Result struct {
	History *history.History
	Output  []map[string]*launch.Tail // of each trial, by step
	Clues   instance.Clues
}

// Run performs the test. It has a result also if ctx ends, unless the program has not even started.
func (t *Test) Run(ctx context.Context) (_ *Result, err error) {
	t.began = time.Now()
	t.pool.first, t.known.First, t.lines.busy = t.Sandbox, t.First, make(chan struct{}, 1)
	defer func() { err = errors.Join(err, t.pool.close()) }()
	limited, release := t.Budget.Limit(ctx, timing.Reaction) // which leaves the time to close the worlds
	defer release()
	t.cutShort = limited.Done()
	err = t.run(limited)
	o, blocked := errors.AsType[history.Obstacle](err)
	if failed := err != nil && !blocked && limited.Err() == nil; failed || t.latest.History == nil {
		return nil, err
	}
	result := t.result()
	h := result.History
	wantsLines := func() bool { return t.compared && baseline.WantsLines(h, verdict.Findings(h)) }
	switch {
	case ctx.Err() != nil, limited.Err() != nil && !t.compared:
		h.Course.Interrupted, h.Course.OverBudget = true, ctx.Err() == nil
		if t.lines.Sites == nil && wantsLines() {
			h.NoLines = "the test was interrupted before an extra run had found the lines"
		}
	case blocked:
		h.Course.Obstacle = o.Error()
		if h.Course.Stage == history.Complete {
			h.Course.Stage, h.Table = history.Faults, nil
		}
		if run, ok := errors.AsType[*runError](err); ok {
			result.Clues = run.clues
		}
	case wantsLines():
		t.findLines(limited, t.known)
		h.NoLines = t.lines.WhyNone
	}
	t.lines.addTo(h)
	t.pool.complete(h)
	h.Course.Started, h.Course.Ended = t.began, time.Now()
	return result, nil
}

func (t *Test) isCutShort() bool {
	select {
	case <-t.cutShort:
		return true
	default:
		return false
	}
}

// errBaseline ends the faults of a program whose baseline run has shown a failure.
var errBaseline = errors.New("the baseline run has failed")

func (t *Test) run(ctx context.Context) error {
	if err := t.survey(ctx); err != nil {
		return err
	}
	if err := t.tryFaults(ctx); !errors.Is(err, errSlowTimer) {
		return err
	}
	if err := t.surveyAgain(ctx); err != nil {
		return err
	}
	return t.tryFaults(ctx)
}

// tryFaults is all that follows the survey.
func (t *Test) tryFaults(ctx context.Context) error {
	if stalled(t.latest) {
		return nil
	}
	if err := requireOneFilter(t.known.Profile.Subscription.Filters); err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	var beside sync.WaitGroup
	defer beside.Wait()
	defer stop(nil)
	if t.pool.forks == nil && t.mayFork() {
		t.pool.forks = t.newForks()
	}
	t.prepareJudge()
	if !t.known.Profile.Source.Jobs { // a worker has had enough starts before its first fault
		beside.Go(func() { _, _ = t.references.play(ctx, t.judge.WatchedScript()) }) // the judge gets the result
	}
	known := t.known
	forking := onceValues(func() (context.Context, error) { return t.withForks(ctx, known), nil })
	beside.Go(func() { _, _ = forking() }) // the call below gets the result
	slowTimers := onceValues(func() (run.SlowTimers, error) { return t.findSlowTimers(ctx, known) })
	beside.Go(func() { _, _ = slowTimers() }) // the call below gets the error
	err := t.keep(t.measure(ctx))
	if err != nil || t.latest.End() == nil {
		return err
	}
	batchLags := t.known.Profile.Source.Jobs && t.latest.Changes().Lags(len(t.latest.Sent)-timing.Several) // a broker would show a stall
	if batchLags {
		t.Progress(progress.Progress{Phase: progress.Warning, Name: "without any fault, six jobs that arrived together seem to stay undone; mqlab checks that first"})
	}
	if t.slow, err = slowTimers(); err != nil {
		return err
	}
	if t.needsLongerHorizon() {
		return errSlowTimer
	}
	t.baselineOutcome = onceValues(func() (evidence.Outcome, error) { return t.compareBaseline(ctx) })
	t.queue = newQueue(t)
	if batchLags { // the faults would only take the processors from the runs that decide
		if err := t.awaitBaseline(); err != nil {
			return t.unlessBaseline(err)
		}
	}
	finish := t.queue.run
	if t.known.Setup.Choice.Dry {
		finish = t.foresee
	}
	faults, _ := forking()
	return t.unlessBaseline(finish(faults))
}

// unlessBaseline returns the error of the faults, or nil if a run without a fault has ended them with its finding.
func (t *Test) unlessBaseline(err error) error {
	if race, lost := errors.AsType[judge.RaceError](err); lost {
		t.judge.Adopt(race)
		t.queue.finished = false
		return nil
	}
	if errors.Is(err, errBaseline) {
		return nil
	}
	return err
}

func (t *Test) prepareJudge() {
	t.paces.allowsLong = t.known.Waits.AllowsLongSkips()
	t.judge = judge.Judge{Rules: judge.RulesOf(t.Scenario, t.First), Hide: t.Filter()}
	t.references = references{pool: &t.pool, paces: &t.paces, known: t.known, seeded: t.judge.Seeded, report: t.reportReferences}
	if t.Archive != nil {
		t.Archive.Rules, t.judge.Hide = t.judge.Rules, t.Archive.Filter(t.judge.Hide)
	}
}

// reference returns the runs without a fault for the judge.
func (t *Test) reference(ctx context.Context) judge.Reference {
	if t.Archive != nil {
		return t.Archive.Keeping(t.references.within(ctx))
	}
	return t.references.within(ctx)
}

// prepare plays the first reference of a run before the judge is ready. The judge gets any error.
func (t *Test) prepare(ctx context.Context, got run.Recording) {
	if s, known := t.judge.FirstReference(got); known {
		_, _ = t.references.play(ctx, s)
	}
}

// reportReferences counts the references for which all faults wait.
func (t *Test) reportReferences() {
	if r := &t.references; t.comparing.Load() {
		t.Progress(progress.Progress{Phase: progress.Waiting, Name: fmt.Sprintf("the runs without a fault, %d of %d done", r.ended.Load(), r.begun.Load())})
	}
}

// awaitBaseline returns nil if faults can be judged. The judge may be used only after it has returned.
func (t *Test) awaitBaseline() error {
	outcome, err := t.baselineOutcome()
	if err == nil && outcome != evidence.Once {
		return errBaseline
	}
	return err
}

// compareBaseline lets the judge learn.
func (t *Test) compareBaseline(ctx context.Context) (evidence.Outcome, error) {
	t.comparing.Store(true)
	defer t.comparing.Store(false)
	var beside sync.WaitGroup
	defer beside.Wait()
	beside.Go(func() { t.prepare(ctx, t.latest) })
	outcome, err := t.judge.Learn(t.latest, t.reference(ctx))
	if err != nil {
		return "", err
	}
	if t.judge.NeedsTicks() {
		t.paces.noteStirred("")
	}
	t.compared = true
	return outcome, nil
}

// foresee ends a dry run.
func (t *Test) foresee(context.Context) error {
	if err := t.awaitBaseline(); err != nil {
		return err
	}
	c := t.latest.History.Course
	t.queue.agenda.Seen.Hidden = t.judge.HiddenSteps()
	t.forecast = t.queue.agenda.Forecast(c.Ended.Sub(c.Started) / time.Duration(min(t.pool.worlds, thisMachine().cores)))
	t.forecast.Time += time.Since(t.began) // a whole test has these runs too
	return nil
}

func (t *Test) result() *Result {
	result := &Result{History: t.latest.History, Output: t.latest.Output, Clues: t.latest.Clues}
	if !t.compared {
		if state, learned := t.judge.State(); learned {
			result.History.State = state
		}
		return result
	}
	var faults []judge.Finding
	result.Output = []map[string]*launch.Tail{t.judge.Baseline().Output}
	for i, done := range t.queue.trials() {
		faults, result.Output = append(faults, done.Finding), append(result.Output, done.Output)
		if t.Archive != nil && done.Trial.Comparison != nil {
			t.Archive.Faults[i+1] = done.got
		}
	}
	h := t.judge.History(faults...)
	result.History, h.Course.Forecast = h, t.forecast
	if t.Archive != nil {
		t.Archive.Batch, t.Archive.Gaps = t.latest, len(h.State.Gaps)
	}
	t.queue.complete(h)
	h.State.Gaps, h.State.Untouched = judge.WithGaps(h.State.Gaps, slowTimerGaps(t.slow)), t.judge.Untouched(t.known.Tables)
	findings := verdict.Findings(h)
	dropHarmlessSteps(h, findings)
	h.Path, h.Course.Waited = plan.Path(&h.Profile, h.Trials), h.Course.Horizon.Reached
	if h.Course.Stage == history.Complete && !h.Setup.Replay && !h.Setup.Choice.Meeting {
		h.Table = plan.Table(h, findings, t.queue.agenda.Seen)
	}
	return result
}

// dropHarmlessSteps keeps the steps of a trial only if they explain a defect.
func dropHarmlessSteps(h *history.History, findings []evidence.Finding) {
	for i := range h.Trials {
		t := &h.Trials[i]
		exposes := func(f evidence.Finding) bool { return f.ExposedBy == t.Fault.Name }
		if !findings[i].Defective() && !slices.ContainsFunc(findings, exposes) {
			t.Timeline.Work, t.Timeline.Recovery, t.Timeline.Followed, t.Timeline.Exception = nil, nil, false, ""
		}
	}
}
