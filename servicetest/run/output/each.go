package output

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// place is the name by which a user ignores an exception that plays no part in the program's work.
const place = "output"

// Run is what a program has printed while it handled some messages.
type Run struct {
	Text     string
	Messages int
	Starts   int
}

// RunOf joins the output of some trials.
func RunOf(messages, starts int, trials ...map[string]*launch.Tail) Run {
	run := Run{Messages: messages, Starts: starts}
	for _, trial := range trials {
		for _, tail := range trial {
			run.Text += string(*tail) + "\n"
		}
	}
	return run
}

// Failing returns a gap if the program reports an exception for every message. A handler that always fails halfway
// leaves the same with and without a fault, and the faults never meet the rest of its work.
func Failing(hide func(string) string, test *scenario.Test, first Run, others ...Run) []history.Gap {
	line := thrownForEach(first, others...)
	if line == "" || test.Exempts(place) {
		return nil
	}
	why := fmt.Sprintf("the program prints %.200q for every message, so it may do only a part of its work", hide(line))
	return []history.Gap{{Place: place, Why: why, Differs: true}}
}

// thrownForEach returns an exception that all runs have printed equally often for each of their messages, or "". The
// errors of a start or of a timer do not follow the number of messages.
func thrownForEach(first Run, others ...Run) string {
	counts := map[string][]int{}
	runs := append([]Run{first}, others...)
	for i, run := range runs {
		for _, line := range complaints(run.Text) {
			kind := moment.General(line)
			if counts[kind] == nil {
				counts[kind] = make([]int, len(runs))
			}
			counts[kind][i]++
		}
	}
	for _, line := range complaints(first.Text) {
		if thrown().MatchString(line) && followsMessages(counts[moment.General(line)], runs) {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

// followsMessages reports whether every message adds the same amount to a run's count. The starts may add to it too,
// because the code that fails for a message may also run at a start. Only runs with different numbers of messages
// per start can show that.
func followsMessages(counts []int, runs []Run) bool {
	first := runs[0]
	tellsThemApart := func(r Run) bool { return r.Messages*first.Starts != first.Messages*r.Starts }
	for perMessage := counts[0] / max(1, first.Messages); perMessage > 0; perMessage-- {
		perStart := (counts[0] - perMessage*first.Messages) / max(1, first.Starts)
		fits := func(count int, r Run) bool { return count == perMessage*r.Messages+perStart*r.Starts }
		if slices.EqualFunc(counts, runs, fits) {
			return perStart == 0 || slices.ContainsFunc(runs, tellsThemApart)
		}
	}
	return false
}
