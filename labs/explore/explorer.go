package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// explorer decides which fault comes next.
type explorer struct {
	*shared
	supervisor *supervisor
	injector   *injector
	profiler   *profiler
	surveyor   *surveyor
	setup      history.Setup
	faults     []labs.Injection // of the scenario
	planned    int              // the expected number of faults, for the estimate of the time
	poisoned   bool             // a malformed message has left the program stuck
}

// run performs the test and returns the history on which the verdict rests.
func (x *explorer) run(ctx context.Context) (*history.History, error) {
	recorder := x.injector.recorder
	if err := x.prepare(ctx); err != nil {
		return nil, err
	}
	if err := x.baseline(ctx); err != nil {
		return nil, err
	}
	if h := recorder.history(); x.setup.Choice.Dry || recorder.judge(h)[0].Outcome != evidence.Once {
		return h, nil
	}
	if err := x.profiler.learnEvents(ctx); err != nil {
		return nil, err
	}
	if err := x.surveyor.startAgain(ctx); err != nil {
		return nil, err
	}
	return x.test(ctx)
}

// baseline does the baseline run.
func (x *explorer) baseline(ctx context.Context) error {
	p := x.profiler
	err := p.baseline(ctx)
	if err == nil && p.trial.Stall == nil && !x.setup.Scout {
		if err = x.surveyor.learn(ctx); errors.Is(err, errRequest) {
			return p.withLastError(ctx, err)
		}
	}
	if err != nil || p.trial.Stall != nil {
		return err
	}
	defer x.injector.end(p.trial)
	if err := p.lookAgain(ctx); err != nil {
		return err
	}
	return x.injector.books.open(ctx)
}

// test injects the faults and takes the last look.
func (x *explorer) test(ctx context.Context) (*history.History, error) {
	faults := x.explore
	if x.setup.Replay {
		faults = func(ctx context.Context) error { return x.injectAll(ctx, plan.Of(x.faults)) }
	}
	if err := faults(ctx); err != nil {
		return nil, err
	}
	if err := x.surveyor.checkDrift(ctx); err != nil {
		return nil, err
	}
	horizon, err := x.injector.lastLook(ctx, x.trials())
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return nil, err
	}
	x.course.Looked = len(x.trials())
	if err := x.vetConditions(ctx); err != nil {
		return nil, err
	}
	if err := cmp.Or(x.malformed(ctx), ctx.Err()); err != nil {
		return nil, err
	}
	x.course.Stage, x.course.Horizon, x.course.Waited = history.Complete, horizon, horizon.Reached
	h := x.injector.recorder.history()
	if !x.setup.Replay && !x.course.Stuck { // a stuck program has shown its failure at every start
		h.Reproduction, err = x.reproduce(ctx, h)
	}
	return h, err
}

// prepare does everything that must precede the program's first start.
func (x *explorer) prepare(ctx context.Context) error {
	if err := x.supervisor.connect(ctx); err != nil {
		return err
	}
	for _, result := range x.injector.prober.results {
		x.supervisor.safeguard.takeStock(ctx, result.probe)
	}
	return x.injector.backlog.check(ctx)
}

func (s *shared) trials() []*ledger.Trial {
	return ledger.Read(s.ledger, func(r *ledger.Records) []*ledger.Trial { return r.Trials })
}

// explore injects the faults that suit the program. The hazards that count by default come first,
// because a stuck program gets no further fault.
func (x *explorer) explore(ctx context.Context) error {
	p, c := x.profile, x.setup.Choice
	first, last := plan.First(p), plan.Last(p, &x.setup)
	x.planned = len(first) + plan.Points(p, c) + len(last) + len(x.beyondCrashes(nil).faults)
	if err := x.injectAll(ctx, first); err != nil {
		return err
	}
	if err := x.search(ctx); err != nil {
		return err
	}
	unusual, mended, err := x.unusual(ctx)
	if err != nil {
		return err
	}
	x.planned += len(unusual)
	var rewrites []moment.Line
	x.ledger.With(func(r *ledger.Records) {
		for _, i := range r.Instances {
			rewrites = append(rewrites, i.Rewrites)
		}
	})
	rest := x.beyondCrashes(mended)
	x.course.Skipped += rest.skipped
	return x.injectAll(ctx, slices.Concat(unusual, last, plan.AtStartUp(rewrites), rest.faults))
}

// planned is a list of faults, and the number of faults beyond the limits.
type planned struct {
	faults  []plan.Fault
	skipped int
}

func (p *planned) add(faults []plan.Fault, skipped int) {
	p.faults, p.skipped = append(p.faults, faults...), p.skipped+skipped
}

