package schedule

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// retry injects the faults that have failed in the last test. They are planned anew and found by their names, so
// a fault that no longer fits the program leaves no trace.
func (x *Scheduler) retry(ctx context.Context) error {
	if len(x.Failed) == 0 {
		return nil
	}
	if err := x.observe(ctx); err != nil {
		return err
	}
	_, halvings := plan.Crashes(x.Profile, x.Setup.Choice)
	known := append(x.Foresee(), halvings...)
	if err := x.advance(ctx, plan.Named(x.movable(known), x.Failed)); err != nil {
		return err
	}
	unknown := func(name string) bool {
		return !slices.ContainsFunc(known, func(f plan.Fault) bool { return f.Name == name })
	}
	if !slices.ContainsFunc(x.Failed, unknown) {
		return nil
	}
	rest, err := x.afterSearch(ctx)
	if err != nil {
		return err
	}
	return x.advance(ctx, plan.Named(x.movable(rest.faults), x.Failed))
}

// open injects the most telling faults.
func (x *Scheduler) open(ctx context.Context) error {
	if err := x.advance(ctx, plan.Opening(x.Foresee())); err != nil {
		return err
	}
	if err := x.observe(ctx); err != nil {
		return err
	}
	return x.advance(ctx, plan.Early(x.Profile, x.movable(x.Foresee())))
}

// observe measures the lines from which most faults are planned.
func (x *Scheduler) observe(ctx context.Context) error {
	if x.over() {
		return nil
	}
	if err := x.World.Prepare(ctx, plan.Fault{}); err != nil {
		return err
	}
	return x.Profiler.ObserveAgain(ctx)
}

// Foresee returns the faults that need no result of another fault, and expects them.
func (x *Scheduler) Foresee() []plan.Fault {
	if x.basic == nil {
		x.planBasics()
	}
	plan.Relabel(x.Profile, x.Setup.Choice.Only)
	plan.Relabel(x.Profile, x.Setup.Choice.Accept)
	crashes, _ := plan.Crashes(x.Profile, x.Setup.Choice)
	occasional, _ := plan.Occasional(x.Profile, x.Setup.Choice)
	faults := slices.Concat(crashes, occasional, x.independent(nil).faults)
	x.expect(faults)
	return faults
}

func (x *Scheduler) planBasics() {
	x.basic, x.further = plan.First(x.Profile), plan.Last(x.Profile, x.Setup)
}

func (x *Scheduler) search(ctx context.Context) error {
	skipped, err := plan.Search(x.Profile, x.Setup.Choice, func(f plan.Fault) (string, error) {
		done, err := x.take(ctx, f)
		return done.class, err
	})
	occasional, more := plan.Occasional(x.Profile, x.Setup.Choice)
	x.Course.Skipped += skipped + more
	if err != nil {
		return err
	}
	return x.injectAll(ctx, occasional)
}

