package experiment

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// This part of the package decides which faults a test tries, in which order, and when it stops early. A Way carries
// them out. Package plan says which faults suit a program.

// Way carries out the faults of an agenda.
type Way interface {
	// Applies is false for a fault that cannot happen to the program, and so gets no trial.
	Applies(plan.Fault) bool
	// Impossible returns why a fault cannot be tried, or "".
	Impossible(plan.Fault) string
	// Expect takes the faults that are still to come, for the progress.
	Expect([]plan.Fault)
	// Begin begins a fault, and may return before its end. early is set if the fault comes before its turn.
	Begin(ctx context.Context, f plan.Fault, early bool) (Turn, error)
	// Omit records a fault that is not tried.
	Omit(f plan.Fault, why string)
	// Search is called before the search for a harmful crash, and result after it.
	Search(ctx context.Context) (result func() (run.Searched, error))
	// Sending and EventServer are those of run.Knowledge.
	Sending() time.Duration
	EventServer() string
}

// Turn is a fault that has begun.
type Turn interface {
	// Class waits for a crash of the search, and describes its result; see plan.Search.
	Class() string
}

// Agenda is the list of a test's faults. Only NoteFailure and HasFailedFast may be called outside the goroutine of Run.
type Agenda struct {
	Way      Way
	Scenario *scenario.Scenario
	Setup    *history.Setup
	Profile  *history.Profile
	Course   *history.Course // gets Skipped
	Failed   []string        // the names of the faults that have failed in the last test
	Seen     plan.Seen       // grows while the faults run

	basic, further []plan.Fault    // planned from the baseline run
	early          map[string]Turn // the faults that have begun before their turn, by name
	failedFast     atomic.Bool
}

// NoteFailure takes a failure that counts. With --fail-fast, no further fault begins.
func (a *Agenda) NoteFailure() { a.failedFast.Store(a.Setup.Choice.FailFast) }

// HasFailedFast reports whether such a failure has ended the test.
func (a *Agenda) HasFailedFast() bool { return a.failedFast.Load() }

// belongs reports whether a fault gets a trial, even if only to say why it was not tried.
func (a *Agenda) belongs(f plan.Fault) bool {
	return f.Wanted(a.Profile, a.Setup.Choice) && a.Way.Applies(f)
}

// whyNever returns why a fault is no part of the test, or "".
func (a *Agenda) whyNever(f plan.Fault) string {
	if !f.In(a.Setup.Choice.Part) {
		return history.LeftOutBySplit
	}
	if why := a.Way.Impossible(f); why != "" {
		return why
	}
	if supply := a.Scenario.Supply(); supply > 0 && neededMessages(f) > max(1, supply-1) { // one is the lead-in
		return history.NeedsMessages
	}
	return ""
}

// whyNot returns why a fault is not tried now, or "".
func (a *Agenda) whyNot(f plan.Fault) string {
	switch never := a.whyNever(f); {
	case never != "":
		return never
	case a.HasFailedFast():
		return history.LeftOutByFailFast
	}
	return ""
}

// neededMessages returns how many different messages a fault cannot do without.
func neededMessages(f plan.Fault) int {
	switch kind := f.Halt.Kind(); {
	case kind == fault.Scale, kind == fault.Twin, kind == fault.Backlog:
		return timing.TwinMessages
	case kind.WhenIdle, kind.Trouble == fault.Dismissal:
		return 2
	}
	return f.Messages
}

// isDue reports whether a fault is still to be tried, if time allows.
func (a *Agenda) isDue(f plan.Fault) bool {
	return a.early[f.Name] == nil && a.belongs(f) && a.whyNever(f) == ""
}

func (a *Agenda) due(faults []plan.Fault) []plan.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f plan.Fault) bool { return !a.isDue(f) })
}

// expect announces the faults that are still to come, and returns them.
func (a *Agenda) expect(faults []plan.Fault) []plan.Fault {
	a.Way.Expect(a.due(slices.Concat(faults, plan.Malformed(a.Profile))))
	return faults
}

// advance begins faults before their turn.
func (a *Agenda) advance(ctx context.Context, faults []plan.Fault) error {
	for _, f := range faults {
		if !a.isDue(f) || a.whyNot(f) != "" {
			continue
		}
		turn, err := a.Way.Begin(ctx, f, true)
		if err != nil {
			return err
		}
		a.early[f.Name] = turn
	}
	return nil
}

func (a *Agenda) takeAll(ctx context.Context, faults []plan.Fault) error {
	for _, f := range faults {
		if _, err := a.take(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// take gives a fault its turn. The result is nil if the fault is not tried.
func (a *Agenda) take(ctx context.Context, f plan.Fault) (Turn, error) {
	if turn := a.early[f.Name]; turn != nil {
		delete(a.early, f.Name)
		return turn, nil
	}
	if !a.belongs(f) {
		return nil, nil
	}
	if why := a.whyNot(f); why != "" {
		a.Way.Omit(f, why)
		return nil, nil
	}
	return a.Way.Begin(ctx, f, false)
}
