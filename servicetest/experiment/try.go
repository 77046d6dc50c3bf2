package experiment

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/judge"

	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// scriptOf returns the script of a fault's own experiment.
func (t *Test) scriptOf(e *entry, pace wait.Pace) run.Script {
	s := run.Injecting(e.fault, e.known, t.Scenario.Supply())
	s.Pace = pace
	return s
}

// firstTry is try for a fault that has been through a chain.
func (r *runner) firstTry(ctx context.Context, l link) (*trial, error) {
	switch e := l.entry; {
	case l.cleared != nil:
		e.leave(l.got)
		return &trial{Finding: *l.cleared, got: e.first}, nil
	case l.first:
		followed, err := r.evaluate(ctx, e, r.test.scriptOf(e, l.pace), l.got, l.err)
		return r.recheck(ctx, e, e.pace, followed, err)
	}
	return r.try(ctx, l.entry, l.entry.pace)
}

// try runs an experiment, and judges it.
func (r *runner) try(ctx context.Context, e *entry, pace wait.Pace) (*trial, error) {
	followed, err := r.play(ctx, e, r.test.scriptOf(e, pace))
	return r.recheck(ctx, e, pace, followed, err)
}

// recheck takes an experiment. If a later message may have repaired some damage, another run leaves that message out, and
// the worst result counts.
func (r *runner) recheck(ctx context.Context, e *entry, pace wait.Pace, followed *trial, err error) (*trial, error) {
	if err != nil {
		return followed, err
	}
	worst := followed
	for _, script := range followed.rechecks {
		script.Pace = pace // a chain may have begun at another
		alone, err := r.play(ctx, e, script)
		if err != nil {
			return alone, err
		}
		if isWorse(alone.Finding, worst.Finding) {
			worst = alone
		}
	}
	return worst, nil
}

// isWorse reports whether a finding says more against the program than another.
func isWorse(f, than judge.Finding) bool {
	if worse := gravity(f) - gravity(than); worse != 0 {
		return worse > 0
	}
	return len(f.Gaps) > len(than.Gaps)
}

// gravity ranks the results. A run that could not be judged counts too, because it may hide anything.
func gravity(f judge.Finding) int {
	switch {
	case f.Result.Fails():
		return 3
	case f.Trial.NotTried != "", f.Result.Outcome == evidence.Inconclusive:
		return 2
	case f.Result.Defective():
		return 1
	}
	return 0
}

// play performs one run of an experiment, and judges it.
func (r *runner) play(ctx context.Context, e *entry, script run.Script) (*trial, error) {
	got, err := r.test.paces.perform(script.Pace, e.hazard(), func(pace wait.Pace) (run.Recording, error) {
		script.Pace = pace
		return r.test.pool.perform(ctx, playing(e.known, script))
	})
	return r.evaluate(ctx, e, script, got, err)
}

// evaluate judges the result of such a run.
func (r *runner) evaluate(ctx context.Context, e *entry, script run.Script, got run.Recording, err error) (*trial, error) {
	t := r.test
	e.leave(got)
	if err == nil {
		t.prepare(ctx, got)
	}
	if unfit := t.awaitBaseline(); unfit != nil {
		return nil, unfit
	}
	if err == nil && t.paces.isRuledOut(script.Pace) {
		return r.play(ctx, e, script)
	}
	done := &trial{got: got, finishedLate: got.End() != nil && got.Changes().LateWork}
	if err == nil {
		done.Finding, err = r.judge(ctx, e, got)
	}
	if err == nil && !done.Result.Fails() {
		done.rechecks, err = t.judge.Rechecks(script, got, t.reference(ctx))
	}
	if errors.As(err, new(run.UnsteadyError)) || errors.Is(err, sandbox.ErrOutdated) {
		done.Finding, err = judge.NotTried(e.fault, "there is no reference: "+err.Error()), nil
	}
	if t.Archive == nil {
		done.got = done.got.WithoutLooks()
	}
	return done, err
}

// judge gives the processors to an experiment whose failure would end the test, as soon as it differs at all.
func (r *runner) judge(ctx context.Context, e *entry, got run.Recording) (judge.Finding, error) {
	j, reference := &r.test.judge, r.test.reference(ctx)
	if e.known.Setup.Choice.FailFast {
		if differs, _ := j.Differs(got, reference); differs { // Judge meets any error again
			r.suspect(e)
		}
	}
	return j.Judge(got, reference)
}
