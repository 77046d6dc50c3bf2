package judge

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// faultless holds the references from which the judge learns. All have the messages of baseScript, or none.
type faultless struct {
	Reference
	watched, varied      run.Recording
	quick                run.Recording // has tried long skips; zero if the program allows none
	idle, idleVaried     run.Recording // without any message
	seeded, seededVaried run.Recording // with the seeds alone; zero without a seed
}

// Learn finds out what differs without any fault, and what a message changes. It then judges the run with several
// messages at once, which is the baseline run of the history. Faults can be judged only if its outcome is Once.
func (j *Judge) Learn(batch run.Recording, reference Reference) (evidence.Outcome, error) {
	runs, err := j.playFaultless(reference, batch.Script.Pace == wait.Long)
	if err != nil {
		return "", err
	}
	j.learnNoise(runs)
	work, end := j.usual.Work(j.usual.End, cmp.Or(j.usual.Seeded, runs.idle.Changes())), runs.watched.End()
	var undone []string
	if !slices.ContainsFunc(work, isStored) {
		undone = j.usual.UndoneByLastPart()
	}
	j.undone = undone != nil
	j.history = new(*batch.History)
	j.history.Course.Stage = history.Baseline
	j.history.State = history.State{
		Compared: union(work, undone), Undone: j.undone, Masks: j.usual.Masks(), Gaps: WithGaps(end.Gaps, j.usual.Gaps), Exempt: union(end.Queues, nil), Supply: j.Supply,
	}
	state := &j.history.State
	j.verdict = verdict.For(j.history)
	if err := j.requireNewSample(reference); err != nil {
		return "", err
	}
	j.baseline = j.neverCommitted(runs)
	if j.hasLostWithoutFault() {
		return evidence.Lost, nil
	}
	if race, lost := errors.AsType[RaceError](j.requireNoRace(runs.watched, runs.varied)); lost {
		j.Adopt(race)
		return evidence.Lost, nil
	}
	state.Gaps = WithGaps(state.Gaps, j.rolledBack(runs))
	if err := requireWork(j.history); err != nil { // no fault may run without work to compare
		return "", err
	}
	j.baseline = j.neverAcknowledged(runs)
	if j.baseline.Messages != nil {
		return j.outcomeOfBaseline(), nil
	}
	open := openTransactions(batch, runs.watched, runs.varied)
	state.Gaps = WithGaps(state.Gaps, slices.Concat(j.unfollowed(), j.failing(batch, runs), j.usual.RepeatedCalls(), open, j.returningJobs(runs)))
	p := &j.history.Profile
	state.Gaps = WithGaps(state.Gaps, slices.Concat(j.refusedSteps(p), j.uncommittedSteps(p), j.writtenLogs(p)))
	state.Gaps = withSteps(state.Gaps, j.usual.UnseenSteps(p.One))
	j.baseline, err = j.compare(batch, reference)
	if race, lost := errors.AsType[RaceError](err); lost {
		j.Adopt(race)
	} else if err != nil {
		return "", err
	}
	return j.outcomeOfBaseline(), nil
}

// Baseline returns the finding of the baseline run.
func (j *Judge) Baseline() Finding { return j.baseline }

func (j *Judge) outcomeOfBaseline() evidence.Outcome {
	return j.verdict.Baseline(&j.baseline.Experiment)
}

func (j *Judge) hasLostWithoutFault() bool {
	return j.baseline.Messages != nil && j.outcomeOfBaseline() == evidence.Lost
}

// State returns what Learn has found out about the stores, even if it has then met an obstacle.
func (j *Judge) State() (_ history.State, learned bool) {
	if j.history == nil {
		return history.State{}, false
	}
	return j.history.State, true
}

// HiddenSteps is that of compare.Usual.
func (j *Judge) HiddenSteps() []int { return j.usual.HiddenSteps() }

// Untouched returns those of some tables that no message changes.
func (j *Judge) Untouched(tables []string) []string { return j.usual.Untouched(tables) }

// NeedsTicks reports whether some of the program's work stays undone in a few long skips.
func (j *Judge) NeedsTicks() bool { return j.needsTicks }

// baseScript has three messages, which show what all messages share. On a topic, they leave different offsets.
func (r Rules) baseScript() run.Script {
	const count = 3
	var messages []run.Message
	for i := range min(count, cmp.Or(r.Supply, count)) {
		messages = append(messages, run.Message{Number: fmt.Sprint(r.First + int64(i)), Lane: i / 2})
	}
	return run.Sending(messages...)
}

