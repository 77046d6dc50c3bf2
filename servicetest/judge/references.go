package judge

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// comparison is the result of holding a run against its references.
type comparison struct {
	expectation
	differences []compare.Difference
	noSteps     bool // the unfinished messages have left no work at all
	gaps        []history.Gap
	script      run.Script
}

func (c comparison) harm() int { return compare.Count(c.differences, compare.Harmful) }

// compare tries the cheap references first, which other experiments have mostly needed too. It accepts a difference
// only after a reference with the run's own order and timing, and after a repetition of the best reference. Mostly a
// single reference serves as both.
func (e *experiment) compare() (comparison, error) {
	best, err := e.closestOfAll(wait.Long, false)
	if err != nil || len(best.differences) == 0 {
		return best, err
	}
	if best.harm() > 0 && e.hasOneReference(e.got) {
		if steady, err := e.isSteady(best.script); err != nil || steady {
			return best, err
		}
	}
	for _, exact := range []bool{false, true} {
		if best, err = e.closestOfAll(e.got.Script.Pace, exact); err != nil || best.harm() == 0 {
			return best, err
		}
	}
	if c, recorded, err := e.asRecords(best.unfinished); err != nil || recorded {
		return c, err
	}
	return e.repeat(best)
}

// FirstReference returns the script that Judge is sure to ask for, so that it can be played while Learn still waits.
func (r Rules) FirstReference(got run.Recording) (_ run.Script, known bool) {
	if got.End() == nil || !r.hasOneReference(got) {
		return run.Script{}, false
	}
	return asSent(got, wait.Long), true
}

// hasOneReference is false if a request may have failed, or if the time of a seed may matter.
func (r Rules) hasOneReference(got run.Recording) bool {
	mayHaveFailed := slices.ContainsFunc(got.History.Messages, func(m history.Message) bool { return m.Optional })
	return !mayHaveFailed && !r.Seeded
}

// closestOfAll returns the comparison for the first expectation that a run meets, or else for the most likely one.
func (e *experiment) closestOfAll(pace wait.Pace, exact bool) (best comparison, _ error) {
	for i, expected := range e.expectations() {
		c, err := e.closest(expected, pace, exact)
		if err != nil || c.harm() == 0 {
			return c, err
		}
		if i == 0 {
			best = c
		}
	}
	return best, nil
}

// isSteady reports whether a reference leaves the same when it is varied and has the order and the pauses of a run,
// and the pace of that run's repetition. None of those can then explain a difference.
func (e *experiment) isSteady(plain run.Script) (bool, error) {
	reference, err := e.reference(plain)
	if err != nil {
		return false, err
	}
	orders := e.orders(reference)
	same, checks := make([]bool, len(orders)), make([]func() error, len(orders))
	for i, order := range orders {
		script := inOrder(e.got, order, reference.Skipped)
		script.Batched, script.Pace = plain.Batched, script.Pace.Careful()
		checks[i] = func() error {
			varied, err := e.reference(e.varied(script))
			same[i] = err == nil && len(e.usual.Compare(reference.Changes(), varied.Changes(), nil)) == 0
			return err
		}
	}
	err = together(checks...)
	return !slices.Contains(same, false), err
}

// orders returns the orders in which a run may have handled its messages.
func (e *experiment) orders(reference run.Recording) [][]string {
	if e.Ordered {
		return [][]string{e.got.Changes().Numbers}
	}
	shown, observed := e.usual.Order(reference.Changes(), e.got.Changes()), observedOrder(e.got)
	switch overtakes := e.overtakesLeadIn(shown); {
	case shown == nil, slices.Equal(shown, observed), overtakes && !e.hasLateWork:
		return [][]string{observed}
	case overtakes: // the last resort; see unseenOrder
		return [][]string{observed, shown}
	}
	return [][]string{shown, observed}
}

// overtakesLeadIn reports whether an order puts a message before the one that the program had finished ahead of the
// fault. Such an order would explain away a row that still names that message as the latest. Only late work can cause it.
func (e *experiment) overtakesLeadIn(order []string) bool {
	episode := e.got.Script.Episodes[0]
	if order == nil || episode.Fault == nil || episode.Messages == nil {
		return false
	}
	leadIn := episode.Messages[0].Number
	wasFinished := observedOrder(e.got)[0] == leadIn && e.messages[0].Deliveries <= 1
	return wasFinished && order[0] != leadIn
}

// unseenOrder returns a gap for each harm that only such an order explains.
func (e *experiment) unseenOrder(differences []compare.Difference) (gaps []history.Gap) {
	const why = "after the fault %q, %s. Only a timer that has taken the messages in another order would explain that"
	for _, d := range differences {
		if d.Weight == compare.Harmful {
			gaps = WithGaps(gaps, []history.Gap{{Place: d.Place, Why: fmt.Sprintf(why, e.got.Script.Episodes[0].Fault.Name, d.Text), Differs: true}})
		}
	}
	return gaps
}

