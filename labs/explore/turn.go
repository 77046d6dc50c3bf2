package explore

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// tried is a finished fault.
type tried struct {
	trial *ledger.Trial
	class string // for a crash of the search
}

// belongs reports whether a fault gets a trial, even if only to say why it was not tried.
func (x *explorer) belongs(f plan.Fault) bool {
	keptOut := x.injector.single && f.Halt.Kind().Doubles && !x.setup.Replay
	return f.Wanted(x.setup.Choice) && !keptOut
}

// due reports whether a fault is still to be tried, if time allows.
func (x *explorer) due(f plan.Fault) bool {
	_, done := x.ahead[f.Name]
	return !done && x.belongs(f) && f.In(x.setup.Choice.Part) && x.injector.impossible(f) == ""
}

// expect counts the faults that are still to come.
func (x *explorer) expect(faults []plan.Fault) {
	x.planned = x.done
	for _, f := range slices.Concat(faults, plan.Malformed(x.profile)) {
		if x.due(f) {
			x.planned++
		}
	}
}

// movable returns the due faults that may run before their turn.
func (x *explorer) movable(faults []plan.Fault) []plan.Fault {
	return slices.DeleteFunc(plan.Movable(x.profile, x.setup.Choice, faults), func(f plan.Fault) bool { return !x.due(f) })
}

// whyNot returns why a fault is not tried now, or "".
func (x *explorer) whyNot(f plan.Fault) string {
	switch impossible := x.injector.impossible(f); {
	case !f.In(x.setup.Choice.Part):
		return history.LeftOutBySplit
	case impossible != "":
		return impossible
	case x.confirmed:
		return history.LeftOutByFailFast
	case !x.affords(x.waits(f)):
		return history.LeftOutByBudget
	}
	return ""
}

// over reports whether no further fault will be tried.
func (x *explorer) over() bool {
	return x.course.Stuck || x.injector.filtered || x.confirmed || !x.affords(0)
}

// affords asks the budget, and records a refusal, which rules out the verdict SAFE.
func (x *explorer) affords(waits time.Duration) bool {
	allowed := x.budget.allows(waits)
	x.course.Shortened = x.course.Shortened || !allowed
	return allowed
}

func (x *explorer) waits(f plan.Fault) time.Duration {
	return longWaits(f.Halt.Kind(), x.injector.outage, x.profile.Startup)
}

// advance injects faults before their turn.
func (x *explorer) advance(ctx context.Context, faults []plan.Fault) (err error) {
	for _, f := range faults {
		if !x.due(f) || x.whyNot(f) != "" {
			continue
		}
		if x.ahead[f.Name], err = x.inject(ctx, f); err != nil {
			return err
		}
		if err := x.unstick(ctx, x.ahead[f.Name].trial); err != nil {
			return err
		}
	}
	return nil
}

// unstick restarts a program that an early error or a second instance has left stuck, so that this
// failure does not hide what the crashes would find.
func (x *explorer) unstick(ctx context.Context, t *ledger.Trial) error {
	kind := t.FaultKind()
	survivable := kind.Error != "" || kind.Doubles
	if t.Stall == nil || !survivable || kind.Lingers() || x.confirmed {
		return nil
	}
	return x.injector.restart(ctx, t)
}

func (x *explorer) injectAll(ctx context.Context, faults []plan.Fault) error {
	for _, f := range faults {
		if _, err := x.take(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// take gives a fault its turn.
func (x *explorer) take(ctx context.Context, f plan.Fault) (tried, error) {
	if done, early := x.ahead[f.Name]; early {
		delete(x.ahead, f.Name)
		x.ledger.With(func(*ledger.Records) { done.trial.Point = f.Point }) // the line may have been measured again
		return done, nil
	}
	if !x.belongs(f) {
		return tried{}, nil
	}
	if reason := x.whyNot(f); reason != "" {
		return tried{trial: x.injector.omit(f, reason).trial}, nil
	}
	return x.inject(ctx, f)
}

// inject injects a fault, and reports the progress and the provisional finding.
func (x *explorer) inject(ctx context.Context, f plan.Fault) (tried, error) {
	began := x.clock.Now()
	if f.WarmUp {
		if err := x.injector.prepare(ctx, f); err != nil {
			return tried{}, err
		}
		if err := x.profiler.warmUp(ctx, timing.Armed(x.profile)); err != nil {
			return tried{}, err
		}
	}
	a, err := x.injector.inject(ctx, f, x.next())
	if err != nil {
		return tried{}, err
	}
	done := tried{trial: a.trial}
	if a.trial.NotTried != "" {
		return done, nil
	}
	x.progress(x.injector.recorder.soFar(a.trial))
	if a.trial.FaultKind().Hazard == fault.Crash && x.surveyor.due() {
		err = x.surveyor.confirm(ctx)
	}
	x.budget.note(x.since(began), x.waits(f))
	if f.Point > 0 {
		done.class = x.class(a)
	}
	if err == nil && x.course.Looked == 0 {
		err = x.failFast(ctx)
	}
	return done, err
}

// next counts a fault, and returns its progress.
func (x *explorer) next() Progress {
	p := Progress{Phase: Injecting, Number: x.done + 1, Planned: max(x.planned, x.done+1)}
	if x.done > 0 {
		p.Left = x.budget.bound(timing.Left(x.since(x.trials()[1].Span.Began), x.done, p.Planned))
	}
	x.done++
	return p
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
