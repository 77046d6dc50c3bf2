package explore

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
)

// explore injects the faults that suit the program. Some faults run before their turn, which changes
// only the order: the whole plan is gone through afterwards.
func (x *explorer) explore(ctx context.Context) error {
	x.basic, x.further, x.ahead = plan.First(x.profile), plan.Last(x.profile, &x.setup), map[string]tried{}
	for _, stage := range []func(context.Context) error{x.retry, x.open, x.search, x.finish} {
		if err := stage(ctx); err != nil {
			return err
		}
	}
	return nil
}

// retry injects the faults that have failed in the last test. They are planned anew and found by their names, so
// a fault that no longer fits the program leaves no trace.
func (x *explorer) retry(ctx context.Context) error {
	if len(x.failed) == 0 {
		return nil
	}
	if err := x.observe(ctx); err != nil {
		return err
	}
	_, halvings := plan.Crashes(x.profile, x.setup.Choice)
	known := append(x.foresee(), halvings...)
	if err := x.advance(ctx, plan.Named(x.movable(known), x.failed)); err != nil {
		return err
	}
	unknown := func(name string) bool {
		return !slices.ContainsFunc(known, func(f plan.Fault) bool { return f.Name == name })
	}
	if !slices.ContainsFunc(x.failed, unknown) {
		return nil
	}
	rest, err := x.afterSearch(ctx)
	if err != nil {
		return err
	}
	return x.advance(ctx, plan.Named(x.movable(rest.faults), x.failed))
}

// open injects the most telling faults.
func (x *explorer) open(ctx context.Context) error {
	if err := x.advance(ctx, plan.Opening(x.foresee())); err != nil {
		return err
	}
	if err := x.observe(ctx); err != nil {
		return err
	}
	return x.advance(ctx, plan.Early(x.profile, x.movable(x.foresee())))
}

// observe measures the lines from which most faults are planned.
func (x *explorer) observe(ctx context.Context) error {
	if x.over() {
		return nil
	}
	if err := x.injector.prepare(ctx, plan.Fault{}); err != nil {
		return err
	}
	return x.profiler.observeAgain(ctx)
}

// foresee returns the faults that need no result of another fault, and expects them.
func (x *explorer) foresee() []plan.Fault {
	plan.Relabel(x.profile, x.setup.Choice.Only)
	plan.Relabel(x.profile, x.setup.Choice.Accept)
	crashes, _ := plan.Crashes(x.profile, x.setup.Choice)
	occasional, _ := plan.Occasional(x.profile, x.setup.Choice)
	faults := slices.Concat(crashes, occasional, x.independent(nil).faults)
	x.expect(faults)
	return faults
}

func (x *explorer) search(ctx context.Context) error {
	skipped, err := plan.Search(x.profile, x.setup.Choice, func(f plan.Fault) (string, error) {
		done, err := x.take(ctx, f)
		return done.class, err
	})
	occasional, more := plan.Occasional(x.profile, x.setup.Choice)
	x.course.Skipped += skipped + more
	if err != nil {
		return err
	}
	return x.injectAll(ctx, occasional)
}

// finish injects the remaining faults. Conditions come late, because a stuck program gets no further fault.
func (x *explorer) finish(ctx context.Context) error {
	rest, err := x.afterSearch(ctx)
	if err != nil {
		return err
	}
	x.course.Skipped += rest.skipped
	x.expect(rest.faults)
	return x.injectAll(ctx, plan.ConditionsLast(x.profile, x.setup.Choice, rest.faults))
}

// planned is a list of faults, and the number of faults beyond the limits.
type planned struct {
	faults  []plan.Fault
	skipped int
}

func (p *planned) add(faults []plan.Fault, skipped int) {
	p.faults, p.skipped = append(p.faults, faults...), p.skipped+skipped
}

