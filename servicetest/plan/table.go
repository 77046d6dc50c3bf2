package plan

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// SAFE needs evidence for each hazard at each step. This file plans the faults that the cells of that table still lack, and
// fills the cells with their results.

// ForEmptyCells returns the faults that the table needs beside those that are planned already.
func ForEmptyCells(p *history.Profile, c history.Choice, seen Seen, planned []Fault) (faults []Fault, skipped int) {
	known := map[string]bool{"": true}
	for _, f := range planned {
		known[f.Name] = true
	}
	add := func(f Fault) {
		if isOwn := f.Halt.Before+f.Halt.After != ""; isOwn && !known[f.Name] {
			faults, known[f.Name] = append(faults, f), true
		}
	}
	for _, r := range rowsOf(p, seen) {
		if r.step.Works() {
			add(r.singleError())
		}
		for _, n := range r.needs(p, c) {
			add(n.fault)
			add(n.longer)
			if n.ifAbsorbed != nil {
				add(n.ifAbsorbed.fault)
			}
		}
	}
	return limit(c, faults, len(history.Columns())*timing.MostUnits)
}

// Table fills the table of a finished test. findings begins with one for each trial.
func Table(h *history.History, findings []evidence.Finding, seen Seen) (table history.Table) {
	e := results{h, findings, map[string]string{}}
	all, _ := ForEmptyCells(&h.Profile, history.Choice{All: true}, seen, nil)
	for _, f := range all {
		e.follows[f.Name] = f.Follows
	}
	for _, r := range rowsOf(&h.Profile, seen) {
		for i, n := range r.needs(&h.Profile, h.Setup.Choice) {
			*r.Cells()[i] = e.cellOf(n)
		}
		e.markUnseen(&r.Row)
		table = append(table, r.Row)
	}
	return table
}

// results is the evidence for the cells.
type results struct {
	*history.History
	findings []evidence.Finding
	follows  map[string]string // Fault.Follows, by the name of each fault
}

// trialOf returns the index of a fault's trial, or -1.
func (e results) trialOf(name string) int {
	return slices.IndexFunc(e.Trials, func(t history.Trial) bool { return name != "" && t.Fault.Name == name })
}

func (e results) cellOf(n need) history.Cell {
	if n.fault.Name == "" && n.rule != "" {
		return history.Cell{State: history.Impossible, Why: n.rule}
	}
	i := e.trialOf(n.fault.Name)
	if i < 0 {
		return e.withoutTrial(n.fault)
	}
	cell := e.resultOf(i, n.rule)
	if cell.State != history.Cleared || n.ifAbsorbed == nil || e.Trials[i].Sequel != history.TriedAgain {
		return cell
	}
	if followUp := e.cellOf(*n.ifAbsorbed); followUp.Why != history.LeftOutBySplit { // else another part judges it
		return followUp
	}
	return cell
}

// withoutTrial returns the cell of a fault that has not run. The error that it follows may have made it needless.
func (e results) withoutTrial(f Fault) history.Cell {
	if i := e.trialOf(f.Follows); i >= 0 && !f.IsNeededAfter(e.Trials[i].Sequel) {
		return e.resultOf(i, ruleNothingMore)
	}
	for earlier := e.follows[f.Name]; earlier != ""; earlier = e.follows[earlier] {
		if i := e.trialOf(earlier); i >= 0 && IsFailure(e.findings[i]) {
			return history.Cell{State: history.Untried, Fault: f.Name, Why: fmt.Sprintf("it would only repeat the failure of %q", earlier)}
		}
	}
	return history.Cell{State: history.Empty, Fault: f.Name, Why: "mqlab has no fault for it"}
}

// IsFailure reports whether a finding rules out SAFE by its harm. The faults that follow it would only show that harm again.
func IsFailure(f evidence.Finding) bool { return f.Fails() || f.Tolerated != "" }

func (e results) resultOf(trial int, rule string) history.Cell {
	t, f := &e.Trials[trial], &e.findings[trial]
	cell := history.Cell{State: history.Cleared, Fault: t.Fault.Name, Why: rule}
	switch {
	case IsFailure(*f):
		cell.State, cell.Why = history.Failed, f.Reason
	case f.Condition != "":
		cell.State, cell.Why = history.Conditional, f.Condition
	case f.Outcome == evidence.NotTried, f.Outcome == evidence.Inconclusive:
		cell.State, cell.Why = history.Untried, f.Reason
	case t.Struck():
	case e.Setup.Choice.CountsHarm(t.FaultKind(), &e.Profile):
		cell.State, cell.Why = history.Empty, f.Reason
	default:
		cell.State, cell.Why = history.Conditional, t.FaultKind().Hazard.Condition()
	}
	return cell
}

// markUnseen takes back the cells of a step whose loss the comparison would not notice.
func (e results) markUnseen(r *history.Row) {
	i := slices.IndexFunc(e.State.Gaps, func(g history.Gap) bool { return g.Step != "" && g.Position == r.Position })
	if i < 0 || r.Occasion != history.EachMessage {
		return
	}
	for _, c := range r.Cells() {
		if c.State == history.Cleared {
			c.State, c.Why = history.Unseen, e.State.Gaps[i].Why
		}
	}
}
