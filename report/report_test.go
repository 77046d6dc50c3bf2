package report

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/short"
)

// odd holds CJK, an emoji, and characters that are special to terminals, XML, Markdown and
// GitHub's workflow commands.
const odd = "订单 🧨 \x1b[2J\x00\u009b\x7f \"a\" 'b' ::error::x, 100% <i>|`]]>\r\nnext \xff"

func judged(outcome assert.Outcome, results ...assert.Result) Run {
	return Run{Lab: "kafka/x", Round: 1, Outcome: outcome, Broker: brokers.Origin{Product: "kafka", Provider: "native", Version: "4.4.0"},
		Report: &assert.Report{Product: "kafka", Lab: "x", File: "expected.yaml", Results: results}}
}

func strange() *Document {
	bad := judged(assert.Violated, assert.Result{Name: "fine", Outcome: assert.Held},
		assert.Result{Name: odd, Line: 7, Outcome: assert.Violated, Want: "1", Value: assert.Value{Text: odd}})
	bad.Report.Plain = []string{odd}
	bad.Dir = odd
	return New("0", 1, []Run{bad, {Lab: "kafka/gone", Outcome: Failed, Error: odd}, {Lab: "kafka/left-out", Outcome: assert.Skipped, Skip: odd}})
}

func written(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var b strings.Builder
	if err := write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// Every format escapes special characters and preserves readable text.
func TestStrangeCharacters(t *testing.T) {
	d := strange()
	formats := map[string]string{"JSON": written(t, d.JSON), "JUnit": written(t, d.JUnit), "summary": written(t, d.Summary),
		"annotations": strings.Join(d.Annotations("/", ""), "\n")}
	for name, text := range formats {
		for _, c := range "\x00\x1b\x7f\u009b\r" {
			if strings.ContainsRune(text, c) {
				t.Errorf("%s has a raw %q", name, c)
			}
		}
		if !strings.Contains(text, "订单 🧨") || !strings.Contains(text, "u001b[2J") && !strings.Contains(text, "u001b&#91;2J") {
			t.Errorf("%s lacks the readable text: %s", name, text)
		}
	}
	var back Document
	if err := json.Unmarshal([]byte(formats["JSON"]), &back); err != nil || back.Runs[0].Dir != strings.ToValidUTF8(odd, "\ufffd") {
		t.Errorf("JSON came back as %q: %v", back.Runs[0].Dir, err)
	}
	var x suites
	if err := xml.Unmarshal([]byte(formats["JUnit"]), &x); err != nil {
		t.Fatal(err)
	}
	if x.Tests != 4 || x.Failures != 1 || x.Errors != 1 || x.Skipped != 1 || !strings.Contains(x.Suites[0].Cases[1].Failure.Text, "]]>") {
		t.Errorf("JUnit came back as %+v", x)
	}
	if rows := strings.Count(formats["summary"], "\n"); rows != 1+2+3 || strings.Contains(formats["summary"], "<i>") {
		t.Errorf("the table has %d lines: %s", rows, formats["summary"])
	}
}

// Each lab that did not hold gets a single-line annotation, located at the assertion if the
// file is in the checkout.
func TestAnnotations(t *testing.T) {
	root := t.TempDir()
	t.Chdir(root)
	if err := os.WriteFile("expected.yaml", nil, 0o644); err != nil {
		t.Fatal(err)
	}
	lines := strange().Annotations(root, "")
	if len(lines) != 2 {
		t.Fatalf("%d annotations: %q", len(lines), lines)
	}
	if !strings.HasPrefix(lines[0], "::error file=expected.yaml,line=7,title=kafka/x%3A FAIL::") || strings.ContainsAny(lines[0], "\r\n") ||
		!strings.Contains(lines[0], "100%25") || !strings.Contains(lines[0], "%0Anext") {
		t.Errorf("%q", lines[0])
	}
	if !strings.HasPrefix(lines[1], "::error title=kafka/gone%3A ERROR::") {
		t.Errorf("%q", lines[1])
	}
	if lines := strange().Annotations(filepath.Join(root, "elsewhere"), ""); strings.Contains(lines[0], "file=") {
		t.Errorf("a file outside the checkout: %q", lines[0])
	}
}

// Every format names a lab whose verdicts differ. A run without a verdict does not make a lab
// unstable.
func TestUnstable(t *testing.T) {
	first, second := judged(assert.Held), judged(assert.Violated, assert.Result{Name: "n", Outcome: assert.Violated})
	second.Round = 2
	d := New("0", 1, []Run{first, second, {Lab: "kafka/x", Round: 3, Outcome: Failed, Error: "no broker"}})
	for name, text := range map[string]string{"JSON": written(t, d.JSON), "JUnit": written(t, d.JUnit), "summary": written(t, d.Summary),
		"annotations": strings.Join(d.Annotations("/", ""), "\n")} {
		if !strings.Contains(text, "unstable") {
			t.Errorf("%s: %s", name, text)
		}
	}
	interrupted := judged(assert.Inconclusive)
	interrupted.Outcome, interrupted.Error = Failed, "interrupted"
	if d := New("0", 3, []Run{first, interrupted, {Lab: "kafka/x", Outcome: Failed}}); len(d.Unstable) != 0 {
		t.Errorf("%v", d.Unstable)
	}
}

// TestManyAssertions reports 10,000 failed assertions.
func TestManyAssertions(t *testing.T) {
	short.Skip(t)
	var results []assert.Result
	for i := range 10_000 {
		results = append(results, assert.Result{Name: fmt.Sprintf("a%d", i), Outcome: assert.Violated, Evidence: make([]assert.Evidence, 20)})
	}
	d := New("0", 1, []Run{judged(assert.Violated, results...)})
	if n := strings.Count(written(t, d.JUnit), "<failure "); n != len(results) {
		t.Errorf("%d failures", n)
	}
	written(t, d.JSON)
	// GitHub limits a summary to 1 MiB and an annotation to 64 KiB.
	if s, a := written(t, d.Summary), d.Annotations("/", ""); len(s) > 1<<20 || len(a) != 1 || len(a[0]) > 64<<10 {
		t.Errorf("%d bytes of summary, %d annotations", len(s), len(a))
	}
}

// The document matches its schema, and each field has a single type.
func TestSchema(t *testing.T) {
	b, err := Schema()
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(b), `"null"`) {
		t.Error("a field can be null")
	}
	var s jsonschema.Schema
	if err := json.Unmarshal(b, &s); err != nil {
		t.Fatal(err)
	}
	r, err := s.Resolve(nil)
	if err != nil {
		t.Fatal(err)
	}
	full := judged(assert.Violated)
	b, err = os.ReadFile("../assert/testdata/reports/no-dedupe.json")
	if err == nil {
		err = json.Unmarshal(b, full.Report)
	}
	if err != nil || len(full.Report.Account) == 0 {
		t.Fatalf("validate a full report: %v", err)
	}
	for _, d := range []*Document{strange(), New("0", 1, []Run{full})} {
		var v any
		if err := json.Unmarshal([]byte(written(t, d.JSON)), &v); err != nil {
			t.Fatal(err)
		}
		if err := r.Validate(v); err != nil {
			t.Error(err)
		}
	}
}

func TestAnnotationsBeyondGitHubsLimitAreCounted(t *testing.T) {
	d := &Document{}
	for i := range 25 {
		d.Runs = append(d.Runs, Run{Lab: fmt.Sprint("kafka/lab-", i), Outcome: Failed})
	}
	lines := d.Annotations("/", "ci.yml")
	if len(lines) != 10 || !strings.HasPrefix(lines[9], "::error file=ci.yml,line=1,title=16 more failures::") {
		t.Errorf("%q", lines)
	}
}
