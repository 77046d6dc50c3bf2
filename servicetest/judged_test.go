package servicetest

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

const (
	safe    = assert.Held
	notSafe = assert.Violated
)

// cause is a word of the judge with its outcome.
type cause struct {
	word    string
	outcome evidence.Outcome
}

var (
	none       cause
	skipped    = cause{word: "skipped", outcome: evidence.Lost}
	ackedEarly = cause{word: "acked-early", outcome: evidence.Lost}
	redone     = cause{word: "redone", outcome: evidence.Duplicated}
	crashLoop  = cause{word: "crash-loop", outcome: evidence.Stuck}
	hangs      = cause{word: "hangs", outcome: evidence.Stuck}
)

// beyondCrashes lists the hazards that TestHazards covers.
func beyondCrashes() []fault.Hazard {
	return []fault.Hazard{
		fault.Errors, fault.Instances, fault.Slow, fault.Resend, fault.Malformed, fault.Poison, fault.Hang, fault.Effects, fault.Broker,
	}
}

func succeed(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// need fails the test unless a call has succeeded: need(f())(t).
func need[T any](v T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		succeed(t, err)
		return v
	}
}

// judged is a finished test with its findings.
type judged struct {
	*Result
	findings []evidence.Finding
}

// judgeResult judges a result, and checks that the saved history gives the same findings.
func judgeResult(t testing.TB, r *Result) *judged {
	t.Helper()
	findings := verdict.Findings(r.History)
	for _, f := range findings {
		t.Logf("%s: %s", f.Fault, &f)
	}
	for _, trial := range r.History.Trials {
		if trial.Stall != nil {
			t.Logf("%s has stalled: %+v", trial.Fault.Name, *trial.Stall)
		}
	}
	checkLogKeys(t, r.History)
	var file bytes.Buffer
	succeed(t, r.History.JSON(&file))
	if again := verdict.Findings(need(migrate.ParseHistory(file.Bytes()))(t)); !reflect.DeepEqual(again, findings) {
		t.Errorf("the saved history gives other findings: %+v", again)
	}
	return &judged{Result: r, findings: findings}
}

// checkLogKeys checks the timelines against the log format. A saved run with an unknown key would be refused.
func checkLogKeys(t testing.TB, h *history.History) {
	t.Helper()
	words := scenario.Words()
	for _, trial := range h.Trials {
		for _, m := range trial.Timeline.Moments {
			for _, d := range m.Details {
				if !slices.Contains(words[string(m.Status)].Keys, string(d.Key)) {
					t.Fatalf("the log format has no key %s for the status %s", d.Key, m.Status)
				}
			}
		}
	}
}

func (r *judged) expect(t testing.TB, want assert.Outcome) *judged {
	t.Helper()
	if got := verdict.Of(r.findings); got != want {
		t.Fatalf("the test is %s, want %s", got, want)
	}
	return r
}

// expectCauses checks that a cause is among the findings, and that no finding has another cause
// than the listed causes.
func (r *judged) expectCauses(t testing.TB, want cause, allowed ...cause) {
	t.Helper()
	found := want == none
	for _, f := range r.findings {
		got := cause{word: f.Cause, outcome: f.Outcome}
		found = found || got == want
		if f.Cause != "" && got != want && !slices.Contains(allowed, got) {
			t.Errorf("%s: the cause is %v, want %v", f.Fault, got, want)
		}
	}
	if !found {
		t.Errorf("no finding has the cause %v", want)
	}
}

// tried names the faults that have run.
func (r *judged) tried() (faults []string) {
	for _, t := range r.History.Trials[1:] {
		if t.NotTried == "" {
			faults = append(faults, t.Fault.Name)
		}
	}
	return faults
}