// WatchedScript is the reference that looks at the stores before each change. It is the slowest that Learn needs.
func (r Rules) WatchedScript() run.Script {
	s := r.baseScript()
	s.Watched = true
	return s
}

func (j *Judge) varied(s run.Script) run.Script {
	s.Varied, s.Counters = true, j.counters
	return s
}

// seedsOf returns the script with the seeds of another, and without its messages.
func seedsOf(s run.Script) run.Script {
	var seeds []run.Message
	for _, m := range s.Messages() {
		seeds = append(seeds, run.Message{Number: m.Number, SeedOnly: true})
	}
	return run.Sending(seeds...)
}

func (j *Judge) playFaultless(reference Reference, longSkips bool) (*faultless, error) {
	runs, base := &faultless{Reference: reference}, j.baseScript()
	plays := []func() error{runs.playIdle, runs.into(&runs.watched, j.WatchedScript()), runs.into(&runs.varied, j.varied(base))}
	if longSkips {
		quick := base
		quick.Pace = wait.Long
		plays = append(plays, runs.into(&runs.quick, quick))
	}
	if j.Seeded {
		plays = append(plays, runs.into(&runs.seeded, seedsOf(base)), runs.into(&runs.seededVaried, j.varied(seedsOf(base))))
	}
	if err := together(plays...); err != nil {
		return nil, err
	}
	return runs, j.varyCounters(runs)
}

// into returns a function that plays a script.
func (runs *faultless) into(r *run.Recording, s run.Script) func() error {
	return func() (err error) {
		*r, err = runs.Reference(s)
		return err
	}
}

// playIdle needs a single run for a program that changes nothing without a message.
func (runs *faultless) playIdle() (err error) {
	varied := run.Sending()
	varied.Varied = true
	runs.idleVaried, err = runs.Reference(varied)
	runs.idle = runs.idleVaried
	if err == nil && len(runs.idle.Changes().Tables) > 0 {
		runs.idle, err = runs.Reference(run.Sending())
	}
	return err
}

// varyCounters moves the counters that may supply IDs, and keeps those for which that has turned out to be so.
func (j *Judge) varyCounters(runs *faultless) error {
	j.counters = compare.Counters(runs.watched.Changes())
	if j.counters == nil {
		return nil
	}
	moved, err := runs.Reference(j.varied(j.baseScript()))
	if err != nil {
		return err
	}
	j.counters = compare.Confirmed(j.counters, moved.Changes())
	return runs.into(&runs.varied, j.varied(j.baseScript()))()
}

func (j *Judge) learnNoise(runs *faultless) {
	test := j.test()
	exempt := func(p compare.TableID, column string) bool {
		return test.Exempts(strings.TrimPrefix(p.Name, history.EventsTo) + "." + column)
	}
	u := compare.Usual{Path: runs.watched.Path, Steps: runs.watched.Steps, End: runs.watched.Changes()}
	u.Noise = compare.Noise{Exempt: exempt, Hide: j.Hide.Value, Message: j.Templates}.
		LearnBackground(runs.idle.Changes(), runs.idleVaried.Changes()).
		LearnPath(u.Path, u.End).
		Learn(u.End, runs.varied.Changes(), runs.varied.Variation)
	if j.Seeded {
		u.Seeded = runs.seeded.Changes()
		u.Noise = u.LearnSeeds(u.Seeded, runs.seededVaried.Changes(), runs.seededVaried.Variation)
	}
	j.usual, j.overwritten = u, u.Overwritten()
	j.hasLateWork = len(u.Compare(u.End, u.Path[len(u.Path)-1], nil)) > 0
	j.needsTicks = runs.quick.End() != nil && len(u.Compare(u.End, runs.quick.Changes(), nil)) > 0
}

// ErasedByRestart names the places that lose the work of earlier messages when the program is merely restarted.
func (j *Judge) ErasedByRestart(reference Reference) (places []string) {
	restarted, err := reference(j.baseScript().Edit(func(e *run.Episode) { e.Restart = true }))
	if err != nil { // the finding stands without this hint
		return nil
	}
	for _, d := range j.usual.Compare(j.usual.End, restarted.Changes(), nil) {
		if d.Weight == compare.Harmful && !d.Surplus {
			places = append(places, d.Place)
		}
	}
	return union(places, nil)
}
