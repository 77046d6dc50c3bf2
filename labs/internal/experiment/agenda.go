package experiment

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/schedule"
	"github.com/mqlab/mqlab/labs/internal/run"
)

// agenda decides which experiments run, and in which order they begin.
type agenda struct {
	test    *Test
	planner *schedule.Scheduler
	choice  history.Choice
	runner  *runner
	entries []*entry
	early   map[string]*entry // the faults that have begun before their turn, by name
}

// entry is a fault on the agenda.
type entry struct {
	fault    plan.Fault
	known    run.Knowledge
	previous *entry // begins before this one
	shorter  *entry // the outage that shows whether this longer one is worth a try

	begun, ran, done chan struct{}
	run              *run.Result // the first one; nil if there is none
	trial            *trial      // nil if the fault has turned out not to apply
	// leave sets run, and lets the next fault begin in another world. Only its first call counts.
	leave func(*run.Result)
}

// result waits for the fault's first run, but not for its comparison. It returns the zero value if there is no run.
func (e *entry) result() *run.Result {
	if e != nil {
		<-e.ran
	}
	if e == nil || e.run == nil {
		return &run.Result{History: new(history.History)}
	}
	return e.run
}

func newAgenda(t *Test) *agenda {
	return &agenda{test: t, planner: t.known.Engine.Scheduler, choice: t.known.Engine.Setup.Choice, early: map[string]*entry{}}
}

// run begins with the faults at once. Their comparisons wait for the references, which run beside them.
func (a *agenda) run(ctx context.Context) error {
	ctx, stop := context.WithCancelCause(ctx)
	var growing sync.WaitGroup
	defer growing.Wait()
	defer stop(nil)
	t := a.test
	a.runner = newRunner(t, stop)
	period := max(timing.Promptly, t.known.Profile.Startup) // a shorter time may fall between two starts
	growing.Go(func() { whileIdle(ctx, period, a.runner.grow) })
	var skipped int
	if t.known.Engine.Setup.Replay {
		a.addAll(ctx, plan.Of(a.planner.Scenario.Test.Faults))
	} else {
		skipped = a.addPlan(ctx)
	}
	a.runner.running.Wait()
	if err := t.awaitBaseline(); err != nil {
		return err
	}
	t.base.Course.Stage = history.Complete
	for _, e := range a.entries {
		if e.trial != nil {
			t.trials = append(t.trials, e.trial)
			t.base.Course.Shortened = t.base.Course.Shortened || e.trial.NotTried == history.LeftOutByBudget
		}
	}
	t.base.Course.Skipped, t.base.Profile, t.base.State.Erased = skipped, t.known.Profile, a.runner.erased
	if err := context.Cause(ctx); !errors.Is(err, errBudget) && !errors.Is(err, errFailFast) {
		return err
	}
	return nil
}

// addPlan begins with the simplest experiments: a crash in each gap of a single message's path. An error and a race
// follow, because a real service usually has those too. It returns the number of faults beyond the limits.
func (a *agenda) addPlan(ctx context.Context) int {
	p := a.planner.Profile
	*p = a.test.known.Profile
	p.One, p.Many = slices.Clone(p.One), slices.Clone(p.Many) // the plan may give their moments other names
	foreseen := a.planner.Foresee()
	a.test.known.Profile = *p
	expected := slices.DeleteFunc(slices.Clone(foreseen), a.isLeftOut)
	a.runner.expect(expected)
	crashes, _ := plan.Crashes(p, a.choice)
	for _, f := range slices.DeleteFunc(slices.Clone(crashes), a.isLeftOut) {
		a.test.paces.lastCrash = f.Name // no fault has begun yet
	}
	failed := slices.DeleteFunc(plan.Named(foreseen, a.test.Failed), func(f plan.Fault) bool { return f.NewGroup || f.Halt.Kind().Lingers() })
	for _, f := range slices.Concat(failed, crashes, plan.ErrorAndRace(plan.Movable(p, a.choice, expected)), plan.First(p)) {
		if a.early[f.Name] == nil {
			a.early[f.Name] = a.add(ctx, f)
		}
	}
	searched, skipped := a.search(ctx)
	for _, f := range plan.Opening(foreseen) {
		a.learnFrom(a.early[f.Name].result())
	}
	occasional, more := plan.Occasional(p, a.choice)
	rest, most := a.planner.After(searched)
	a.addAll(ctx, plan.ConditionsLast(p, a.choice, slices.Concat(occasional, rest, plan.Malformed(p))))
	a.runner.expect(nil)
	return skipped + more + most
}

