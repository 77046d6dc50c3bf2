package report

import (
	"maps"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
)

func TestSeveralKindsAreSafeOnlyIfEachIs(t *testing.T) {
	t.Parallel()
	safe := Test{Outcome: assert.Held, Hazards: []Hazard{{Tried: 5}}}
	for want, tests := range map[string][]Test{
		"SAFE: 10 faults found no defect in 2 kinds of message":  {safe, safe},
		"PASSED: 5 faults found no defect in 2 kinds of message": {safe, {Outcome: assert.Held, Partial: true}},
		"INCONCLUSIVE: 1 of 2 kinds of message have no verdict":  {safe, {Outcome: Failed}},
		"NOT SAFE: 1 defect in 1 of 2 kinds of message":          {{Outcome: assert.Inconclusive}, {Outcome: assert.Violated}},
	} {
		if got := verdictOf(tests, 1, Planned{Kinds: 2}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	failed := Test{Outcome: assert.Violated, Meeting: true}
	for want, tests := range map[string][]Test{
		"NOT SAFE: 1 defect in the order of 2 kinds of message":                {safe, safe, failed},
		"NOT SAFE: 1 defect in 1 of 2 kinds of message, and in their order":    {safe, {Outcome: assert.Violated}, failed},
		"PASSED: 10 faults found no defect in 2 kinds of message":              {safe, safe, {Outcome: assert.Held, Partial: true, Meeting: true}},
		"INCONCLUSIVE: there is no verdict on the order of 2 kinds of message": {safe, safe, {Outcome: Failed, Meeting: true}},
	} {
		if got := verdictOf(tests, 1, Planned{Kinds: 2}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for _, planned := range []Planned{{Kinds: 3}, {Kinds: 2, Meetings: 1}} {
		if got := verdictOf([]Test{safe, safe}, 0, planned); got[:6] != "PASSED" {
			t.Errorf("without the last of %+v, got %q", planned, got)
		}
	}
}

func TestTwoMeetingsWithOneCureHaveOneDefect(t *testing.T) {
	t.Parallel()
	var d Document
	for name, place := range map[string]*moment.Frame{"a": {File: "app.py", Line: 7}, "b": nil} {
		f := &evidence.Finding{Fault: "swap", Hazard: "order", Outcome: evidence.Lost, Advice: "leave a mark"}
		d.Tests = append(d.Tests, Test{Name: name, Meeting: true})
		d.Runs = append(d.Runs, Run{Test: name, Report: &assert.Report{Finding: f}, Story: &Story{Place: place}})
	}
	if got := maps.Collect(d.Failures()); len(got) != 1 {
		t.Errorf("got %d defects", len(got))
	}
}
