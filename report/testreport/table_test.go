package testreport

import (
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestAnEmptyCellIsNamedWithItsLine(t *testing.T) {
	test := load(t, "safe")
	h, cleared := test.History, history.Cell{State: history.Cleared}
	h.Table = history.Table{{Step: "COMMIT", Occasion: history.FirstMessage, Position: 1, Crash: cleared, Error: history.Cell{State: history.Empty}}}
	h.FirstSites = []history.Site{{Moments: []int{1}, Frames: []moment.Frame{{File: "app.py", Line: 12}}}}
	h.State.Untouched = []string{"refunds"}
	d := document(test, test.Runs()).Test
	text := strings.Join(slices.Concat(d.Scope, d.Limits, []string{d.LastLine}), "\n")
	for _, want := range []string{"never changed: refunds", "first message, COMMIT at app.py:12 (error)", "\nPASSED"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in:\n%s", want, text)
		}
	}
}
