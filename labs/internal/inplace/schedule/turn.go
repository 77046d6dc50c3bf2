package schedule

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
	"github.com/mqlab/mqlab/labs/internal/run/inject"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// tried is a finished fault.
type tried struct {
	trial *ledger.Trial
	class string // for a crash of the search
}

// belongs reports whether a fault gets a trial, even if only to say why it was not tried.
func (x *Scheduler) belongs(f plan.Fault) bool {
	return f.Wanted(x.Setup.Choice) && x.Injector.Applies(f)
}

// due reports whether a fault is still to be tried, if time allows.
func (x *Scheduler) due(f plan.Fault) bool {
	if _, done := x.ahead[f.Name]; done || !f.In(x.Setup.Choice.Part) {
		return false
	}
	return x.belongs(f) && x.Injector.Impossible(f) == ""
}

// expect counts the faults that are still to come.
func (x *Scheduler) expect(faults []plan.Fault) {
	x.planned = x.done
	for _, f := range slices.Concat(faults, plan.Malformed(x.Profile)) {
		if x.due(f) {
			x.planned++
		}
	}
}

// movable returns the due faults that may run before their turn.
func (x *Scheduler) movable(faults []plan.Fault) []plan.Fault {
	return slices.DeleteFunc(plan.Movable(x.Profile, x.Setup.Choice, faults), func(f plan.Fault) bool { return !x.due(f) })
}

// whyNot returns why a fault is not tried now, or "".
func (x *Scheduler) whyNot(f plan.Fault) string {
	switch impossible := x.Injector.Impossible(f); {
	case !f.In(x.Setup.Choice.Part):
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
func (x *Scheduler) over() bool {
	if x.confirmed || !x.Injector.Healthy() {
		return true
	}
	return !x.affords(0)
}

// affords asks the budget, and records a refusal, which rules out the verdict SAFE.
func (x *Scheduler) affords(waits time.Duration) bool {
	if x.Budget.Allows(waits) {
		return true
	}
	x.Course.Shortened = true
	return false
}

func (x *Scheduler) waits(f plan.Fault) time.Duration {
	return longWaits(f.Halt.Kind(), x.Injector.RealOutage(), x.Profile.Startup)
}

// advance injects faults before their turn.
func (x *Scheduler) advance(ctx context.Context, faults []plan.Fault) error {
	for _, f := range faults {
		if !x.due(f) || x.whyNot(f) != "" {
			continue
		}
		done, err := x.inject(ctx, f)
		if err != nil {
			return err
		}
		x.ahead[f.Name] = done
		if err := x.unstick(ctx, done.trial); err != nil {
			return err
		}
	}
	return nil
}

// unstick restarts a program that an early error or a second instance has left stuck, so that this
// failure does not hide what the crashes would find.
func (x *Scheduler) unstick(ctx context.Context, t *ledger.Trial) error {
	switch kind := t.FaultKind(); {
	case t.Stall == nil, x.confirmed, kind.Lingers():
	case kind.Error != "", kind.Doubles:
		return x.Injector.Restart(ctx, t)
	}
	return nil
}

func (x *Scheduler) injectAll(ctx context.Context, faults []plan.Fault) error {
	for _, f := range faults {
		if _, err := x.take(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// take gives a fault its turn.
func (x *Scheduler) take(ctx context.Context, f plan.Fault) (tried, error) {
	if done, early := x.ahead[f.Name]; early {
		delete(x.ahead, f.Name)
		x.Ledger.With(func(*ledger.Records) { done.trial.Point = f.Point }) // the line may have been measured again
		return done, nil
	}
	if !x.belongs(f) {
		return tried{}, nil
	}
	if reason := x.whyNot(f); reason != "" {
		return tried{trial: x.Injector.Omit(f, reason).Trial}, nil
	}
	return x.inject(ctx, f)
}

// inject injects a fault, and reports the progress and the provisional finding.
func (x *Scheduler) inject(ctx context.Context, f plan.Fault) (tried, error) {
	began := x.Clock.Now()
	if f.WarmUp {
		if err := x.warmUp(ctx, f); err != nil {
			return tried{}, err
		}
	}
	result, err := x.Injector.Inject(ctx, f, x.next())
	done := tried{trial: result.Trial}
	if err != nil || done.trial.NotTried != "" {
		return done, err
	}
	soFar := x.Recorder.SoFar(done.trial)
	if x.Progress.Report(soFar); soFar.Finding.Fails() && x.Setup.Lines {
		x.Budget.lines = timing.LinesTime(x.Profile)
	}
	if f.Halt.Kind().Hazard == fault.Crash && x.Injector.Healthy() {
		if err := x.Learner.ConfirmAfterCrash(ctx); err != nil {
			return done, err
		}
	}
	x.Budget.note(x.Clock.Since(began), x.waits(f))
	if f.Point > 0 {
		done.class = x.Class(result)
	}
	return done, x.failFast(ctx)
}

// next counts a fault, and returns its progress.
func (x *Scheduler) next() progress.Progress {
	p := progress.Progress{Phase: progress.Injecting, Number: x.done + 1, Planned: max(x.planned, x.done+1)}
	if x.done > 0 {
		p.Left = x.Budget.bound(timing.Left(x.Clock.Since(read.Trials(x.Ledger)[1].Span.Began), x.done, p.Planned))
	}
	x.done++
	return p
}

// Class describes the result of a crash: the probes right after the crash and after the
// recovery, and the files and servers that the next instance changed for the redelivery.
func (x *Scheduler) Class(result inject.Result) string {
	return read.Locked(x.Ledger, func() string {
		t := result.Trial
		if !t.Struck() {
			return ""
		}
		changed := map[string]bool{}
		for _, m := range t.Recovery[t.Recovery.Arrival()+1:].Steps() {
			changed[m.Object()] = true
		}
		return fmt.Sprint(result.Left, x.Prober.Times(t.Messages[t.Fed]), slices.Sorted(maps.Keys(changed)))
	})
}