// asRecords reports whether the failed requests of a run have only left records of their failure.
func (e *experiment) asRecords(unfinished []string) (c comparison, recorded bool, _ error) {
	var failed []string
	for _, m := range e.messages {
		if m.Optional && m.Call.Attempts > 0 && !slices.Contains(unfinished, m.Number) {
			failed = append(failed, m.Number)
		}
	}
	if failed == nil {
		return c, false, nil
	}
	finished, err := e.closest(expectation{nil, unfinished}, e.got.Script.Pace, false)
	if err != nil {
		return c, false, err
	}
	for _, void := range possiblyVoid(failed, finished.differences) {
		if c, err = e.closest(expectation{void, unfinished}, e.got.Script.Pace, false); err != nil {
			return c, false, err
		}
		if c.differences, recorded = compare.OnlyRecords(finished.differences, c.differences, void); recorded {
			break
		}
	}
	return c, recorded, nil
}

// possiblyVoid lists the sets of failed requests that may not have taken effect: all of them, or only those that differ
// from a finished request. One crash can cancel some requests while others lose nothing but their answer.
func possiblyVoid(failed []string, fromFinished []compare.Difference) [][]string {
	looksFinished := func(number string) bool {
		harms := func(d compare.Difference) bool { return d.Number == number && d.Weight == compare.Harmful }
		return !slices.ContainsFunc(fromFinished, harms)
	}
	differing := slices.DeleteFunc(slices.Clone(failed), looksFinished)
	if len(differing) == 0 || len(differing) == len(failed) {
		return [][]string{failed}
	}
	return [][]string{failed, differing}
}

// closest compares a run with its messages as they were sent. With exact, it also tries them as they were handled.
func (e *experiment) closest(expected expectation, pace wait.Pace, exact bool) (comparison, error) {
	plain := without(asSent(e.got, pace), expected.void)
	best, err := e.against(comparison{expectation: expected, script: plain}, e.usual.Noise, nil)
	if err != nil || !exact {
		return best, err
	}
	reference, err := e.reference(plain)
	if err != nil {
		return best, err
	}
	for _, order := range e.orders(reference) {
		script := without(inOrder(e.got, order, reference.Skipped), expected.void)
		if hadBacklog(e.got) && e.sameInBatches(script, reference) {
			continue
		}
		c, err := e.against(comparison{expectation: expected, script: script}, e.usual.Noise, nil)
		if e.overtakesLeadIn(order) {
			c.gaps = e.unseenOrder(best.differences)
		}
		if err != nil || c.harm() == 0 {
			return c, err
		}
		if c.harm() < best.harm() || best.script.Batched {
			best = c
		}
	}
	return best, nil
}

func hadBacklog(got run.Recording) bool {
	return slices.ContainsFunc(got.History.Trials, func(t history.Trial) bool { return t.FaultKind() == fault.Backlog })
}

// sameInBatches reports whether a script leaves the same as a reference in another order, so that the order cannot
// explain a difference. One at a time, the thousands of messages of a backlog would take many minutes.
func (e *experiment) sameInBatches(s run.Script, reference run.Recording) bool {
	s.Batched = true
	reordered, err := e.reference(s)
	return err == nil && compare.Count(e.usual.Compare(reference.Changes(), reordered.Changes(), nil), compare.Harmful) == 0
}

// against fills in the differences from the reference of a comparison. seeded may be nil.
func (e *experiment) against(c comparison, n compare.Noise, seeded *compare.Changes) (comparison, error) {
	whole, err := e.reference(c.script)
	if err != nil {
		return c, err
	}
	c.differences = n.Compare(whole.Changes(), e.got.Changes(), seeded)
	if c.harm() == 0 || c.unfinished == nil {
		c.unfinished = nil
		return c, nil
	}
	rest, err := e.reference(without(c.script, c.unfinished))
	if err == nil {
		steps := n.Compare(rest.Changes(), e.got.Changes(), seeded)
		c.differences, c.noSteps = compare.Beyond(c.differences, steps, c.unfinished), !compare.InUsualPlaces(steps)
	}
	return c, err
}

// repeat runs the reference of a comparison again, in case the difference is noise that few messages do not show.
func (e *experiment) repeat(c comparison) (comparison, error) {
	first, err := e.reference(c.script)
	if err != nil {
		return c, err
	}
	second, err := e.reference(e.varied(c.script))
	if err != nil {
		return c, err
	}
	if err := e.requireNoRace(first, second); err != nil {
		return c, err
	}
	n := e.usual.Learn(first.Changes(), second.Changes(), second.Variation)
	var seeded *compare.Changes
	if e.Seeded {
		if n, seeded, err = e.learnSeeds(n, c.script, first); err != nil {
			return c, err
		}
	}
	c.gaps = n.Gaps
	return e.against(c, n, seeded)
}

// learnSeeds returns what the seeds of a script leave alone, and adds to the noise what depends on their time, such as a
// stock that each seed sets anew. A batch or a redelivery lets a later seed overtake a message.
func (e *experiment) learnSeeds(n compare.Noise, s run.Script, inTurn run.Recording) (_ compare.Noise, seeded *compare.Changes, _ error) {
	seeds, err := e.reference(seedsOf(s))
	if err != nil {
		return n, nil, err
	}
	if len(s.Messages()) < 2 {
		return n, seeds.Changes(), nil
	}
	s.SeedsFirst = true
	early, err := e.reference(s)
	if err != nil {
		return n, nil, err
	}
	return n.Learn(inTurn.Changes(), early.Changes(), compare.Variation{}), seeds.Changes(), nil
}
