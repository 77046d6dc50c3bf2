package inplace

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/agenda"
	"github.com/mqlab/mqlab/labs/internal/run"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// The methods of this file carry out the faults; see agenda.SharedWay.

// turn is a finished fault.
type turn struct {
	ledger *ledger.Ledger
	trial  *ledger.Trial
	class  string // for a crash of the search
}

func (t turn) Class() string { return t.class }

func (t turn) Replan(f plan.Fault) { t.ledger.With(func(*ledger.Records) { t.trial.Point = f.Point }) }

func (x *test) Applies(f plan.Fault) bool      { return x.Injector.Applies(f) }
func (x *test) Impossible(f plan.Fault) string { return x.Injector.Impossible(f) }
func (x *test) Omit(f plan.Fault, why string)  { x.Injector.Omit(f, why) }
func (x *test) Expect(faults []plan.Fault)     { x.planned = x.done + len(faults) }
func (x *test) Sending() time.Duration         { return x.Feeder.Took() }
func (x *test) EventServer() string            { return x.Prober.EventServer() }

func (x *test) Begin(ctx context.Context, f plan.Fault, early bool) (agenda.Turn, error) {
	done, err := x.inject(ctx, f)
	if err == nil && early {
		err = x.unstick(ctx, done.trial)
	}
	return done, err
}

func (x *test) Observe(ctx context.Context) error {
	if x.over() {
		return nil
	}
	if err := x.Injector.Prepare(ctx, plan.Fault{}); err != nil {
		return err
	}
	return x.Profiler.ObserveAgain(ctx)
}

// Search leaves the large sample until the crashes are over.
func (x *test) Search(ctx context.Context) func() (run.Searched, error) {
	return func() (s run.Searched, err error) {
		if plan.Searches(x.Setup.Choice.Part) {
			s = x.Searched()
			s.Sample, s.Messages, err = x.largeSample(ctx)
		}
		return s, err
	}
}

// largeSample returns the line of enough messages to show rare work, or else the line of a batch.
func (x *test) largeSample(ctx context.Context) (_ moment.Line, messages int, _ error) {
	size := x.agenda.SampleSize()
	expected := time.Duration(size) * (timing.Interval(x.Profile) + x.Feeder.Took())
	if size == 0 || x.over() || !x.agenda.Affords(expected) {
		return x.Profile.Many, timing.Several, nil
	}
	if err := x.Injector.Prepare(ctx, plan.Fault{Injection: labs.Injection{Messages: size}}); err != nil {
		return nil, 0, err
	}
	line, err := x.Profiler.LargeSample(ctx, size)
	return line, size, err
}

// over reports whether no further fault will be tried.
func (x *test) over() bool {
	return x.agenda.HasFailedFast() || !x.Injector.Healthy() || !x.agenda.Affords(0)
}

// unstick restarts a program that an early error or a second instance has left stuck, so that this
// failure does not hide what the crashes would find.
func (x *test) unstick(ctx context.Context, t *ledger.Trial) error {
	switch kind := t.FaultKind(); {
	case t.Stall == nil, x.agenda.HasFailedFast(), kind.Lingers():
	case kind.Error != "", kind.Doubles:
		return x.Injector.Restart(ctx, t)
	}
	return nil
}

// inject injects a fault, and reports the progress and the provisional finding.
func (x *test) inject(ctx context.Context, f plan.Fault) (turn, error) {
	began := x.Clock.Now()
	if f.WarmUp {
		if err := x.warmUp(ctx, f); err != nil {
			return turn{}, err
		}
	}
	result, err := x.Injector.Inject(ctx, f, x.next())
	done := turn{ledger: x.Ledger, trial: result.Trial}
	if err != nil || done.trial.NotTried != "" {
		return done, err
	}
	soFar := x.soFar(done.trial)
	if x.Progress.Report(soFar); soFar.Finding.Fails() && x.Setup.Lines {
		x.agenda.Budget.Lines = timing.LinesTime(x.Profile)
	}
	if f.Halt.Kind().Hazard == fault.Crash && x.Injector.Healthy() {
		if err := x.footprint.ConfirmAfterCrash(ctx); err != nil {
			return done, err
		}
	}
	x.agenda.Budget.Note(x.Clock.Since(began), x.agenda.Waits(f))
	if f.Point > 0 {
		done.class = x.Class(result)
	}
	return done, x.failFast(ctx)
}

// next counts a fault, and returns its progress.
func (x *test) next() progress.Progress {
	p := progress.Progress{Phase: progress.Injecting, Number: x.done + 1, Planned: max(x.planned, x.done+1)}
	if x.done > 0 {
		p.Left = x.agenda.Budget.Bound(timing.Left(x.Clock.Since(read.Trials(x.Ledger)[1].Span.Began), x.done, p.Planned))
	}
	x.done++
	return p
}
