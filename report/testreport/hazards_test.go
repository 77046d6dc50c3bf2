package testreport

import (
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

func written(t *testing.T, write func(io.Writer, report.Width) error) string {
	t.Helper()
	var b strings.Builder
	if err := write(&b, report.Unlimited); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// eachHistory checks the document of every saved history. The labs are on disk, so the summary
// of a failure has its path.
func eachHistory(t *testing.T, check func(*testing.T, *report.Document)) {
	t.Helper()
	files, err := filepath.Glob("../../servicetest/verdict/testdata/*.json")
	if err != nil || len(files) == 0 {
		t.Fatalf("there are no histories (%v)", err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".json")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test, root := load(t, name), t.TempDir()
			test.Dir = filepath.Join(root, test.Lab.ID)
			runs, err := test.Save(root, nil)
			if err != nil {
				t.Fatal(err)
			}
			check(t, document(test, runs))
		})
	}
}

func TestEveryHistory(t *testing.T) {
	eachHistory(t, func(t *testing.T, d *report.Document) {
		t.Helper()
		checkLastLine(t, d)
		checkLimits(t, d)
		for _, text := range []string{written(t, d.GlanceFor), written(t, d.TableFor)} {
			if !strings.HasSuffix(text, "\n"+d.Test.LastLine+"\n") {
				t.Errorf("the verdict is not the last line:\n%s", text)
			}
			if d.Test.Outcome == assert.Held && strings.Contains(text, "To fix:") {
				t.Errorf("a test that has passed has something to fix:\n%s", text)
			}
		}
	})
}

func checkLastLine(t *testing.T, d *report.Document) {
	t.Helper()
	line := d.Test.Summary
	word := map[assert.Outcome]string{
		assert.Held: report.Passing(d.Test.Partial), assert.Violated: "NOT SAFE", assert.Inconclusive: "INCONCLUSIVE",
	}[d.Test.Outcome]
	if last := d.Test.LastLine; !strings.HasPrefix(last, word+": ") || utf8.RuneCountInString(last) > 100 {
		t.Errorf("the last line must start with %s and have at most 100 characters: %s", word, last)
	}
	if !strings.HasPrefix(line, word+": ") {
		t.Errorf("the summary does not start with %s: %s", word, line)
	}
	if strings.Contains(line, "…") {
		t.Errorf("the summary is cut: %s", line)
	}
	if d.Test.Outcome == assert.Violated && !strings.Contains(line, ": mqlab run ") {
		t.Errorf("the summary names no lab: %s", line)
	}
}

// checkLimits compares the lists of the summary with the findings and the hazards.
func checkLimits(t *testing.T, d *report.Document) {
	t.Helper()
	var conditions []string
	for _, h := range d.Test.Hazards {
		if slices.ContainsFunc(d.Runs, func(r report.Run) bool {
			return r.Report.Finding.Hazard == h.ID && r.Report.Finding.Condition != ""
		}) {
			conditions = append(conditions, h.ID)
		}
	}
	if !slices.Equal(d.Test.Conditions, conditions) {
		t.Errorf("the conditions are %v, want %v", d.Test.Conditions, conditions)
	}
	untried := withStatus(d.Test.Hazards, report.StatusNotTried)
	for name, ids := range map[string][]string{"conditions": conditions, "not tried": untried} {
		var got string
		if m := regexp.MustCompile(`; ` + name + `: ([a-z, ]+)`).FindStringSubmatch(d.Test.Summary); m != nil {
			got = m[1]
		}
		if want := strings.Join(ids, ", "); got != want {
			t.Errorf("the summary must say %q after %q: %s", want, name, d.Test.Summary)
		}
	}
}

func TestGlance(t *testing.T) {
	for name, want := range map[string]string{
		"raced": `
  Found by: frozen before INSERT INTO ledger

two instances: 1 of 1 fault duplicated a message
`,
		"worker-lost": `
CONDITION  the end of a worker at the write loses a message

  -- its worker process had died --
  failed       write ledger

  Result: acknowledged although its worker process had died
  Probe: exec: cat ledger
  Safe only if: no child process ends before its parent
  Remedy: requeue a message whose worker has died
`,
		"accepted": `
crashes: 1 of 1 fault failed, tolerated
    a crash before the ack: tolerated: duplicated: handled 2 times (probe: exec: cat ledger)
`,
		"dead-letter-after-error": `
ok: errors, side effects, broker trouble
    error at write ledger: order-2 was set aside in orders.dlq
`,
		"transient-queue": "\nCONDITION  a queue that is not durable\n",
		"safe":            "\nok: crashes, side effects, broker trouble\nnot tried: shutdowns, ",
	} {
		t.Run(name, func(t *testing.T) {
			test := load(t, name)
			if got := written(t, document(test, test.Runs()).GlanceFor); !strings.Contains(got, want) {
				t.Errorf("the text lacks%s\n\n%s", want, got)
			}
		})
	}
}

func TestStrictMakesOnlyItsOwnConditionCount(t *testing.T) {
	for name, hazard := range map[string]fault.Hazard{
		"reject-after-error": fault.Errors, "race-on-local-files": fault.Instances, "worker-lost": fault.Workers,
		"new-id": fault.Resend, "malformed-circles": fault.Malformed,
		"transient-event": fault.Broker,
	} {
		t.Run(name, func(t *testing.T) {
			test := load(t, name)
			judge := func(strict ...fault.Hazard) *report.Test {
				test.History.Setup.Choice.Strict = strict
				again := Judge(test.History, test.Lab, test.Dir)
				return document(again, again.Runs()).Test
			}
			others := slices.DeleteFunc(fault.Hazards(), func(h fault.Hazard) bool { return h == hazard })
			want := []string{string(hazard)}
			if got := judge(others...); got.Outcome != assert.Held || !slices.Equal(got.Conditions, want) {
				t.Errorf("with the other hazards: %s", got.Summary)
			}
			got := judge(hazard)
			if failed := withStatus(got.Hazards, report.StatusFailed); got.Outcome != assert.Violated ||
				got.Conditions != nil || !slices.Equal(failed, want) {
				t.Errorf("with its own hazard, %v have failed: %s", failed, got.Summary)
			}
		})
	}
}

func TestAShortenedTestCallsNoHazardOK(t *testing.T) {
	for name, shorten := range map[string]func(*history.History){
		"crash": func(h *history.History) {
			h.Course.Stage, h.Course.Interrupted = history.Faults, true
		},
		"effects": func(h *history.History) {
			h.Trials = append(h.Trials, history.Trial{Kind: fault.FailWrite.ID, NotTried: history.LeftOutByOnly})
		},
	} {
		test := load(t, "safe")
		shorten(test.History)
		hazards := Judge(test.History, test.Lab, test.Dir).hazards()
		if got := withStatus(hazards, report.StatusPartlyTried); !slices.Equal(got, []string{name}) {
			t.Errorf("%v are partly tried, want %s: %+v", got, name, hazards)
		}
	}
}
