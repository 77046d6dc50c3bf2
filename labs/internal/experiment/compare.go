package experiment

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/compare"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
)

// expectation says which messages a run may rightly have left undone.
type expectation struct {
	void       []string // have failed for their senders, and must have left nothing
	unfinished []string // have been set aside, and may have left any of their steps
}

// comparison is the result of holding a run against its references.
type comparison struct {
	expectation
	differences []compare.Difference
	noSteps     bool // the unfinished messages have left no work at all
	gaps        []history.Gap
	script      run.Script
}

func (c comparison) harm() int { return compare.Count(c.differences, compare.Harmful) }

// expectations lists what a run may have left, the most likely first. A failed request may have taken effect or not.
func expectations(got *run.Result) (all []expectation) {
	var failed, void, unfinished []string
	for i, m := range got.History.Messages {
		switch setAside := m.Place.Name != ""; {
		case m.Malformed, m.Halfway, setAside:
			unfinished = append(unfinished, m.Number)
		case !m.Optional:
		case got.Sent[i].Void:
			failed, void = append(failed, m.Number), append(void, m.Number)
		default:
			failed = append(failed, m.Number)
		}
	}
	all = []expectation{{void, unfinished}}
	for done := range min(len(failed), timing.Several) + 1 {
		if !slices.Equal(failed[done:], void) {
			all = append(all, expectation{failed[done:], unfinished})
		}
	}
	return all
}

// compare tries the cheap references first, which other experiments have mostly needed too. It accepts a difference
// only after a reference with the run's own order and timing, and after a repetition of the best reference. Mostly a
// single reference serves as both. suspect is called before these further references.
func (r *references) compare(ctx context.Context, got *run.Result, suspect func()) (comparison, error) {
	for i := range got.History.Messages {
		place := &got.History.Messages[i].Place
		place.Name = cmp.Or(place.Name, r.noise.Keeps(got.Outcome, got.Sent[i].Body))
	}
	best, err := r.closestOfAll(ctx, got, r.paces.quickest(r.known, ""), false)
	if err != nil || len(best.differences) == 0 {
		return best, err
	}
	suspect()
	if best.harm() > 0 && r.hasOneReference(got) {
		if steady, err := r.isSteady(ctx, got, best.script); err != nil || steady {
			return best, err
		}
	}
	for _, exact := range []bool{false, true} {
		if best, err = r.closestOfAll(ctx, got, got.Pace, exact); err != nil || best.harm() == 0 {
			return best, err
		}
	}
	if c, recorded, err := r.asRecords(ctx, got, best.unfinished); err != nil || recorded {
		return c, err
	}
	return r.repeat(ctx, got, best)
}

// prepare plays the first reference of a run, which needs no knowledge of the noise. compare gets any error.
func (r *references) prepare(ctx context.Context, got *run.Result) {
	if got.Outcome != nil && r.hasOneReference(got) {
		_, _ = r.play(ctx, asSent(got, r.paces.quickest(r.known, "")))
	}
}

// closestOfAll returns the comparison for the first expectation that a run meets, or else for the most likely one.
func (r *references) closestOfAll(ctx context.Context, got *run.Result, pace wait.Pace, exact bool) (best comparison, _ error) {
	for i, e := range expectations(got) {
		c, err := r.closest(ctx, got, e, pace, exact)
		if err != nil || c.harm() == 0 {
			return c, err
		}
		if i == 0 {
			best = c
		}
	}
	return best, nil
}

// hasOneReference is false if a request may have failed, or if the time of a seed may matter.
func (r *references) hasOneReference(got *run.Result) bool {
	mayHaveFailed := slices.ContainsFunc(got.History.Messages, func(m history.Message) bool { return m.Optional })
	return !mayHaveFailed && r.known.Engine.Scenario.Seed == ""
}

// isSteady reports whether a reference leaves the same when it is varied and has the order and the pauses of a run,
// and the pace of that run's repetition. None of those can then explain a difference.
func (r *references) isSteady(ctx context.Context, got *run.Result, plain run.Script) (bool, error) {
	reference, err := r.play(ctx, plain)
	if err != nil {
		return false, err
	}
	orders := r.orders(got, reference)
	same, checks := make([]bool, len(orders)), make([]func() error, len(orders))
	for i, order := range orders {
		script := inOrder(got, order, reference.Skipped)
		script.Batched, script.Pace = plain.Batched, careful(got.Pace)
		checks[i] = func() error {
			varied, err := r.vary(ctx, script)
			same[i] = err == nil && len(r.noise.Compare(reference.Outcome, varied.Outcome, nil)) == 0
			return err
		}
	}
	err = together(checks...)
	return !slices.Contains(same, false), err
}

// orders returns the orders in which a run may have handled its messages.
func (r *references) orders(got, reference *run.Result) [][]string {
	if r.known.Engine.Scenario.Test.Ordered {
		return [][]string{got.Outcome.Numbers}
	}
	shown, observed := r.noise.Order(reference.Outcome, got.Outcome), observedOrder(got)
	if shown == nil || slices.Equal(shown, observed) {
		return [][]string{observed}
	}
	return [][]string{shown, observed}
}

// asRecords reports whether the failed requests of a run have only left records of their failure.
func (r *references) asRecords(ctx context.Context, got *run.Result, unfinished []string) (c comparison, recorded bool, _ error) {
	var failed []string
	for _, m := range got.History.Messages {
		if m.Optional && m.Call.Attempts > 0 && !slices.Contains(unfinished, m.Number) {
			failed = append(failed, m.Number)
		}
	}
	if failed == nil {
		return c, false, nil
	}
	finished, err := r.closest(ctx, got, expectation{nil, unfinished}, got.Pace, false)
	if err != nil {
		return c, false, err
	}
	if c, err = r.closest(ctx, got, expectation{failed, unfinished}, got.Pace, false); err == nil {
		c.differences, recorded = compare.OnlyRecords(finished.differences, c.differences, failed)
	}
	return c, recorded, err
}

