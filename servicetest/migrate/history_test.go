package migrate_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/migrate"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// The verdicts are those that the last release with tests in place has given.
func TestAnOldHistoryKeepsItsVerdict(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"baseline-empty-probe":          "INCONCLUSIVE",
		"effect-missed-strict":          "NOT SAFE",
		"effect-missed":                 "PASSED",
		"erased":                        "NOT SAFE",
		"event-lost":                    "NOT SAFE",
		"left-over":                     "NOT SAFE",
		"lost-with-malformed":           "SAFE",
		"obstacle-after-duplicate":      "NOT SAFE",
		"obstacle-after-loss":           "INCONCLUSIVE",
		"part-missing-beside-the-probe": "PASSED",
		"post-without-key":              "SAFE",
		"recorded-schema-1":             "NOT SAFE",
		"recorded-schema-3":             "NOT SAFE",
		"recorded-schema-4":             "NOT SAFE",
		"recorded-schema-5":             "NOT SAFE",
		"redone":                        "NOT SAFE",
		"reordered":                     "NOT SAFE",
		"safe":                          "SAFE",
		"second-probe":                  "NOT SAFE",
		"total-beside-the-work":         "PASSED",
		"total-missed":                  "NOT SAFE",
		"uncommitted":                   "NOT SAFE",
		"untraced":                      "INCONCLUSIVE",
	} {
		h, err := migrate.LoadHistory("testdata/" + name + ".json")
		if err != nil {
			t.Fatal(err)
		}
		findings := verdict.Findings(h)
		got := map[assert.Outcome]string{assert.Held: "SAFE", assert.Violated: "NOT SAFE", assert.Inconclusive: "INCONCLUSIVE"}[verdict.Of(findings)]
		if got == "SAFE" && !verdict.OmissionsOf(h, findings).None() {
			got = "PASSED"
		}
		if got != want {
			t.Errorf("%s: %s, want %s: %+v", name, got, want, findings)
		}
	}
}

func TestADifferenceInAnOldPartRulesOutSafe(t *testing.T) {
	t.Parallel()
	findings := []evidence.Finding{{Fault: "differs: payments", Hazard: "effects", Outcome: evidence.Lost, Warning: true}}
	h, err := migrate.Outline(`{"schema": 1, "setup": {"probes": [{"kind": "exec"}]}}`, findings)
	if err != nil {
		t.Fatal(err)
	}
	if o := verdict.OmissionsOf(h, findings); len(o.Different) != 1 {
		t.Errorf("the omissions are %+v", o)
	}
}

// An old history comes from another person, so no content may crash the migration or the judge.
func FuzzOldHistory(f *testing.F) {
	files, _ := filepath.Glob("testdata/*.json") // the pattern is valid
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if h, err := migrate.ParseHistory(text); err == nil && len(verdict.Findings(h)) < len(h.Trials) {
			t.Error("a trial has no finding")
		}
	})
}

func TestAMissedStepOfSchema3RulesOutSafe(t *testing.T) {
	t.Parallel()
	h, err := migrate.Outline(`{"schema": 3, "course": {"stage": "complete", "untried": ["COMMIT"]}}`, nil)
	if err != nil {
		t.Fatal(err)
	}
	if o := verdict.OmissionsOf(h, nil); !slices.Equal(o.Unaccepted, []string{"missed: COMMIT"}) {
		t.Errorf("the omissions are %+v", o)
	}
}
