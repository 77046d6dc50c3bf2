package report

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
)

func TestTheWorstDefectComesFirst(t *testing.T) {
	t.Parallel()
	var d Document
	for _, o := range []evidence.Outcome{evidence.Duplicated, evidence.Lost} {
		d.Runs = append(d.Runs, Run{Report: &assert.Report{Finding: &evidence.Finding{Outcome: o}}, Story: &Story{Gaps: []string{string(o)}}})
	}
	if got := d.Defects(""); len(got) != 2 || got[0].Outcome != evidence.Lost {
		t.Errorf("the first of %d defects is %s", len(got), got[0].Word())
	}
}

func TestADefectFitsItsScreen(t *testing.T) {
	t.Parallel()
	long, place := strings.Repeat("INSERT 注文, ", 12)+"COMMIT", moment.Frame{File: "src/main/java/com/shop/AVeryLongNameForTheOrderService.java", Line: 7}
	place.First, place.Code = 7, []string{"save(\x1b[2J" + long + ")"}
	d := Defect{Finding: &evidence.Finding{Outcome: evidence.Lost, Reason: long, Advice: long}, Story: &Story{
		Title: long, Place: &place, Steps: []Step{{Frames: []moment.Frame{place}}}, Diff: []Change{{Place: "orders", Want: long}},
		Comparison: &Comparison{Left: "without", Right: "with", Rows: []Row{{Place: &place, Left: long, Right: long}, {Event: long}}},
	}}
	for _, width := range []Width{80, 120} {
		lines := d.linesFor(width)
		for _, line := range lines {
			if columns(line) > int(width) || strings.Contains(line, "\x1b") {
				t.Errorf("%d columns cannot show %q", width, line)
			}
		}
		if text := strings.Join(lines, "\n"); strings.Count(text, "COMMIT") < 7 || !strings.Contains(text, place.String()) {
			t.Errorf("%d columns have lost a text:\n%s", width, text)
		}
	}
}

func TestOneDefectIsOneFinding(t *testing.T) {
	t.Parallel()
	var d Document
	add := func(name, condition, advice string, story Story) {
		f := &evidence.Finding{Fault: name, Hazard: name, Outcome: evidence.Lost, Condition: condition, Warning: condition != "", Advice: advice}
		d.Runs = append(d.Runs, Run{Report: &assert.Report{Finding: f}, Story: &story})
	}
	add("truncated", "well formed", "dead-letter it", Story{Family: "crash-loop"})
	add("unknown", "no poison", "dead-letter it", Story{Family: "circles"})
	add("batch", "", "", Story{Family: "skipped"})
	add("error", "", "retry", Story{Family: "swallowed", Gaps: []string{"a.py:9"}, Intricacy: 1})
	add("crash", "", "one transaction", Story{Family: "skipped", Gaps: []string{"a.py:9"}})
	add("elsewhere", "", "one transaction", Story{Family: "skipped", Gaps: []string{"b.py:4"}})
	got := ""
	for _, defect := range d.Defects("") {
		got += fmt.Sprintln(defect.Word(), defect.Account())
	}
	want := `LOST [To fix: one transaction Found by: crash; and 2 more (error, batch)]
LOST [To fix: one transaction Found by: elsewhere]
CONDITION [Safe only if: well formed Safe only if: no poison Remedy: dead-letter it Found by: truncated; and 1 more (unknown)]
`
	if got != want {
		t.Errorf("the findings are\n%swant\n%s", got, want)
	}
}

func TestTheResultLeavesOutOnlyWholeClauses(t *testing.T) {
	t.Parallel()
	for reason, want := range map[string]string{
		"n is 1":                            "",
		"handled 2 times: n is 1; a is off": "handled 2 times: a is off",
		"handled 2 times: a is off; n is 1": "handled 2 times: a is off",
		"all the work is there, but n is 1": "all the work is there, but n is 1",
	} {
		d := Defect{Finding: &evidence.Finding{Reason: reason}, Story: &Story{Diff: []Change{{Want: "0", Got: "1", Text: "n is 1"}}}}
		if got := d.result(); got != want {
			t.Errorf("the result is %q, want %q", got, want)
		}
	}
}

func TestAHarmlessCrashPartsTwoDefects(t *testing.T) {
	t.Parallel()
	var d Document
	add := func(name string, story Story) {
		story.Family = "never-returned"
		f := &evidence.Finding{Fault: name, Hazard: name, Outcome: evidence.Lost, Advice: "keep the job"}
		d.Runs = append(d.Runs, Run{Report: &assert.Report{Finding: f}, Story: &story})
	}
	add("fetch", Story{Stretch: 1, InLibrary: true})
	add("batch", Story{})
	add("work", Story{Stretch: 2})
	add("later", Story{Stretch: 2})
	var got []string
	for _, defect := range d.Defects("") {
		got = append(got, defect.foundBy())
	}
	if want := "work; and 1 more (later)|fetch; and 1 more (batch)"; strings.Join(got, "|") != want {
		t.Errorf("the defects are %q, want %q", got, want)
	}
}