func (a *agenda) isLeftOut(f plan.Fault) bool { return !f.Wanted(a.choice) || a.whyNot(f) != "" }

// search waits for the first crashes, and meanwhile measures a large sample.
func (a *agenda) search(ctx context.Context) (s schedule.Searched, skipped int) {
	s = a.planner.Searched()
	s.Sample, s.Messages = a.planner.Profile.Many, timing.Several
	var sampling sync.WaitGroup
	if size := a.sampleSize(); size > timing.Several {
		known := a.test.known
		known.CanWait = true
		sampling.Go(func() {
			a.runner.awaitFirst()
			sample, err := a.test.pool.perform(ctx, known, run.Sample(size))
			if err != nil {
				a.runner.awaitBaseline() // its failure is the better reason
				a.runner.stop(err)
				return
			}
			s.Sample, s.Messages = sample.Searched.Sample, size
		})
	}
	var rewrites []moment.Line
	skipped, _ = plan.Search(a.planner.Profile, a.choice, func(f plan.Fault) (string, error) { // the runner keeps the errors
		r := a.take(ctx, f).result()
		a.learnFrom(r)
		s.Starts, s.Recoveries = append(s.Starts, r.Searched.Starts...), append(s.Recoveries, r.Searched.Recoveries...)
		if all := r.Searched.Rewrites; len(all) > 1 { // the first instance has had nothing to rewrite
			rewrites = append(rewrites, all[1:]...)
			s.Rewrites = rewrites
		}
		return r.Class, nil
	})
	sampling.Wait()
	return s, skipped
}

func (a *agenda) sampleSize() int {
	if !plan.Searches(a.choice.Part) || a.choice.Skips(fault.Crash) {
		return 0
	}
	if supply := a.planner.Scenario.Supply(); supply > 0 {
		return min(a.planner.SampleSize(), supply-1) // one is the lead-in
	}
	return a.planner.SampleSize()
}

// learnFrom passes on what only a crash shows.
func (a *agenda) learnFrom(r *run.Result) {
	p, shown := a.planner.Profile, &r.History.Profile
	p.Guesses.OwnOffsets = p.Guesses.OwnOffsets || shown.Guesses.OwnOffsets
	p.Jobs.Lease = max(p.Jobs.Lease, shown.Jobs.Lease)
	p.Subscription.Filters = union(p.Subscription.Filters, shown.Subscription.Filters)
	a.test.known.Profile = *p
}

func (a *agenda) addAll(ctx context.Context, faults []plan.Fault) {
	for _, f := range faults {
		a.take(ctx, f)
	}
}

// take gives a fault its turn.
func (a *agenda) take(ctx context.Context, f plan.Fault) *entry {
	if e := a.early[f.Name]; e != nil {
		delete(a.early, f.Name)
		return e
	}
	return a.add(ctx, f)
}

// add returns nil for a fault that does not belong to the test.
func (a *agenda) add(ctx context.Context, f plan.Fault) *entry {
	if !f.Wanted(a.choice) || !a.planner.Injector.Applies(f) {
		return nil
	}
	f.Name = cmp.Or(f.Name, f.Halt.String())
	e := &entry{fault: f, known: a.test.known, begun: make(chan struct{}), ran: make(chan struct{}), done: make(chan struct{})}
	for _, earlier := range a.entries {
		extends := f.Halt.Kind() == fault.ExtendedOutage && earlier.fault.Halt.Kind() == fault.LongOutage
		if extends && slices.Contains(f.Covers, earlier.fault.Name) {
			e.shorter = cmp.Or(e.shorter, earlier)
		}
	}
	a.entries = append(a.entries, e)
	if why := a.whyNot(f); why != "" {
		e.trial = notTried(f, why)
		close(e.ran)
		close(e.done)
	} else {
		a.runner.enqueue(ctx, e)
	}
	return e
}

func (a *agenda) whyNot(f plan.Fault) string {
	if !f.In(a.choice.Part) {
		return history.LeftOutBySplit
	}
	if why := a.planner.Injector.Impossible(f); why != "" {
		return why
	}
	if supply := a.planner.Scenario.Supply(); supply > 0 && messagesOf(f) > max(1, supply-1) { // one is the lead-in
		return history.NeedsMessages
	}
	return ""
}

// messagesOf returns how many different messages a fault cannot do without.
func messagesOf(f plan.Fault) int {
	switch kind := f.Halt.Kind(); {
	case kind == fault.Scale, kind == fault.Twin, kind == fault.Backlog:
		return timing.TwinMessages
	case kind.WhenIdle, kind.Trouble == fault.Dismissal:
		return 2
	}
	return f.Messages
}