// finish injects the remaining faults. Conditions come late, because a stuck program gets no further fault.
func (x *Scheduler) finish(ctx context.Context) error {
	rest, err := x.afterSearch(ctx)
	if err != nil {
		return err
	}
	x.Course.Skipped += rest.skipped
	x.expect(rest.faults)
	return x.injectAll(ctx, plan.ConditionsLast(x.Profile, x.Setup.Choice, rest.faults))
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
func (x *Scheduler) independent(mended []plan.Fault) (all planned) {
	p, c := x.Profile, x.Setup.Choice
	all.add(x.basic, 0)
	all.add(plan.Limit(c, plan.DuringPublishes(p)))
	all.add(plan.Limit(c, plan.Stalls(p)))
	all.add(x.further, 0)
	all.add(plan.Connection(p, x.Setup), 0)
	all.add(plan.Outages(p, x.Prober.EventServer()), 0)
	all.add(plan.Limit(x.Setup.Choice, plan.AfterOutages(p)))
	all.add(plan.Errors(p, c))
	all.add(plan.Deadlocks(p, c))
	all.add(plan.Resends(p, x.Setup, labs.HasPlaceholder(x.Scenario.Message)), 0)
	all.add(slices.Concat(plan.Reorderings(p, c), plan.Later(p, x.Setup)), 0)
	all.add(plan.Instances(p, c, mended))
	all.add(plan.AtWrites(p, c, fault.KillWorker))
	// These come last, because the program's clock stays ahead.
	all.add(slices.Concat(plan.LongOutages(p), plan.Dismissals(p), plan.Poisoned(p)), 0)
	all.add(plan.Hangs(p, c))
	all.add(plan.Overruns(p), 0)
	all.add(plan.Flood(p, x.Feeder.Took()), 0)
	return all
}

// afterSearch measures what the remaining faults are planned from, and plans them.
func (x *Scheduler) afterSearch(ctx context.Context) (all planned, err error) {
	var s Searched
	if plan.Searches(x.Setup.Choice.Part) {
		s = x.Searched()
		s.Sample, s.Messages, err = x.largeSample(ctx)
		if err != nil {
			return all, err
		}
	}
	all.add(x.After(s))
	return all, nil
}

// Searched is what the crashes of the search and a large sample have shown.
type Searched struct {
	Starts, Rewrites []moment.Line   // the changes of each complete start, and those about earlier messages
	Recoveries       []plan.Recovery // from the harmless crashes
	Sample           moment.Line
	Messages         int // of the sample
}

// After plans the crashes inside rare work, a recovery and a start, and then the independent faults.
func (x *Scheduler) After(s Searched) (faults []plan.Fault, skipped int) {
	var all planned
	var again, mended []plan.Fault
	if plan.Searches(x.Setup.Choice.Part) {
		slices.SortStableFunc(s.Recoveries, func(a, b plan.Recovery) int { return a.Point - b.Point })
		again, mended = plan.SecondKills(x.Profile, s.Starts, s.Recoveries)
		all.add(plan.Rare(x.Profile, x.Setup.Choice, s.Sample, s.Messages))
		all.add(plan.Limit(x.Setup.Choice, again))
		all.add(plan.AtStartUp(s.Rewrites), 0)
	}
	rest := x.independent(mended)
	return append(all.faults, rest.faults...), all.skipped + rest.skipped
}

// SampleSize returns the number of messages that show rare work.
func (x *Scheduler) SampleSize() int { return sampleSize(x.Profile, x.Setup, x.Feeder.Took()) }

// largeSample returns the line of enough messages to show rare work, or else the line of a batch.
func (x *Scheduler) largeSample(ctx context.Context) (_ moment.Line, messages int, _ error) {
	size := x.SampleSize()
	wanted := x.Profile.Traced() && !x.Setup.Choice.Skips(fault.Crash)
	expected := time.Duration(size) * (timing.Interval(x.Profile) + x.Feeder.Took())
	switch {
	case !wanted, x.over(), !x.affords(expected):
		return x.Profile.Many, timing.Several, nil
	}
	if err := x.World.Prepare(ctx, plan.Fault{Injection: labs.Injection{Messages: size}}); err != nil {
		return nil, 0, err
	}
	line, err := x.Profiler.LargeSample(ctx, size)
	return line, size, err
}

// sampleSize is fixed, unless each message costs the start of a command or runs through several handlers. Such a
// program gets a small sample, and more if it is fast.
func sampleSize(p *history.Profile, s *history.Setup, sending time.Duration) int {
	const smallSample = 4 * timing.Several
	handlers := 0
	for _, m := range p.One {
		if m.Arrives() {
			handlers++
		}
	}
	if costly := s.ByCommand || handlers > 2; costly && !s.Choice.All {
		return max(smallSample, timing.Sample(p, sending))
	}
	return timing.LargestSample
}

// Searched returns what the starts and the crashes so far have shown, without a sample.
func (x *Scheduler) Searched() (s Searched) {
	x.Ledger.With(func(r *ledger.Records) {
		for _, i := range r.Instances {
			s.Rewrites = append(s.Rewrites, i.Rewrites)
			if i.Subscriptions > 0 {
				s.Starts = append(s.Starts, i.Startup)
			}
		}
		for _, t := range r.Trials {
			restarted := t.Point > 0 && t.Timeline.Restart > 0
			if restarted && x.Prober.Work().Done([]*ledger.Trial{t}) {
				s.Recoveries = append(s.Recoveries, x.recoveryOf(t, r.Instances[t.Timeline.Restart-1]))
			}
		}
	})
	return s
}

func (x *Scheduler) recoveryOf(t *ledger.Trial, next *ledger.Instance) plan.Recovery {
	followUps := read.Numbers(t.Messages[t.Fed+1:])
	line := slices.DeleteFunc(units.Without(t.Recovery, followUps), func(m moment.Moment) bool { return m.Instance != next.ID })
	return plan.Recovery{
		Fault:    plan.Fault{Injection: t.Fault, WarmUp: t.Fault.Halt.Nth > 1 || t.Fault.Halt.Size > 0},
		Line:     x.Profiler.WithoutPeriodicJobs(line),
		Point:    t.Point,
		Starting: len(next.Startup),
	}
}
