package experiment

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/internal/experiment/judge"

	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
	"github.com/mqlab/mqlab/labs/internal/sandbox"
)

// try runs an experiment, and judges it. If its follow-up message may have repaired some damage, a second run leaves that
// message out, and the worse result counts. For canWait, see task.
func (r *runner) try(ctx context.Context, e *entry, pace wait.Pace, canWait bool) (*trial, error) {
	script := run.Injecting(e.fault, e.known, r.test.Scenario.Supply())
	script.Pace = pace
	followed, err := r.play(ctx, e, script, canWait)
	if err != nil || !followed.mayHideDamage {
		return followed, err
	}
	script.NoFollowUp = true
	alone, err := r.play(ctx, e, script, false)
	if err != nil || isWorse(alone.Finding, followed.Finding) {
		return alone, err
	}
	return followed, nil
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
func (r *runner) play(ctx context.Context, e *entry, script run.Script, canWait bool) (*trial, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	t, pace := r.test, script.Pace
	got, err := t.paces.perform(pace, e.fault.Halt.Kind().Hazard, func(pace wait.Pace) (run.Recording, error) {
		script.Pace = pace
		experiment := playing(e.known, script)
		experiment.canWait = canWait
		return t.pool.perform(ctx, experiment)
	})
	e.leave(got)
	if err == nil {
		t.prepare(ctx, got)
	}
	if unfit := t.awaitBaseline(); unfit != nil {
		return nil, unfit
	}
	if err == nil && script.Pace == wait.Long && t.paces.quickest("") != wait.Long { // the references have ruled it out since
		return r.play(ctx, e, script, canWait)
	}
	done := &trial{got: got}
	if err == nil {
		done.Finding, err = r.judge(ctx, e, got)
	}
	if err == nil && !done.Result.Fails() {
		done.mayHideDamage, err = t.judge.MayHideDamage(got, t.reference(ctx))
	}
	if errors.As(err, new(run.UnsteadyError)) || errors.Is(err, sandbox.ErrOutdated) {
		done.Finding, err = judge.NotTried(e.fault, "there is no reference: "+err.Error()), nil
	}
	if t.Archive == nil {
		done.got.Looks, done.got.Early = nil, nil // they hold the content of the stores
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
