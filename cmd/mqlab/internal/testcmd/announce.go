package testcmd

import (
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/report/timeline"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// announcer prints each defect whole while the test goes on.
type announcer struct {
	*Tester
	lab *scenario.Lab

	mu    sync.Mutex
	shown []report.Defect
}

// announce prints the defects of an unfinished test that it has not printed yet.
func (n *announcer) announce(soFar *history.History, filter *secret.Filter) {
	n.mu.Lock()
	defer n.mu.Unlock()
	t := testreport.Judge(soFar, new(*n.lab), "")
	t.Hide(filter, os.Environ(), nil)
	d := t.Document(t.Runs(), exit.CodeOf)
	for _, found := range d.Defects(d.Test.Name) {
		if !found.Fails() || slices.ContainsFunc(n.shown, found.SharesFaultWith) {
			continue
		}
		n.shown = append(n.shown, found)
		var text strings.Builder
		for _, line := range found.Preview(report.Width(timeline.ColumnsOf(n.Err))) {
			text.WriteString(source.Printable(line, ' ') + "\n")
		}
		n.Status("")
		n.Say("\n%s", &text)
	}
}

// above returns the defects that a reader of the report has just seen, because it goes to the same terminal.
func (n *announcer) above() []report.Defect {
	_, isOut := n.Screen()
	if _, isErr := timeline.ScreenOf(n.Err); !isOut || !isErr {
		return nil
	}
	return n.shown
}
