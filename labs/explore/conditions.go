package explore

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
)

// aloneAttempts gives a race several chances to return.
const aloneAttempts = 3

// vetConditions makes sure that a failure is excused only if its own fault has caused it. A message that was
// unfinished at the end of its trial has also met the later faults, and some of those count.
func (x *explorer) vetConditions(ctx context.Context) error {
	in, trials := x.injector, x.trials()
	h := in.recorder.history()
	findings := in.recorder.judge(h)
	if slices.ContainsFunc(findings, func(f evidence.Finding) bool { return f.Fails() }) { // the verdict is settled
		return nil
	}
	for i, t := range trials {
		later := slices.IndexFunc(trials[i:], func(o *ledger.Trial) bool { return in.struck(o) && in.counts(o) })
		metLater := t.Unfinished && later > 0
		// A total that is too high may be the late result of an earlier fault.
		inherited := t.FaultKind().Hazard != fault.Instances && slices.ContainsFunc(h.Trials[i].Totals, func(d history.Difference) bool { return d.Surplus })
		if excused := findings[i].Condition != "" && t.Stall == nil; !excused || !metLater && !inherited {
			continue
		}
		returns, err := x.failsAlone(ctx, t, findings[i].Outcome)
		switch {
		case err != nil:
			return err
		case returns:
		case inherited:
			in.books.acquit(t)
		default:
			x.ledger.With(func(*ledger.Records) { t.Unexcused = trials[i+later].Fault.Name })
			return nil
		}
	}
	return nil
}

// failsAlone repeats a trial's fault, and reports whether an outcome returns.
func (x *explorer) failsAlone(ctx context.Context, t *ledger.Trial, outcome evidence.Outcome) (bool, error) {
	in := x.injector
	in.stalled = nil
	for n := range aloneAttempts {
		f := plan.Fault{Injection: t.Fault}
		f.Name = fmt.Sprintf("%s, alone (no. %d)", f.Name, n+1)
		a, err := in.inject(ctx, f, Progress{Phase: Repeating})
		if err == nil { // the last look begins with a shutdown, which must not meet unfinished work either
			_, err = in.waiter.await(ctx, timing.Last(x.profile), a.trial)
		}
		if err == nil {
			_, err = in.lastLook(ctx, []*ledger.Trial{a.trial})
		}
		if err = cmp.Or(ctx.Err(), err); err != nil || in.recorder.judge(in.recorder.history())[a.trial.Index].Outcome == outcome {
			return true, err
		}
	}
	return false, nil
}
