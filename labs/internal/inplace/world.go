package inplace

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// The methods of this file keep the faults apart in the world that they share; see run.Way.

// Admit refuses a fault that could move the group past a foreign message or back before one.
func (x *test) Admit(ctx context.Context, f plan.Fault) (notTried string, _ error) {
	if moves := f.NewGroup || f.Halt.Kind() == fault.Rewind; moves && x.backlog.Shared() {
		if err := x.Waiter.Retire(ctx); err != nil {
			return "", err
		}
		switch busy, err := x.backlog.Busy(ctx); {
		case busy:
			return history.SharedTopic, err
		case err != nil:
			return "", err
		}
	}
	x.before = x.footprint.Latest()
	return "", nil
}

// Leave takes the state after a fault. It first waits for a slow timer, whose change to a total would otherwise count for
// the next fault. The rows of the fault's messages are compared again at each later look.
func (x *test) Leave(ctx context.Context, t *ledger.Trial) error {
	if lateTotals := x.Clock.Facts().SlowTimer && x.totals.Any(); lateTotals && t.Stall == nil {
		if _, err := x.Feeder.Await(ctx, timing.Recovery(x.Profile), t); err != nil {
			return err
		}
	}
	err := x.EndPeriod(ctx, t, false)
	x.footprint.FindBlank(t, x.before)
	return err
}

// EndPeriod reads the totals and the invariants.
func (x *test) EndPeriod(ctx context.Context, t *ledger.Trial, last bool) error {
	return x.totals.EndPeriod(ctx, t, last)
}

// BeforeStop lets a job worker acknowledge the jobs that it has just got without a fault. If a stop brought them
// back, their duplicates would seem to need no fault.
func (x *test) BeforeStop(ctx context.Context) error {
	t := read.Current(x.Ledger)
	holdsJobs := ledger.Read(x.Ledger, func(r *ledger.Records) bool { return r.Latest().Used && r.Latest().Serves() })
	if x.Course.Stuck || t.Index > 0 || !holdsJobs {
		return nil
	}
	return x.Waiter.AwaitTimedAcks(ctx, t)
}

// WhileSettling looks at the probes, because only the age at which rows vanish tells a loss from a clean-up.
func (x *test) WhileSettling(ctx context.Context) { x.Prober.LookAfterSkips(ctx) }

// Inspect does nothing, because the footprint sees each change.
func (*test) Inspect(context.Context, moment.Moment) {}

// Decided reports whether no further wait can change the verdict.
func (x *test) Decided(trials []*ledger.Trial) bool {
	findings := x.findings()
	return slices.ContainsFunc(trials, func(t *ledger.Trial) bool {
		f := findings[t.Index]
		if !f.Fails() || f.Outcome != evidence.Duplicated {
			return false
		}
		return slices.ContainsFunc(f.Messages, func(m evidence.Handled) bool { return m.Times > 1 })
	})
}

// BeforeFollowUp implements inject.World.
func (*test) BeforeFollowUp(context.Context, *ledger.Trial) (bool, error) { return true, nil }
