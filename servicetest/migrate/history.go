package migrate

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// upgrade returns the history in the present schema, with the verdict that it had.
func (o *oldHistory) upgrade() (*history.History, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	h := new(o.History)
	h.Schema, h.Setup, h.Profile, h.Course, h.State = history.Schema, o.Setup.Setup, o.Profile.Profile, o.Course.Course, o.State.State
	h.Table = o.Course.table()
	h.Profile.Process, h.Profile.Guesses = o.Profile.Process.Process, o.Profile.Guesses.Guesses
	h.Setup.Probes = slices.DeleteFunc(slices.Clone(h.Setup.Probes), isState)
	h.Setup.Emulated = cmp.Or(h.Setup.Emulated, o.Profile.Process.Untraced) // either way, the tracer may have missed writes
	if o.Schema == 1 {
		assumeDefaults(h)
	}
	if o.State.OneWorld {
		h.State.Gaps = append(h.State.Gaps, history.Gap{Place: "the work", Why: "no fault had a reference"})
	}
	for i := range o.Trials {
		e := o.experiment(h, i)
		h.Trials, h.Messages = append(h.Trials, e.Trial), append(h.Messages, e.Messages...)
	}
	return h, nil
}

func (o *historyOfSchema3) upgrade() *history.History {
	h := new(o.History)
	h.Schema, h.Course, h.Table = history.Schema, o.Course.Course, o.Course.table()
	return h
}

// table returns the only rows that an earlier release has kept: those with an empty cell.
func (c *courseOfSchema3) table() (t history.Table) {
	empty := history.Cell{State: history.Empty, Why: "an earlier release has missed this step"}
	for _, step := range c.Untried {
		t = append(t, history.Row{Step: step, Position: -1, Crash: empty, Error: empty, Outage: empty, Instances: empty})
	}
	return t
}

// assumeDefaults gives a test the defaults of schema 1: all assumptions except that of a single instance on a shared
// server, and the exit code 0 for PASSED.
func assumeDefaults(h *history.History) {
	h.Setup.Choice.Assume = slices.DeleteFunc(history.Assumptions(), func(a history.Assumption) bool {
		return a == history.Assumption(fault.Instances) && h.Profile.UsesServer()
	})
	h.Setup.Choice.Waive = []string{"*"}
}

// isState reports whether a probe stood for the comparison, or in place for the footprint.
func isState(p history.Probe) bool { return p.Kind == scenario.ProbeState }

// ranInPlace is also true of a test in the sandbox that has ended before its first comparison.
func (o *oldHistory) ranInPlace() bool { return len(o.Trials) > 0 && o.Trials[0].Experiment == nil }

func (o *oldHistory) check() error {
	within := func(index, length int) bool { return index >= 0 && index < length }
	probes := len(o.Setup.Probes)
	switch {
	case probes == 0:
		return errors.New(`"probes" is missing`)
	case slices.ContainsFunc(o.Looks, func(l oldLook) bool { return !within(l.Probe, probes) }), len(o.Order) > probes:
		return errors.New(`"looks" or "order" refers to a probe that does not exist`)
	}
	for i, t := range o.Trials {
		if !within(t.Span.LooksBefore, len(o.Looks)+1) || !within(t.Span.LooksAfter, len(o.Looks)+1) {
			return fmt.Errorf("trials[%d] refers to a look that does not exist", i)
		}
		if e := t.Experiment; e != nil && (len(e.Shown) != probes || len(e.Order) > probes) {
			return fmt.Errorf("trials[%d]: the experiment does not match the probes", i)
		}
	}
	for i, m := range o.Messages {
		if !within(m.Trial, len(o.Trials)) {
			return fmt.Errorf("messages[%d] refers to a trial that does not exist", i)
		}
	}
	return nil
}

func (o *oldHistory) experiment(h *history.History, trial int) *history.Experiment {
	old := &o.Trials[trial]
	e := &history.Experiment{Trial: old.Trial}
	e.Trial.Span, e.Trial.Totals = old.Span.Span, old.Totals.upgrade()
	for _, m := range o.messagesOf(trial) {
		e.Messages = append(e.Messages, m.upgrade())
	}
	if was := old.Experiment; was != nil {
		e.Trial.Comparison = new(was.Comparison)
		for _, m := range was.Earlier {
			e.Trial.Comparison.Earlier = append(e.Trial.Comparison.Earlier, m.upgrade())
		}
		o.setCounts(e, was.Shown, was.Order)
	} else if o.ranInPlace() && old.NotTried == "" {
		inPlace{old: o, history: h, index: trial, Experiment: e}.convert()
	}
	return e
}

func (o *oldHistory) messagesOf(trial int) []oldMessage {
	return slices.DeleteFunc(slices.Clone(o.Messages), func(m oldMessage) bool { return m.Trial != trial })
}

// setCounts takes the counts and the orders of all probes, among which the comparison may be.
func (o *oldHistory) setCounts(e *history.Experiment, shown []history.Counts, order [][]string) {
	for i, probe := range o.Setup.Probes {
		if !isState(probe) {
			e.Trial.Shown = append(e.Trial.Shown, shown[i])
			if i < len(order) {
				e.Trial.Order = append(e.Trial.Order, order[i])
			}
		} else if shown[i] != nil {
			recount(e.Messages, shown[i])
			recount(e.Trial.Compared().Earlier, shown[i])
		}
	}
}

// recount lets the differences of some messages say how often their work was done.
func recount(messages []history.Message, counts history.Counts) {
	for i := range messages {
		m := &messages[i]
		times := counts[m.Number]
		if m.Undone = times == 0; times <= 1 {
			continue
		}
		surplus := slices.IndexFunc(m.Differences, func(d history.Difference) bool { return d.Surplus && d.Event() == "" })
		if surplus < 0 {
			surplus, m.Differences = len(m.Differences), append(m.Differences, history.Difference{Place: "the work", Text: "it was repeated", Surplus: true})
		}
		m.Differences[surplus].Times = times
	}
}

// countsAfter returns the counts of a probe after the first looks of the test.
func (o *oldHistory) countsAfter(looks, probe int) history.Counts {
	counts := history.Counts{}
	for _, look := range o.Looks[:looks] {
		if look.Probe == probe {
			maps.Copy(counts, look.Changed)
		}
	}
	return counts
}

// addDiffering rules out SAFE for a place whose difference has not counted as a failure.
func addDiffering(h *history.History, place, why string) {
	if !slices.ContainsFunc(h.State.Gaps, func(g history.Gap) bool { return g.Place == place && g.Differs }) {
		h.State.Gaps = append(h.State.Gaps, history.Gap{Place: place, Why: why, Differs: true})
	}
}
