package output

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/history"
)

// place is the name by which a user ignores an exception that plays no part in the program's work.
const place = "output"

// Run is what a program has printed while it handled some messages.
type Run struct {
	Text     string
	Messages int
}

// RunOf joins the output of some trials.
func RunOf(messages int, trials ...map[string]*launch.Tail) Run {
	run := Run{Messages: messages}
	for _, trial := range trials {
		for _, tail := range trial {
			run.Text += string(*tail) + "\n"
		}
	}
	return run
}

// Failing returns a gap if the program reports an exception for every message. A handler that always fails halfway
// leaves the same with and without a fault, and the faults never meet the rest of its work.
func (f Filter) Failing(test *labs.Test, first Run, others ...Run) []history.Gap {
	line := thrownForEach(first, others...)
	if line == "" || test.Exempts(place) {
		return nil
	}
	why := fmt.Sprintf("the program prints %.200q for every message, so it may do only a part of its work", f.Text(line))
	return []history.Gap{{Place: place, Why: why, Differs: true}}
}

// thrownForEach returns an exception that all runs have printed equally often for each of their messages, or "". The
// errors of a start or of a timer do not follow the number of messages.
func thrownForEach(first Run, others ...Run) string {
	counts := make([]map[string]int, len(others)+1)
	runs := append([]Run{first}, others...)
	for i, run := range runs {
		counts[i] = map[string]int{}
		for _, line := range complaints(run.Text) {
			counts[i][moment.General(line)]++
		}
	}
	for _, line := range complaints(first.Text) {
		kind := moment.General(line)
		each := counts[0][kind] / max(1, first.Messages)
		var printed, expected []int
		for i, run := range runs {
			printed, expected = append(printed, counts[i][kind]), append(expected, each*run.Messages)
		}
		if thrown().MatchString(line) && slices.Equal(printed, expected) {
			return strings.TrimSpace(line)
		}
	}
	return ""
}
