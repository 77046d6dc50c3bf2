package assert

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs/evidence"
)

// Outcome is what became of an assertion, or of a run.
type Outcome string

// The outcomes. Only Held says that a claim is true.
const (
	Held         Outcome = "held"
	Violated     Outcome = "violated"
	Inconclusive Outcome = "inconclusive"
	Skipped      Outcome = "skipped"
)

// Result is one assertion as it was judged.
type Result struct {
	Name    string  `json:"name"`
	Line    int     `json:"line,omitempty"` // where it stands in the report's File
	Outcome Outcome `json:"outcome"`
	Value
	Want     string `json:"want,omitempty"`
	Measured string `json:"measured,omitempty"` // what the value is
	Reason   string `json:"reason,omitempty"`   // why it is inconclusive or skipped
	Why      string `json:"why,omitempty"`      // the promise behind a violated claim
	// Message is the business key that made the value wrong, where one can be
	// told, and Timeline all that happened to it.
	Message  string     `json:"message,omitempty"`
	Timeline []Evidence `json:"timeline,omitempty"`
	Evidence []Evidence `json:"evidence,omitempty"` // the lines counted, or a step's last words
}

// Report is a judged run.
type Report struct {
	Product string `json:"product"`
	Lab     string `json:"lab"`
	Run     string `json:"run,omitempty"`
	Dir     string `json:"dir"`
	File    string `json:"file,omitempty"` // with the assertions; without any, the lab's own
	// Simulated says that the broker was a stand-in.
	Simulated bool `json:"simulated,omitempty"`
	// StandIns are the databases that were none.
	StandIns []string `json:"standIns,omitempty"`
	Results  []Result `json:"results"`
	// Spoiled says why the run as a whole proves nothing.
	Spoiled []string `json:"spoiled,omitempty"`
	Left    string   `json:"left,omitempty"` // what the run could not clean up
	Account []Entry  `json:"account,omitempty"`
	// Plain says in a sentence each what was not done exactly once.
	Plain []string `json:"plain,omitempty"`
	// Finding is set for a fault of `mqlab test`.
	Finding *evidence.Finding `json:"finding,omitempty"`
}

// Judge decides every assertion over a run, and whether the account is even
// when no assertion says what it should be.
func Judge(run *evidence.Run, e *Expected) *Report {
	if run.Record != nil && run.Record.Finding != nil {
		return Found(run)
	}
	j := newJudge(run, e)
	j.account()
	r := &Report{Product: run.Product, Lab: run.Lab, Dir: run.Dir, File: cmp.Or(e.lab.Expected.Path, e.lab.File.Path), Account: j.book}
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
		r.Plain = j.sentences(predicted)
	}
	if res, tell := j.even(spoiled); tell && !balanced {
		r.Results = append(r.Results, res)
	}
	if len(spoiled) > 0 && len(r.Results) > 0 {
		r.Results[0].Evidence = shown
	}
	return r
}

// result decides one assertion. In a spoiled run the value is told and nothing
// is concluded from it.
func (j *judge) result(a Assertion, spoiled []string) Result {
	m := measures()[slices.Index(measureNames(), a.Measure)]
	res := Result{Name: a.Name, Line: a.Line, Want: a.Want.String(), Measured: m.says(a)}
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
		res.Outcome = Held
	default:
		res.Outcome, res.Why = Violated, a.Why
		res.Evidence = evidenceOf(f.lines)
		if a.Measure == "exit" {
			res.Evidence = evidenceOf(j.run.LastWords(a.Subject))
		}
		if res.Message = j.guilty(a, f); res.Message != "" {
			res.Timeline = j.timeline(res.Message)
		}
	}
	return res
}

// even judges the account that nobody asked for. It is silent when it holds,
// and when there is nothing to judge it by.
func (j *judge) even(spoiled []string) (res Result, tell bool) {
	var left unasked
	if len(spoiled) > 0 || j.doubtful != "" || errors.As(j.closed, &left) && len(j.looked) == 0 {
		return res, false
	}
	if left != "" {
		return Result{Name: "account", Outcome: Skipped, Reason: left.Error()}, true
	}
	res = j.result(evenly(), nil)
	return res, res.Outcome != Held
}

// evenly is the claim that needs no expected file.
func evenly() Assertion {
	return Assertion{Name: "account", Measure: "account", Want: Want{Value: Balance{}}, Why: "every message that the broker confirmed is handled once"}
}

// Outcome is that of the whole run: violated if any assertion is, else
// inconclusive if any is.
func (r *Report) Outcome() Outcome {
	for _, o := range []Outcome{Violated, Inconclusive, Held, Skipped} {
		if slices.ContainsFunc(r.Results, func(res Result) bool { return res.Outcome == o }) {
			return o
		}
	}
	return Inconclusive // nothing was judged
}