func TestAFaultInABatchCountsForADefectWithTheSameDamage(t *testing.T) {
	t.Parallel()
	var d Document
	add := func(name, place string, inBatch bool) {
		f := &evidence.Finding{Fault: name, Hazard: name, Outcome: evidence.Lost, Cause: "event-lost"}
		story := Story{Gaps: []string{name}, Diff: []Change{{Place: place}}, InBatch: inBatch}
		d.Runs = append(d.Runs, Run{Report: &assert.Report{Finding: f}, Story: &story})
	}
	add("handler", "refunds", false)
	add("batch", "refunds", true)
	add("relay", "refunds", false)
	add("other damage", "charges", true)
	var got []string
	for _, defect := range d.Defects("") {
		got = append(got, defect.foundBy())
	}
	if want := "handler; and 1 more (batch)|relay|other damage"; strings.Join(got, "|") != want {
		t.Errorf("the defects are %q, want %q", got, want)
	}
}

func TestALateMessageIsOneDefect(t *testing.T) {
	t.Parallel()
	var d Document
	for _, o := range []evidence.Outcome{evidence.Duplicated, evidence.Lost} {
		d.Runs = append(d.Runs, Run{Report: &assert.Report{Finding: &evidence.Finding{Outcome: o}}, Story: &Story{Overwrite: "orders.status"}})
	}
	if got := d.Defects(""); len(got) != 1 || got[0].Outcome != evidence.Lost {
		t.Errorf("the first of %d defects is %s", len(got), got[0].Word())
	}
}

func TestAConditionDoesNotCountAmongTheFaultsOfAFailure(t *testing.T) {
	t.Parallel()
	condition := Defect{Finding: &evidence.Finding{Hazard: "resend", Outcome: evidence.Lost, Warning: true, Condition: "never"}}
	d := Defect{Finding: &evidence.Finding{Fault: "a crash", Outcome: evidence.Lost}, Story: new(Story), Others: []Defect{condition}}
	if got := d.foundBy(); got != "a crash" {
		t.Errorf("the defect was found by %q", got)
	}
}

func TestAConditionWithinAFailureIsExplainedBelowItsHazard(t *testing.T) {
	t.Parallel()
	run := func(f evidence.Finding) Run {
		return Run{Report: &assert.Report{Finding: &f}, Story: &Story{Title: "an event is lost", Family: "event-lost"}}
	}
	d := Document{Test: new(Test), Runs: []Run{
		run(evidence.Finding{Fault: "no database", Hazard: "errors", Outcome: evidence.Once, Reason: "it was set aside"}),
		run(evidence.Finding{Fault: "no broker", Hazard: "errors", Outcome: evidence.Lost, Warning: true, Condition: "it is short", Reason: "no event"}),
	}}
	if got := d.Remarks(Hazard{ID: "errors"}); len(got) != 1 {
		t.Errorf("the condition is a defect of its own, but the remarks are %q", got)
	}
	d.Runs = append(d.Runs, run(evidence.Finding{Fault: "a crash", Hazard: "crash", Outcome: evidence.Lost, Reason: "no event"}))
	if got := d.Remarks(Hazard{ID: "errors"}); len(got) != 2 || got[0] != `no broker: shows the defect "an event is lost"` {
		t.Errorf("the remarks are %q", got)
	}
}

func TestEachCureIsOneFinding(t *testing.T) {
	t.Parallel()
	count := func(outcome evidence.Outcome, advice []string, stories ...Story) int {
		var d Document
		for i := range stories {
			d.Runs = append(d.Runs, Run{Report: &assert.Report{Finding: &evidence.Finding{Outcome: outcome, Advice: advice[i]}}, Story: &stories[i]})
		}
		return len(d.Defects(""))
	}
	line, other, diff := []string{"at a.py:3"}, []string{"at b.py:9"}, []Change{{Place: "products"}}
	if n := count(evidence.Lost, []string{"ack later", "retry"}, Story{Gaps: line, Family: "acked-early"}, Story{Gaps: line, Family: "error-swallowed"}); n != 2 {
		t.Errorf("two mistakes at one line are %d findings", n)
	}
	if n := count(evidence.Duplicated, []string{"add a key", "add a key"}, Story{Gaps: line, Diff: diff}, Story{Gaps: other, Diff: diff}); n != 1 {
		t.Errorf("one mistake at two lines is %d findings", n)
	}
	later := Story{Gaps: other, Diff: []Change{{Place: "cache"}, {Place: "products"}}}
	if n := count(evidence.Duplicated, []string{"add a key", "add a key"}, Story{Gaps: line, Diff: diff}, later); n != 1 {
		t.Errorf("a later crash that repeats more work makes %d findings", n)
	}
}
