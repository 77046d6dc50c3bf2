package inject

import (
	"cmp"
	"context"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// attempt is a fault in progress. With the steps in the other files of this package, it is a fault.Platform.
type attempt struct {
	*Injector
	trial      *ledger.Trial
	left       []int // see Result
	followedUp bool
}

func (a *attempt) run(ctx context.Context, f plan.Fault) error {
	if f.NewGroup {
		if joined, err := a.joinAsNew(ctx); !joined {
			return err
		}
	}
	if err := a.strike(ctx, f); err != nil {
		return err
	}
	if err := a.takeSteps(ctx); err != nil {
		return err
	}
	a.End(a.trial)
	a.review()
	if err := a.revive(ctx); err != nil {
		return err
	}
	return a.Invariants.EndPeriod(ctx, a.trial, false)
}

// joinAsNew starts an instance whose group seems never to have committed. If the program cannot
// start that way, the trial ends as not tried.
func (a *attempt) joinAsNew(ctx context.Context) (joined bool, _ error) {
	cursor, err := able[sources.Cursor](a.Source, "make a group look new")
	if err != nil {
		return false, err
	}
	cursor.LookNew(true)
	stall, err := a.Feeder.Await(ctx, timing.Window{Hasty: true})
	if stall == nil {
		return err == nil, err
	}
	cursor.LookNew(false)
	a.trial.NotTried = history.NeedsOffsets
	return false, a.Supervisor.Stop(ctx)
}

// strike sends messages until the fault or one of its fallbacks strikes.
func (a *attempt) strike(ctx context.Context, f plan.Fault) error {
	t, w := a.trial, timing.Armed(a.Profile)
	w.Hasty = f.Halt.Acked && f.Halt.Slow // the timer fires while a write is held
	for _, halt := range append([]scenario.Strike{f.Halt}, f.Fallbacks...) {
		a.Ledger.With(func(*ledger.Records) { t.Fault.Halt = halt })
		if err := a.Feeder.Feed(ctx, t, max(1, f.Messages), w); err != nil {
			return err
		}
		reached := a.holds(func() bool { return t.Struck() || t.Missed != "" })
		if reached || t.Stall != nil || a.Feeder.Exhausted() {
			break
		}
	}
	return nil
}

// takeSteps takes the steps of the fault's kind, and then shows that the program still takes new work.
func (a *attempt) takeSteps(ctx context.Context) error {
	defer a.Ledger.With((*ledger.Records).DisarmSecondKill)
	defer a.endRace()
	if a.struck() {
		for _, step := range a.trial.FaultKind().Recovery {
			if err := step(a.platform(), ctx); err != nil {
				return err
			}
		}
	}
	return cmp.Or(a.prove(ctx), ctx.Err())
}

// platform returns the steps that suit the fault's kind.
func (a *attempt) platform() fault.Platform {
	switch kind := a.trial.FaultKind(); {
	case kind.Lingers():
		return lasting{a}
	case kind.Hazard == fault.Order:
		return reordering{a}
	}
	return a
}

// revive restarts a program that is stuck under a condition or after a lasting trouble, so that the other hazards can be tried.
func (a *attempt) revive(ctx context.Context) error {
	switch kind := a.trial.FaultKind(); {
	case a.trial.Stall == nil, !a.struck(), kind.Truncates:
		return nil
	case a.Counts(a.trial) && !kind.Lingers():
		return nil
	}
	return a.Restart(ctx, a.trial)
}

// holds checks a condition on the ledger's records.
func (a *attempt) holds(condition func() bool) bool { return ledger.Locked(a.Ledger, condition) }

func (a *attempt) struck() bool { return ledger.Struck(a.Ledger, a.trial) }

func (a *attempt) miss(why string) { a.Ledger.With(func(*ledger.Records) { a.trial.Missed = why }) }

// await waits for rest without holding a stall against the program.
func (a *attempt) await(ctx context.Context, w timing.Window) error {
	_, err := a.Feeder.Await(ctx, w, a.trial)
	return err
}

// finish waits for rest, and gives the trial a stall or clears an earlier one.
func (a *attempt) finish(ctx context.Context, w timing.Window) (err error) {
	a.trial.Stall, err = a.Feeder.Await(ctx, w, a.trial)
	return err
}

// latestOnly returns a stand-in for the trial that has only its latest message.
func (a *attempt) latestOnly() *ledger.Trial {
	return &ledger.Trial{Messages: []*ledger.Message{ledger.Last(a.trial)}}
}
