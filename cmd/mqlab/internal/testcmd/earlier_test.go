package testcmd

import (
	"fmt"
	"testing"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/servicetest/progress"
)

func TestTheNextTestSaysWhatHasBecomeOfADefect(t *testing.T) {
	t.Parallel()
	loss := report.Defect{Finding: &evidence.Finding{Fault: "before COMMIT", Outcome: evidence.Lost}, Story: &report.Story{Place: &moment.Frame{File: "a.py", Line: 3}}}
	for outcome, want := range map[evidence.Outcome]string{
		evidence.Once: "cured: LOST at a.py:3", evidence.Lost: "still there: LOST at a.py:3", evidence.NotReached: "",
		evidence.Duplicated: "now duplicated instead: LOST at a.py:3",
	} {
		var got string
		e := earlierDefects{note: func(format string, args ...any) { got += fmt.Sprintf(format, args...) }, defects: []report.Defect{loss}}
		show := e.following(func(progress.Progress) {})
		show(progress.Progress{Phase: progress.Injected, Finding: evidence.Finding{Fault: "before the ack", Outcome: evidence.Once}})
		if show(progress.Progress{Phase: progress.Injected, Finding: evidence.Finding{Fault: "before COMMIT", Outcome: outcome}}); got != want {
			t.Errorf("after %s: got %q, want %q", outcome, got, want)
		}
	}
}
