// Package judge compares the recording of an experiment with those of its references. It starts no program and reads no
// store: whatever it needs to know, it asks for as the recording of a script. Saved recordings can therefore be judged
// again, and give the same findings.
//
// # Blind spots
//
//   - A later message can hide damage if it belongs to the fault, or if a Kafka consumer needs it to commit.
//   - A step that the client library keeps back, that the program rolls back to a savepoint, or that SQLite never commits to
//     an exclusive write-ahead log, shows only as a table that was never changed.
//   - A job whose ack has no effect goes unnoticed if it never comes back, unless it waits in a stream or a list of Redis.
//   - An exception that the program prints for each message rules out SAFE, as does a statement that is always refused. A
//     plain error text does not, nor does one that stays in a buffer or that a timer prints too.
//   - Work that follows the ack of a sample is compared, but may get no faults of its own.
package judge

import (
	"cmp"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// Reference returns the recording of a script without a fault. It may be called from several goroutines, and often with
// the same script. A script at the pace Long may be played at a slower one.
type Reference func(run.Script) (run.Recording, error)

// Rules is the part of a test that decides a comparison.
type Rules struct {
	First     int64    // the number of the first message
	Supply    int      // see scenario.Scenario.Supply
	Templates string   // of the messages
	Ignore    []string // see scenario.Test
	Seeded    bool
	Sampled   bool
	Ordered   bool
}

// RulesOf returns the rules of a scenario.
func RulesOf(sc *scenario.Scenario, first int64) Rules {
	return Rules{
		First: first, Supply: sc.Supply(), Templates: sc.Templates(), Ignore: sc.Test.Ignore,
		Seeded: sc.Seed != "", Sampled: sc.Sampled(), Ordered: sc.Test.Ordered,
	}
}

func (r Rules) test() *scenario.Test { return &scenario.Test{Ignore: r.Ignore} }

// Filter hides secrets and copied texts; see output.Filter.
type Filter interface {
	Text(string) string
	Value(column, value string) string
}

// Judge judges the experiments of one test. Call Learn first. Nothing changes a judge after that.
type Judge struct {
	Rules
	Hide Filter

	usual       compare.Usual
	counters    []compare.Counter // that supply IDs
	overwritten compare.Overwritten
	needsTicks  bool
	undone      bool             // see history.State
	hasLateWork bool             // some work of a message comes only after the program has rested
	history     *history.History // has all that the trials share
	baseline    Finding
	verdict     verdict.Test // names the outcome and the cause
}

// Finding is a judged experiment.
type Finding struct {
	history.Experiment
	Result evidence.Finding
	Output map[string]*launch.Tail // of the trial, by step
	Gaps   []history.Gap           // the places that could not be compared
	Random []compare.RandomValue
}

// isHarmless reports whether the fault has been judged, and has shown at most a warning.
func (f Finding) isHarmless() bool {
	return f.Trial.NotTried == "" && f.Result.Outcome != evidence.Inconclusive && !f.Result.Defective()
}

// NotTried returns the finding of a fault without a recording.
func NotTried(f plan.Fault, why string) Finding {
	return untried(history.Trial{Fault: f.Injection, Kind: f.Halt.Kind().ID, Point: f.Point, NotTried: why})
}

func untried(t history.Trial) Finding {
	return Finding{Experiment: history.Experiment{Trial: t}}
}

// Judge compares an experiment with its references.
func (j *Judge) Judge(got run.Recording, reference Reference) (Finding, error) {
	f, err := j.compare(got, reference)
	if err != nil {
		return f, err
	}
	return j.named(f), nil
}

// Differs reports whether the cheapest reference differs from an experiment. Judge then needs further ones.
func (j *Judge) Differs(got run.Recording, reference Reference) (bool, error) {
	if got.End() == nil {
		return false, nil
	}
	e, err := j.examine(got, reference)
	if err != nil {
		return false, err
	}
	c, err := e.closestOfAll(wait.Long, false)
	return len(c.differences) > 0, err
}

// Sporadic returns a failure that has not come again when its fault was repeated.
func (j *Judge) Sporadic(f Finding) Finding {
	f.Trial.Comparison = new(*f.Trial.Comparison)
	f.Trial.Comparison.Sporadic = true
	return j.named(f)
}

// Unconfirmed returns a failure whose fault there was no time to repeat.
func (j *Judge) Unconfirmed(f Finding) Finding {
	f.Trial.Comparison = new(f.Trial.Compared())
	f.Trial.Comparison.Unconfirmed = true
	return j.named(f)
}

func (j *Judge) compare(got run.Recording, reference Reference) (Finding, error) {
	e, err := j.examine(got, reference)
	var c comparison
	if err == nil && got.End() != nil {
		c, err = e.compare()
	}
	if err == nil {
		c, err = e.doubtReference(c)
	}
	if err != nil {
		return Finding{}, err
	}
	return e.finding(c), nil
}

// named fills in the result of a fault.
func (j *Judge) named(f Finding) Finding {
	f.Result = j.verdict.Finding(&f.Experiment)
	return f
}

// History returns the history of the baseline run and some faults.
func (j *Judge) History(faults ...Finding) *history.History {
	h := *j.history
	h.Trials, h.Messages = nil, nil
	for i, f := range append([]Finding{j.baseline}, faults...) {
		h.Trials = append(h.Trials, f.Trial)
		for _, m := range f.Messages {
			m.Trial = i
			h.Messages = append(h.Messages, m)
		}
		if h.Setup.Choice.CountsHarm(f.Trial.FaultKind(), &h.Profile) {
			h.State.Gaps = WithGaps(h.State.Gaps, f.Gaps)
		}
	}
	h.State.Gaps = WithGaps(h.State.Gaps, placeholders(faults))
	return &h
}

// together calls some functions at once, and returns the first error.
func together(calls ...func() error) error {
	var running sync.WaitGroup
	errs := make([]error, len(calls))
	for i, call := range calls {
		running.Go(func() { errs[i] = call() })
	}
	running.Wait()
	return cmp.Or(errs...)
}

func union[T cmp.Ordered](a, b []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// WithGaps adds the gaps in further places to a list.
func WithGaps(gaps, more []history.Gap) []history.Gap {
	for _, gap := range more {
		if !slices.ContainsFunc(gaps, func(known history.Gap) bool { return known.Place == gap.Place }) {
			gaps = append(slices.Clip(gaps), gap)
		}
	}
	return gaps
}

// withSteps is WithGaps for unseen steps. A place that has a gap already keeps its reason, and gets the step.
func withSteps(gaps, steps []history.Gap) []history.Gap {
	gaps = slices.Clone(gaps)
	for _, step := range steps {
		if i := slices.IndexFunc(gaps, func(known history.Gap) bool { return known.Place == step.Place }); i >= 0 && gaps[i].Step == "" {
			gaps[i].Step, gaps[i].Position = step.Step, step.Position
		}
	}
	return WithGaps(gaps, steps)
}