func (r *references) closest(ctx context.Context, got *run.Result, e expectation, pace wait.Pace, exact bool) (comparison, error) {
	plain := without(asSent(got, pace), e.void)
	best, err := r.against(ctx, got, comparison{expectation: e, script: plain}, r.noise, nil)
	if err != nil || !exact {
		return best, err
	}
	reference, err := r.play(ctx, plain)
	if err != nil {
		return best, err
	}
	for _, order := range r.orders(got, reference) {
		script := without(inOrder(got, order, reference.Skipped), e.void)
		if hadBacklog(got) && r.sameInBatches(ctx, script, reference) {
			continue
		}
		c, err := r.against(ctx, got, comparison{expectation: e, script: script}, r.noise, nil)
		if err != nil || c.harm() == 0 {
			return c, err
		}
		if c.harm() < best.harm() || best.script.Batched {
			best = c
		}
	}
	return best, nil
}

func hadBacklog(got *run.Result) bool {
	return slices.ContainsFunc(got.History.Trials, func(t history.Trial) bool { return t.FaultKind() == fault.Backlog })
}

// sameInBatches reports whether a script leaves the same as a reference in another order, so that the order cannot
// explain a difference. One at a time, the thousands of messages of a backlog would take many minutes.
func (r *references) sameInBatches(ctx context.Context, s run.Script, reference *run.Result) bool {
	s.Batched = true
	reordered, err := r.play(ctx, s)
	return err == nil && compare.Count(r.noise.Compare(reference.Outcome, reordered.Outcome, nil), compare.Harmful) == 0
}

// against fills in the differences from the reference of a comparison.
func (r *references) against(ctx context.Context, got *run.Result, c comparison, n compare.Noise, seeded *compare.Outcome) (comparison, error) {
	whole, err := r.play(ctx, c.script)
	if err != nil {
		return c, err
	}
	c.differences = n.Compare(whole.Outcome, got.Outcome, seeded)
	if c.harm() == 0 || c.unfinished == nil {
		c.unfinished = nil
		return c, nil
	}
	rest, err := r.play(ctx, without(c.script, c.unfinished))
	if err == nil {
		steps := n.Compare(rest.Outcome, got.Outcome, seeded)
		c.differences, c.noSteps = compare.Beyond(c.differences, steps, c.unfinished), !compare.InUsualPlaces(steps)
	}
	return c, err
}

// repeat runs the reference of a comparison again, in case the difference is noise that few messages do not show.
func (r *references) repeat(ctx context.Context, got *run.Result, c comparison) (comparison, error) {
	first, err := r.play(ctx, c.script)
	if err != nil {
		return c, err
	}
	second, err := r.vary(ctx, c.script)
	if err != nil {
		return c, err
	}
	seeded, err := r.seeds(ctx, c.script)
	if err != nil {
		return c, err
	}
	n, err := r.learnSeeds(ctx, r.noise.Learn(first.Outcome, second.Outcome, second.Variation), c.script)
	if err != nil {
		return c, err
	}
	c.gaps = n.Gaps
	return r.against(ctx, got, c, n, cmp.Or(seeded, new(run.Result)).Outcome)
}

// learnSeeds adds what depends on the time of the seeds, such as a stock that each seed sets anew. A batch or a
// redelivery lets a later seed overtake a message.
func (r *references) learnSeeds(ctx context.Context, n compare.Noise, s run.Script) (compare.Noise, error) {
	if r.known.Engine.Scenario.Seed == "" || len(s.Steps) < 2 {
		return n, nil
	}
	inTurn, err := r.play(ctx, s)
	if err != nil {
		return n, err
	}
	s.SeedsFirst = true
	early, err := r.play(ctx, s)
	if err != nil {
		return n, err
	}
	return n.Learn(inTurn.Outcome, early.Outcome, compare.Variation{}), nil
}

// asSent returns the simplest script with the messages of a run.
func asSent(got *run.Result, pace wait.Pace) run.Script {
	s := run.Script{Pace: pace}
	for _, m := range got.Sent {
		s.Steps = append(s.Steps, run.Step{Number: m.Number})
	}
	s.Batched = len(s.Steps) > timing.TwinMessages+timing.Several
	return s
}

func observedOrder(got *run.Result) (numbers []string) {
	for _, m := range slices.SortedStableFunc(slices.Values(got.Sent), func(a, b run.Sent) int { return a.Worked.Compare(b.Worked) }) {
		numbers = append(numbers, m.Number)
	}
	return numbers
}

// inOrder returns a script with the partitions, the long pauses and the pace of a run, so that a clean-up or the end of
// a day meets the same rows. usual is the time that skips without a fault.
func inOrder(got *run.Result, order []string, usual time.Duration) (s run.Script) {
	const precision = 30 * time.Second // lets experiments share a script
	s.Pace = got.Pace
	for _, m := range got.Sent {
		m.At = m.At.Truncate(precision)
		s.Steps = append(s.Steps, m.Step)
	}
	slices.SortStableFunc(s.Steps, func(a, b run.Step) int { return slices.Index(order, a.Number) - slices.Index(order, b.Number) })
	if got.Skipped > usual+precision {
		s.Length = got.Skipped.Round(precision)
	}
	return s
}

func without(s run.Script, numbers []string) run.Script {
	s.Steps = slices.Clone(s.Steps)
	for i, step := range s.Steps {
		s.Steps[i].SeedOnly = step.SeedOnly || slices.Contains(numbers, step.Number)
	}
	return s
}
