package report

import (
	"fmt"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs/evidence"
)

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