// independent plans the faults beside the search. For mended, see plan.Instances.
func (x *explorer) independent(mended []plan.Fault) (all planned) {
	p, c := x.profile, x.setup.Choice
	all.add(x.basic, 0)
	all.add(plan.Limit(c, plan.DuringPublishes(p)))
	all.add(plan.Limit(c, plan.Stalls(p)))
	all.add(x.further, 0)
	all.add(plan.Connection(p, &x.setup), 0)
	all.add(plan.Outages(p, x.injector.prober.eventServer(x.setup.Probes)), 0)
	all.add(plan.Limit(x.setup.Choice, plan.AfterOutages(p)))
	all.add(plan.Errors(p, c))
	all.add(plan.Deadlocks(p, c))
	all.add(plan.Resends(p, &x.setup, labs.HasPlaceholder(x.injector.feeder.scenario.Message)), 0)
	all.add(slices.Concat(plan.Reorderings(p, c), plan.Later(p, &x.setup)), 0)
	all.add(plan.Instances(p, c, mended))
	all.add(plan.AtWrites(p, c, fault.KillWorker))
	// These come last, because the program's clock stays ahead.
	all.add(slices.Concat(plan.LongOutages(p), plan.Dismissals(p), plan.Poisoned(p)), 0)
	all.add(plan.Hangs(p, c))
	all.add(plan.Overruns(p), 0)
	all.add(plan.Flood(p, x.injector.feeder.took), 0)
	return all
}

// afterSearch plans the crashes inside rare work, a recovery and a start, and then the independent faults.
func (x *explorer) afterSearch(ctx context.Context) (all planned, err error) {
	if !plan.Searches(x.setup.Choice.Part) {
		return x.independent(nil), nil
	}
	starts, recoveries := x.recoveries()
	again, mended := plan.SecondKills(x.profile, starts, recoveries)
	sample, size, err := x.largeSample(ctx)
	if err != nil {
		return all, err
	}
	all.add(plan.Rare(x.profile, x.setup.Choice, sample, size))
	all.add(plan.Limit(x.setup.Choice, again))
	all.add(plan.AtStartUp(ledger.Read(x.ledger, rewrites)), 0)
	rest := x.independent(mended)
	all.add(rest.faults, rest.skipped)
	return all, nil
}

func rewrites(r *ledger.Records) (all []moment.Line) {
	for _, i := range r.Instances {
		all = append(all, i.Rewrites)
	}
	return all
}

// largeSample returns the line of enough messages to show rare work, or else the line of a batch.
func (x *explorer) largeSample(ctx context.Context) (_ moment.Line, messages int, _ error) {
	size := timing.Sample(x.profile, x.injector.feeder.took)
	if x.setup.Choice.All {
		size = timing.LargestSample
	}
	wanted := size > 0 && x.profile.Traced() && !x.setup.Choice.Skips(fault.Crash)
	if !wanted || x.over() {
		return x.profile.Many, timing.Several, nil
	}
	if err := x.injector.prepare(ctx, plan.Fault{}); err != nil {
		return nil, 0, err
	}
	w := timing.Armed(x.profile)
	w.Hasty = true
	sample, err := x.profiler.sample(ctx, size, w)
	if err != nil {
		return nil, 0, err
	}
	x.profiler.idler.learnTimers(ctx, sample)
	return units.Attribute(sample, x.profile.Habits), size, nil
}

// recoveries returns the changes of each complete start, and the recoveries from the harmless
// crashes of the search.
func (x *explorer) recoveries() (starts []moment.Line, all []plan.Recovery) {
	x.ledger.With(func(r *ledger.Records) {
		for _, i := range r.Instances {
			if i.Subscriptions > 0 {
				starts = append(starts, i.Startup)
			}
		}
		for _, t := range r.Trials {
			next := t.Timeline.Restart
			if t.Point == 0 || next == 0 || !x.injector.prober.work().Done([]*ledger.Trial{t}) {
				continue
			}
			var followUps []string
			for _, m := range t.Messages[t.Fed+1:] {
				followUps = append(followUps, m.Number)
			}
			foreign := func(m moment.Moment) bool { return m.Instance != next }
			all = append(all, plan.Recovery{
				Fault:    plan.Fault{Injection: t.Fault, WarmUp: t.Fault.Halt.Nth > 1 || t.Fault.Halt.Size > 0},
				Line:     slices.DeleteFunc(units.Without(t.Recovery, followUps), foreign),
				Point:    t.Point,
				Starting: len(r.Instances[next-1].Startup),
			})
		}
	})
	slices.SortStableFunc(all, func(a, b plan.Recovery) int { return a.Point - b.Point })
	return starts, all
}
