package explore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// explorer decides which fault comes next.
type explorer struct {
	*shared
	supervisor *supervisor
	injector   *injector
	profiler   *profiler
	setup      history.Setup
	faults     []labs.Injection // of the scenario
	planned    int              // the expected number of faults, for the estimate of the time
}

// run performs the test and returns the history on which the verdict rests.
func (x *explorer) run(ctx context.Context) (*history.History, error) {
	recorder := x.injector.recorder
	if err := x.supervisor.connect(ctx); err != nil {
		return nil, err
	}
	if err := x.profiler.baseline(ctx); err != nil {
		return nil, err
	}
	if h := recorder.history(); x.setup.Choice.Dry || recorder.judge(h)[0].Outcome != evidence.Once {
		return h, nil
	}
	if err := x.profiler.learnEvents(ctx); err != nil {
		return nil, err
	}
	faults := x.explore
	if x.setup.Replay {
		faults = func(ctx context.Context) error { return x.injectAll(ctx, plan.Of(x.faults)) }
	}
	if err := faults(ctx); err != nil {
		return nil, err
	}
	waited, err := x.injector.lastLook(ctx, x.trials())
	if err != nil {
		return nil, err
	}
	x.course.Stage, x.course.Waited = history.Complete, waited
	h := recorder.history()
	if !x.setup.Replay && !x.course.Stuck { // a stuck program has shown its failure at every start
		h.Reproduction, err = x.reproduce(ctx, h)
	}
	return h, err
}

func (x *explorer) trials() []*ledger.Trial {
	return ledger.Read(x.ledger, func(r *ledger.Records) []*ledger.Trial { return r.Trials })
}

// explore injects the faults that suit the program.
func (x *explorer) explore(ctx context.Context) error {
	first, last := plan.First(x.profile), plan.Last(x.profile, x.setup.Choice)
	x.planned = len(first) + plan.Points(x.profile) + len(last)
	if err := x.injectAll(ctx, first); err != nil {
		return err
	}
	if err := x.search(ctx); err != nil {
		return err
	}
	if err := x.atWrites(ctx); err != nil {
		return err
	}
	var rewrites []moment.Line
	x.ledger.With(func(r *ledger.Records) {
		for _, i := range r.Instances {
			rewrites = append(rewrites, i.Rewrites)
		}
	})
	return x.injectAll(ctx, append(last, plan.AtStartUp(rewrites)...))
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
		for _, m := range t.Recovery[t.Recovery.Index(moment.Delivery)+1:].Steps() {
			changed[m.Object()] = true
		}
		return fmt.Sprint(a.left, a.prober.times(t.Messages[t.Fed]), slices.Sorted(maps.Keys(changed)))
	})
}

// atWrites tries the kinds of faults in which only the work fails.
func (x *explorer) atWrites(ctx context.Context) error {
	for _, kind := range plan.KindsAtWrites(x.setup.Choice) {
		faults, skipped := plan.AtWrites(x.profile, x.setup.Choice, kind)
		x.planned += len(faults)
		x.course.Skipped += skipped
		if faults == nil && kind.AtWrites.Plural != "" {
			x.injector.omit(plan.Fault{Injection: labs.Injection{Name: kind.AtWrites.Plural}}, kind.AtWrites.Lacking)
		}
		if err := x.injectAll(ctx, faults); err != nil {
			return err
		}
	}
	return nil
}

func (x *explorer) injectAll(ctx context.Context, faults []plan.Fault) error {
	for _, f := range faults {
		if _, err := x.inject(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// inject injects a fault, and reports the progress and a provisional failure.
func (x *explorer) inject(ctx context.Context, f plan.Fault) (*attempt, error) {
	if f.WarmUp && x.injector.impossible(f) == "" {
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
	if err != nil || a.trial.NotTried != "" || !a.prober.current() {
		return a, err
	}
	recorder := x.injector.recorder
	x.progress(Progress{Phase: Injected, Finding: recorder.judge(recorder.history())[a.trial.Index]})
	return a, nil
}

// reproduce repeats the first failed fault alone. If the failure does not return, reproduce adds
// the following fault, which may have done the damage, and then the preceding fault.
func (x *explorer) reproduce(ctx context.Context, h *history.History) (*history.Reproduction, error) {
	findings, struck := x.injector.recorder.judge(h), h.Struck()
	i := h.FirstFailure(findings, struck)
	if i < 0 {
		return nil, nil
	}
	for _, group := range [][]int{struck[i : i+1], struck[i:min(i+2, len(struck))], struck[max(0, i-1) : i+1]} {
		again, err := x.repeat(ctx, h.FaultsOf(group), findings[struck[i]].Outcome)
		if errors.As(err, &history.Obstacle{}) {
			break
		}
		if err != nil || again {
			return &history.Reproduction{Trial: struck[i], Faults: h.FaultsOf(group)}, err
		}
	}
	return &history.Reproduction{Trial: struck[i], Faults: h.FaultsOf(struck), Sporadic: true}, nil
}

// repeat injects faults again, and reports whether any of them has an outcome that counts.
func (x *explorer) repeat(ctx context.Context, faults []labs.Injection, o evidence.Outcome) (bool, error) {
	first := len(x.trials())
	for _, f := range plan.Of(faults) {
		if _, err := x.injector.inject(ctx, f, Progress{Phase: Repeating}); err != nil {
			return false, err
		}
	}
	if _, err := x.injector.lastLook(ctx, x.trials()[first:]); err != nil {
		return false, err
	}
	h := x.injector.recorder.history()
	h.Setup.Replay = true
	findings := x.injector.recorder.judge(h)[first:]
	return slices.ContainsFunc(findings, func(f evidence.Finding) bool { return f.Fails() && f.Outcome == o }), nil
}
