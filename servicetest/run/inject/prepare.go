package inject

import (
	"cmp"
	"context"
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// enter gets an instance ready for a fault.
func (in *Injector) enter(ctx context.Context, f plan.Fault) error {
	if f.Halt.Kind() == fault.KillTwin {
		if err := in.sweepEarlier(ctx); err != nil {
			return err
		}
	}
	return in.Prepare(ctx, f)
}

// sweepEarlier lets a single instance finish what earlier faults have left to a sweeper. If two instances raced for
// that work, those faults would get the blame.
func (in *Injector) sweepEarlier(ctx context.Context) error {
	trials := ledger.Trials(in.Ledger)
	if in.Profile.Source.Jobs || in.Prober.Done(trials...) {
		return nil
	}
	defer in.Clock.ShortenPolls()()
	_, err := in.Waiter.Settle(ctx, wait.Settling{Trials: trials, Look: in.Prober.LookAfterSkips})
	return cmp.Or(err, in.Invariants.EndPeriod(ctx, ledger.Current(in.Ledger), false))
}

// Prepare stops the running instance if it does not suit a fault.
func (in *Injector) Prepare(ctx context.Context, f plan.Fault) error {
	relays := in.Relay(f)
	if ledger.Read(in.Ledger, func(r *ledger.Records) bool { return in.suits(r.Latest(), f, relays) }) {
		return nil
	}
	return in.retire(ctx)
}

// Relay sets the way of the next instances to their servers, and reports whether it leads through mqlab.
func (in *Injector) Relay(f plan.Fault) bool {
	relayed := in.relayedFor(f.Halt.Kind())
	in.Supervisor.Relay(relayed)
	return relayed != nil
}

// relayedFor puts the relay in the program's way only for the hazard that needs it. The instance after an outage
// meets that hazard next.
func (in *Injector) relayedFor(kind *fault.Kind) []string {
	switch {
	case kind.Relays, kind.Hazard == fault.Errors, kind == fault.OutageKill:
		return plan.Servers(in.Profile)
	}
	return nil
}

func (in *Injector) suits(i *ledger.Instance, f plan.Fault, relays bool) bool {
	kind := f.Halt.Kind()
	needsRelay := kind.Relays && relays
	switch {
	case f.NewGroup, i.Ahead, worn(i, kind), needsRelay && !i.Relayed:
		return false
	case !f.Fresh:
		return true
	case in.Profile.Source.Declared, f.Halt.Starting:
		return false
	}
	return !i.Used // it is as good as new
}

// worn reports whether a fault could get the blame for an instance's broken connections or stale memory.
func worn(i *ledger.Instance, next *fault.Kind) bool {
	switch i.Worn {
	case "":
		return false
	case fault.Workers:
		return true
	}
	return i.Worn != next.Hazard || i.Stale
}

// retire replaces the running instance. If it has survived errors, it first gets the time of day that its timers have
// skipped, because a retry may be waiting in its memory.
func (in *Injector) retire(ctx context.Context) error {
	owed := ledger.Read(in.Ledger, func(r *ledger.Records) time.Duration { return owedTime(r.Latest()) })
	if owed > 0 && !in.Course.Stuck {
		t := ledger.Current(in.Ledger)
		_, err := in.Waiter.Settle(ctx, wait.Settling{Trials: []*ledger.Trial{t}, Length: owed, Look: in.Prober.LookAfterSkips})
		if err = cmp.Or(err, in.Invariants.EndPeriod(ctx, t, false)); err != nil {
			return err
		}
	}
	return in.Waiter.Retire(ctx)
}

func owedTime(i *ledger.Instance) time.Duration {
	switch i.Worn {
	case "", fault.Instances:
		return 0
	}
	if !i.Serves() || i.Ahead {
		return 0
	}
	return timing.CatchUp(i.Nudged)
}
