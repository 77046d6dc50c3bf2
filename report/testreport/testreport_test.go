package testreport

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

func load(t *testing.T, name string) *Test {
	t.Helper()
	test, err := Load("../../servicetest/verdict/testdata/" + name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	return test
}

func document(test *Test, runs []*evidence.Run) *report.Document {
	return test.Document(runs, func(assert.Outcome) int { return 0 })
}

func TestSummary(t *testing.T) {
	const (
		once   = "left every message handled once"
		others = "; not tried: shutdown, connection, errors, instances, slow, resend, malformed, poison"
	)
	for name, want := range map[string]string{
		"safe":           "SAFE: 1 of 1 fault " + once + others,
		"only":           "PASSED: 1 of 1 fault " + once + others,
		"skipped":        "NOT SAFE: 1 of 1 fault lost a message" + others,
		"hangs":          "NOT SAFE: 1 of 1 fault left the program stuck" + others,
		"reordered":      "NOT SAFE: 1 of 1 fault reordered messages" + others,
		"stuck-and-lost": "NOT SAFE: 1 of 1 fault left the program stuck and lost a message" + others,
		"accepted":       "PASSED: 1 fault found only tolerated defects" + others + "; 1 tolerated",
		"event-repeated": "SAFE: 1 of 1 fault " + once + others + "; warning, an event was repeated",

		"post-without-key": "NOT SAFE: effects, repeated: POST /charges" + others,
		"worker-lost": "SAFE: 1 fault found no defect" +
			"; conditions: workers; not tried: crash, shutdown, connection, errors, instances, slow, resend, malformed, poison",
		"baseline-empty-probe": "INCONCLUSIVE: no fault was tried, because the baseline run failed: " +
			`the probe "exec: cat ledger" shows none of the messages`,
	} {
		t.Run(name, func(t *testing.T) {
			test := load(t, name)
			if got := document(test, test.Runs()).Test.Summary; got != want {
				t.Errorf("the summary is\n%s, want\n%s", got, want)
			}
		})
	}
}

func TestSavedFoldersAgreeWithTheHistory(t *testing.T) {
	test, root := load(t, "mapped-file"), t.TempDir()
	test.Dir = filepath.Join(root, test.Lab.ID)
	saved, err := test.Save(root, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := document(test, test.Runs()), document(test, saved); !reflect.DeepEqual(got, want) {
		t.Errorf("the history gives\n%+v, and the folders give\n%+v", got, want)
	}
	for i, run := range saved {
		read, err := evidence.LoadRun(run.Dir, false)
		if err != nil || read.Altered != nil || read.Record.Finding.Outcome != test.Findings[i].Outcome {
			t.Errorf("%s: %+v, %v", run.Dir, read, err)
		}
		if _, err := os.Stat(run.Record.Finding.Lab); err != nil {
			t.Error(err)
		}
	}
}

// The password is a part of a destination, a fault's name, an accepted failure and a message's ID.
func TestHiddenHistoryKeepsItsVerdict(t *testing.T) {
	for name, password := range map[string]string{
		"event-lost": "paid", "accepted": "the ack", "allowed": "duplicated", "skipped": "kill", "redone": "order-2",
	} {
		t.Run(name, func(t *testing.T) {
			test := load(t, name)
			var before, hidden, after bytes.Buffer
			original, findings := test.History, test.Findings
			err := original.JSON(&before)
			test.Hide(secret.New([]string{"DB_PASSWORD=" + password}, test.Lab), nil, nil)
			h := test.History
			if err != nil || h.JSON(&hidden) != nil || original.JSON(&after) != nil ||
				before.String() != after.String() {
				t.Fatalf("the filter has changed the original, or a history cannot be written (%v)", err)
			}
			ownWord := name == "allowed" || name == "skipped"
			if !ownWord && strings.Contains(hidden.String(), password) {
				t.Errorf("the history has the password:\n%s", &hidden)
			}
			if h, err = migrate.ParseHistory(hidden.Bytes()); err != nil {
				t.Fatal(err)
			}
			for i, got := range verdict.Findings(h) {
				if want := findings[i]; got.Cause != want.Cause || got.Tolerated != want.Tolerated {
					t.Errorf("the finding is %+v, want %+v", got, want)
				}
			}
		})
	}
}

func TestHiddenVerbIsNoWrite(t *testing.T) {
	test := load(t, "safe")
	p := &test.History.Profile
	p.One = slices.DeleteFunc(p.One, moment.Moment.Works)
	test.Hide(secret.New([]string{"DB_PASSWORD=livery"}, test.Lab), nil, nil)
	h := test.History
	if got := verdict.Of(verdict.Findings(h)); got != assert.Inconclusive {
		t.Errorf("a test without a visible write is %s", got)
	}
}

func TestHugeCountGivesFewLines(t *testing.T) {
	lines := load(t, "redone").probeLines(&evidence.Finding{Messages: []evidence.Handled{{ID: "a", Times: 50_000}}})
	if last := lines[len(lines)-1]; len(lines) > mostRows+1 || last.Get("business_rows") != "50000" {
		t.Errorf("%d lines, of which the last is %s", len(lines), last.Text)
	}
}

func TestReportShowsTheGuesses(t *testing.T) {
	test := load(t, "timer-commit")
	test.History.Profile.Guesses = history.Guesses{OwnOffsets: true}
	got := strings.Join(document(test, test.Runs()).Test.Guesses, "\n")
	for _, want := range []string{"keeps its own offsets", "period is at most 5s"} {
		if !strings.Contains(got, want) {
			t.Errorf("the guesses lack %q:\n%s", want, got)
		}
	}
}

func TestTheVerdictNamesAnUpdateThatFindsNoRow(t *testing.T) {
	for insert, want := range map[string]bool{"INSERT INTO topups": true, "INSERT INTO wallets": false} {
		test := load(t, "safe")
		test.History.Profile.One = moment.Line{
			{Verb: moment.Send, Operation: "UPDATE wallets SET balance", Unchanged: true}, {Verb: moment.Send, Operation: insert},
		}
		if summary := test.summary(); strings.Contains(summary, "; changed no row: UPDATE wallets") != want {
			t.Errorf("with %s: %s", insert, summary)
		}
	}
}

func TestAnInterruptBeforeTheFirstFault(t *testing.T) {
	test := load(t, "safe")
	h := test.History
	h.Trials, h.Course.Interrupted = h.Trials[:1], true
	h.Messages = slices.DeleteFunc(h.Messages, func(m history.Message) bool { return m.Trial > 0 })
	const want = "INCONCLUSIVE: no fault had come to its end"
	if got := Judge(h, test.Lab, test.Dir).summary(); !strings.HasPrefix(got, want) || !strings.Contains(got, "interrupted") {
		t.Errorf("the summary is %q", got)
	}
}
