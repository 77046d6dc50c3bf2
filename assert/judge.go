package assert

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
)

// Outcome is the verdict on an assertion or a run.
type Outcome string

// The outcomes. Only Held says that a claim is true.
const (
	Held         Outcome = "held"
	Violated     Outcome = "violated"
	Inconclusive Outcome = "inconclusive"
	Skipped      Outcome = "skipped"
)

// Result is a judged assertion.
type Result struct {
	Name    string  `json:"name"`
	Line    int     `json:"line,omitempty"` // line in the report's File
	Outcome Outcome `json:"outcome"`
	Value
	Want     string `json:"want,omitempty"`
	Measured string `json:"measured,omitempty"` // describes the measure
	Reason   string `json:"reason,omitempty"`   // why the result is inconclusive or skipped
	Why      string `json:"why,omitempty"`      // the promise behind a violated claim
	// Message is the business key that explains the wrong value, if known. Timeline lists the lines
	// about that key.
	Message  string     `json:"message,omitempty"`
	Timeline []Evidence `json:"timeline,omitempty"`
	Evidence []Evidence `json:"evidence,omitempty"` // the lines counted, or the tail of a step's standard error
	// Proof has the first lines that decided an assertion that held. Counted is the number of all such lines.
	Proof   []Evidence `json:"proof,omitempty"`
	Counted int        `json:"counted,omitempty"`

	ChecksDelivery bool `json:"-"` // see InWords
}

// Report is a judged run.
type Report struct {
	Product string `json:"product"`
	Lab     string `json:"lab"`
	Run     string `json:"run,omitempty"`
	Dir     string `json:"dir"`
	File    string `json:"file,omitempty"` // the expected file, or else the lab file
	// Simulated is true if the broker was simulated.
	Simulated bool `json:"simulated,omitempty"`
	// StandIns lists the simulated databases.
	StandIns []string `json:"standIns,omitempty"`
	Results  []Result `json:"results"`
	// Spoiled says why the run as a whole proves nothing.
	Spoiled []string `json:"spoiled,omitempty"`
	Left    string   `json:"left,omitempty"` // resources that the run could not clean up
	Account []Entry  `json:"account,omitempty"`
	// Plain has a sentence for each unit of work that was not done exactly once.
	Plain []string `json:"plain,omitempty"`
	// Finding is set for a fault of `mqlab test`.
	Finding *evidence.Finding `json:"finding,omitempty"`
}

// Judge evaluates every assertion against a run. If no assertion is a delivery check, Judge adds
// an implicit check.
func Judge(run *evidence.Run, e *Expected) *Report {
	if run.Record != nil && run.Record.Finding != nil {
		return Found(run)
	}
	j := newJudge(run, e)
	j.checkDelivery()
	r := &Report{
		Product: run.Product,
		Lab:     run.Lab,
		Dir:     run.Dir,
		File:    cmp.Or(e.lab.Expected.Path, e.lab.File.Path),
		Account: j.entries,
	}
	if run.Record != nil {
		r.Run, r.Left = run.Record.Run, run.Record.Left
		r.Simulated = run.Record.Broker.Simulated()
		for _, name := range slices.Sorted(maps.Keys(run.Record.Databases)) {
			if strings.Contains(run.Record.Databases[name], "simulated") {
				r.StandIns = append(r.StandIns, name)
			}
		}
	}
	spoiled, shown := j.spoiled()
	r.Spoiled, j.doubtful = spoiled, j.doubt()
	balanced, predicted := false, false
	for _, a := range e.Assertions {
		res := j.result(a, spoiled)
		r.Results = append(r.Results, res)
		balanced = balanced || a.Measure == "account"
		predicted = predicted || a.Measure == "account" && res.Outcome == Held
	}
	if len(spoiled) == 0 && j.doubtful == "" {
		j.setFates()
		r.Plain = j.sentences(predicted)
	}
	if res, tell := j.implicitCheck(spoiled); tell && !balanced {
		r.Results = append(r.Results, res)
	}
	if len(spoiled) > 0 && len(r.Results) > 0 {
		r.Results[0].Evidence = shown
	}
	return r
}

// result evaluates an assertion. For a spoiled run the result has a value but is inconclusive.
func (j *judge) result(a Assertion, spoiled []string) Result {
	m := measures()[slices.Index(measureNames(), a.Measure)]
	res := Result{Name: a.Name, Line: a.Line, Want: a.Want.String(), Measured: m.says(a), ChecksDelivery: a.Measure == "account"}
	f, err := m.find(j, a)
	if err == nil {
		res.Value = valueOf(f.value)
	}
	switch {
	case len(spoiled) > 0:
		res.Outcome, res.Reason = Inconclusive, spoiled[0]
	case err != nil:
		res.Outcome, res.Reason = Inconclusive, err.Error()
	case j.doubtful != "" && a.Measure != "exit":
		res.Outcome, res.Reason = Inconclusive, j.doubtful
	case a.Want.Holds(f.value):
		res.Outcome, res.Counted = Held, len(f.lines)
		res.Proof = evidenceOf(f.lines[:min(len(f.lines), shownLines)])
	default:
		res.Outcome, res.Why = Violated, a.Why
		res.Evidence = evidenceOf(f.lines)
		if a.Measure == "exit" {
			res.Evidence = evidenceOf(j.run.LastWords(a.Subject))
		}
		if res.Message = j.culprit(a, f); res.Message != "" {
			res.Timeline = j.timeline(res.Message)
		}
	}
	return res
}

// implicitCheck checks that every message was handled exactly once. tell is false if the check
// holds or the run has no evidence for the check.
func (j *judge) implicitCheck(spoiled []string) (res Result, tell bool) {
	var left notApplicable
	unreliable := len(spoiled) > 0 || j.doubtful != ""
	noEvidence := errors.As(j.deliveryErr, &left) && len(j.inspected) == 0
	if unreliable || noEvidence {
		return res, false
	}
	if left != "" {
		return Result{Name: "account", Outcome: Skipped, Reason: left.Error(), ChecksDelivery: true}, true
	}
	res = j.result(exactlyOnce(), nil)
	return res, res.Outcome != Held
}

// exactlyOnce returns the implicit delivery check.
func exactlyOnce() Assertion {
	return Assertion{
		Name:    "account",
		Measure: "account",
		Want:    Want{Value: Balance{}},
		Why:     "every message that the broker confirmed is handled once",
	}
}

// Outcome returns the verdict on the run. The precedence is violated, inconclusive, held, skipped.
func (r *Report) Outcome() Outcome {
	for _, o := range []Outcome{Violated, Inconclusive, Held, Skipped} {
		if slices.ContainsFunc(r.Results, func(res Result) bool { return res.Outcome == o }) {
			return o
		}
	}
	return Inconclusive // nothing was judged
}
