package inplace

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// aloneAttempts gives a race several chances to return.
const aloneAttempts = 3

// vetConditions makes sure that a failure is excused only if its own fault has caused it. A message that was
// unfinished at the end of its trial has also met the later faults, and some of those count.
func (x *test) vetConditions(ctx context.Context) error {
	trials, h := read.Trials(x.Ledger), x.Recorder.History()
	findings := x.judge(h)
	if slices.ContainsFunc(findings, func(f evidence.Finding) bool { return f.Fails() }) { // the verdict is settled
		return nil
	}
	for i, t := range trials {
		if findings[i].Condition == "" || t.Stall != nil {
			continue
		}
		later, inherited := x.laterFaultMet(trials[i:]), mayHaveInherited(&h.Trials[i])
		if later == "" && !inherited {
			continue
		}
		returns, err := x.failsAlone(ctx, t, findings[i].Outcome)
		switch {
		case err != nil:
			return err
		case returns:
		case inherited:
			x.totals.Acquit(t)
		default:
			x.Ledger.With(func(*ledger.Records) { t.Unexcused = later })
			return nil
		}
	}
	return nil
}

// laterFaultMet names a fault that counts, and that has met an unfinished message of the first trial.
func (x *test) laterFaultMet(trials []*ledger.Trial) string {
	i := slices.IndexFunc(trials, func(t *ledger.Trial) bool { return read.Struck(x.Ledger, t) && x.Injector.Counts(t) })
	if i < 1 || !trials[0].Unfinished {
		return ""
	}
	return trials[i].Fault.Name
}

// mayHaveInherited reports whether a total is too high, which may be the late result of an earlier fault.
func mayHaveInherited(t *history.Trial) bool {
	if t.FaultKind().Hazard == fault.Instances {
		return false
	}
	return slices.ContainsFunc(t.Totals, func(d history.Difference) bool { return d.Surplus })
}

// failsAlone repeats a trial's fault, and reports whether an outcome returns.
func (x *test) failsAlone(ctx context.Context, t *ledger.Trial, outcome evidence.Outcome) (bool, error) {
	x.Injector.ForgetStalls()
	for n := range aloneAttempts {
		f := plan.Fault{Injection: t.Fault}
		f.Name = fmt.Sprintf("%s, alone (no. %d)", f.Name, n+1)
		again, err := x.injectAlone(ctx, f)
		if err != nil {
			return false, err
		}
		if x.findings()[again.Index].Outcome == outcome {
			return true, nil
		}
	}
	return false, nil
}

func (x *test) injectAlone(ctx context.Context, f plan.Fault) (*ledger.Trial, error) {
	result, err := x.Injector.Inject(ctx, f, progress.Progress{Phase: progress.Repeating})
	if err != nil {
		return nil, err
	}
	// The last look begins with a shutdown, which must not meet unfinished work either.
	if _, err := x.Feeder.Await(ctx, timing.Last(x.Profile), result.Trial); err != nil {
		return nil, err
	}
	_, err = x.Injector.LastLook(ctx, result.Trial)
	return result.Trial, cmp.Or(ctx.Err(), err)
}
