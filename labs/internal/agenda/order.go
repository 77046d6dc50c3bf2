package agenda

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/internal/run"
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
	open := a.openSeparateWorlds
	if shared, ok := a.Way.(SharedWay); ok {
		open = func(ctx context.Context) error { return a.openSharedWorld(ctx, shared) }
	}
	if err := open(ctx); err != nil {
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

// openSeparateWorlds begins with the last test's failures, and with the simplest experiments: a crash in each gap of a
// single message's path. An error and a race follow, because a real service usually has those too.
func (a *Agenda) openSeparateWorlds(ctx context.Context) error {
	foreseen := a.expect(a.foresee())
	needsCrashes := func(f plan.Fault) bool { return f.NewGroup || f.Halt.Kind().Lingers() } // for the offsets and the lease
	failed := slices.DeleteFunc(plan.Named(a.movable(foreseen), a.Failed), needsCrashes)
	crashes, _ := plan.Crashes(a.Profile, a.Setup.Choice)
	return a.advance(ctx, slices.Concat(failed, crashes, plan.ErrorAndRace(a.movable(foreseen)), a.basic))
}

// openSharedWorld begins with the last test's failures, and with the most telling faults. Their order saves starts,
// because the instance that recovers from one fault meets the next.
func (a *Agenda) openSharedWorld(ctx context.Context, w SharedWay) error {
	if err := a.retry(ctx, w); err != nil {
		return err
	}
	if err := a.advance(ctx, plan.Opening(a.expect(a.foresee()))); err != nil {
		return err
	}
	if err := w.Observe(ctx); err != nil {
		return err
	}
	return a.advance(ctx, plan.Early(a.Profile, a.movable(a.expect(a.foresee()))))
}

// retry begins the faults that have failed in the last test. They are planned anew and found by their names, so
// a fault that no longer fits the program leaves no trace.
func (a *Agenda) retry(ctx context.Context, w SharedWay) error {
	if len(a.Failed) == 0 {
		return nil
	}
	if err := w.Observe(ctx); err != nil {
		return err
	}
	_, halvings := plan.Crashes(a.Profile, a.Setup.Choice)
	known := append(a.expect(a.foresee()), halvings...)
	if err := a.advance(ctx, plan.Named(a.movable(known), a.Failed)); err != nil {
		return err
	}
	unknown := func(name string) bool {
		return !slices.ContainsFunc(known, func(f plan.Fault) bool { return f.Name == name })
	}
	if !slices.ContainsFunc(a.Failed, unknown) {
		return nil
	}
	searched, err := w.Search(ctx)()
	if err != nil {
		return err
	}
	return a.advance(ctx, plan.Named(a.movable(a.after(searched).faults), a.Failed))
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
