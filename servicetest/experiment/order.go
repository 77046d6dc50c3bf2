package experiment

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run"
)

// Run goes through the faults of a lab, or else through those that suit the program. Some of the latter begin before
// their turn, which changes only the order: the whole plan is gone through afterwards. Call Malformed next.
func (a *Agenda) Run(ctx context.Context) error {
	a.early = map[string]Turn{}
	if a.Setup.Replay {
		faults := plan.Of(a.Scenario.Test.Faults)
		a.Way.Expect(faults)
		return a.takeAll(ctx, faults)
	}
	a.planBasics()
	if err := a.open(ctx); err != nil {
		return err
	}
	searched := a.Way.Search(ctx)
	if err := a.search(ctx); err != nil {
		return err
	}
	return a.finish(ctx, searched)
}

// Malformed gives a turn to the faults that may leave the program stuck for good.
func (a *Agenda) Malformed(ctx context.Context) error {
	if a.Setup.Replay {
		return nil
	}
	return a.takeAll(ctx, plan.Malformed(a.Profile))
}

// open begins with the last test's failures, and with the simplest experiments: a crash in each gap of a
// single message's path. The same failures at other steps follow, and then an error and a race, because a real service
// usually has those too.
func (a *Agenda) open(ctx context.Context) error {
	foreseen := a.expect(a.foresee())
	needsCrashes := func(f plan.Fault) bool { return f.NewGroup || f.Halt.Kind().Lingers() } // for the offsets and the lease
	failed := slices.DeleteFunc(plan.Named(a.movable(foreseen), a.Failed), needsCrashes)
	crashes, _ := plan.Crashes(a.Profile, a.Setup.Choice)
	alike := slices.DeleteFunc(plan.AtOtherSteps(a.movable(foreseen), failed), needsCrashes)
	return a.advance(ctx, slices.Concat(failed, crashes, alike, plan.ErrorAndRace(a.movable(foreseen)), a.basic))
}

// movable returns the due faults that may begin before their turn.
func (a *Agenda) movable(faults []plan.Fault) []plan.Fault {
	return a.due(plan.Movable(a.Profile, a.Setup.Choice, faults))
}

// search crashes the program along a message's path, and then in the work that only some messages have.
func (a *Agenda) search(ctx context.Context) error {
	skipped, err := plan.Search(a.Profile, a.Setup.Choice, func(f plan.Fault) (string, error) {
		turn, err := a.take(ctx, f)
		if turn == nil || err != nil {
			return "", err
		}
		return turn.Class(), nil
	})
	occasional, more := plan.Occasional(a.Profile, a.Setup.Choice)
	a.Course.Skipped += skipped + more
	if err != nil {
		return err
	}
	return a.takeAll(ctx, occasional)
}

// finish goes through the remaining faults. Conditions come late, because a stuck program gets no further fault.
func (a *Agenda) finish(ctx context.Context, result func() (run.Searched, error)) error {
	searched, err := result()
	if err != nil {
		return err
	}
	rest := a.after(searched)
	a.Course.Skipped += rest.skipped
	return a.takeAll(ctx, plan.ConditionsLast(a.Profile, a.Setup.Choice, a.expect(rest.faults)))
}