func (x *explorer) beyondCrashes(mended []plan.Fault) (all planned) {
	p, c := x.profile, x.setup.Choice
	all.add(plan.Connection(p, &x.setup), 0)
	all.add(plan.Outages(p, x.injector.prober.eventServer(x.setup.Probes)), 0)
	all.add(plan.Limit(x.setup.Choice, plan.AfterOutages(p)))
	all.add(plan.Errors(p, c))
	all.add(plan.Resends(p, &x.setup, labs.HasPlaceholder(x.injector.feeder.scenario.Message)), 0)
	all.add(plan.Instances(p, c, mended))
	all.add(plan.AtWrites(p, c, fault.KillWorker))
	all.add(plan.Overruns(p), 0) // last, because the program's clock stays ahead
	return all
}

// unusual plans the crashes inside a recovery, inside rare work and during a publish.
func (x *explorer) unusual(ctx context.Context) (faults, mended []plan.Fault, err error) {
	var all planned
	starts, recoveries := x.recoveries()
	again, mended := plan.SecondKills(x.profile, starts, recoveries)
	sample, size := x.profile.Many, timing.Several
	larger := timing.Sample(x.profile, x.injector.feeder.took)
	healthy := !x.course.Stuck && !x.injector.filtered
	if larger > 0 && x.profile.Traced() && healthy && !x.setup.Choice.Skips(fault.Crash) {
		w := timing.Armed(x.profile)
		w.Hasty, size = true, larger
		if sample, err = x.profiler.sample(ctx, size, w); err != nil {
			return nil, nil, err
		}
		x.profiler.idler.learnTimers(ctx, sample)
		sample = units.Attribute(sample, x.profile.Habits)
	}
	all.add(plan.Rare(x.profile, x.setup.Choice, sample, size))
	all.add(plan.Limit(x.setup.Choice, again))
	all.add(plan.Limit(x.setup.Choice, plan.DuringPublishes(x.profile)))
	x.course.Skipped += all.skipped
	return all.faults, mended, nil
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
	return starts, all
}

func (x *explorer) search(ctx context.Context) error {
	if err := x.profiler.observeAgain(ctx); err != nil {
		return err
	}
	skipped, err := plan.Search(x.profile, x.setup.Choice, func(f plan.Fault) (string, error) {
		done, err := x.inject(ctx, f)
		if err != nil {
			return "", err
		}
		return x.class(done), nil
	})
	occasional, more := plan.Occasional(x.profile, x.setup.Choice)
	x.course.Skipped += skipped + more
	if err != nil {
		return err
	}
	return x.injectAll(ctx, occasional)
}

// class describes the result of a crash: the probes right after the crash and after the
// recovery, and the files and servers that the next instance changed for the redelivery.
func (x *explorer) class(a *attempt) string {
	return ledger.Read(x.ledger, func(*ledger.Records) string {
		t := a.trial
		if !t.Struck() {
			return ""
		}
		changed := map[string]bool{}
		for _, m := range t.Recovery[t.Recovery.Arrival()+1:].Steps() {
			changed[m.Object()] = true
		}
		return fmt.Sprint(a.left, a.prober.times(t.Messages[t.Fed]), slices.Sorted(maps.Keys(changed)))
	})
}

func (x *explorer) injectAll(ctx context.Context, faults []plan.Fault) error {
	for _, f := range faults {
		if !f.Wanted(x.setup.Choice) || x.injector.single && f.Halt.Kind().Doubles && !x.setup.Replay {
			continue
		}
		if _, err := x.inject(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// inject injects a fault, and reports the progress and the provisional finding.
func (x *explorer) inject(ctx context.Context, f plan.Fault) (*attempt, error) {
	if f.WarmUp && x.injector.impossible(f) == "" {
		if err := x.injector.prepare(ctx, f); err != nil {
			return nil, err
		}
		if err := x.profiler.warmUp(ctx, timing.Armed(x.profile)); err != nil {
			return nil, err
		}
	}
	trials := x.trials()
	p := Progress{Phase: Injecting, Number: len(trials)}
	if done := len(trials) - 1; done > 0 {
		p.Left = timing.Left(x.since(trials[1].Span.Began), done, x.planned)
	}
	a, err := x.injector.inject(ctx, f, p)
	if err == nil && a.trial.NotTried == "" {
		x.progress(x.injector.recorder.soFar(a.trial))
	}
	if err == nil && a.trial.FaultKind().Hazard == fault.Crash && a.trial.NotTried == "" && x.surveyor.due() {
		err = x.surveyor.confirm(ctx)
	}
	return a, err
}
