package output

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
)

// Run is what a program has printed while it handled some messages.
type Run struct {
	Text     string
	Messages int
}

// ThrownForEach returns an exception that each run has printed once for each of its messages, or "". The errors of a
// start or of a timer do not follow the number of messages.
func ThrownForEach(first Run, others ...Run) string {
	counts := make([]map[string]int, len(others)+1)
	runs := append([]Run{first}, others...)
	for i, run := range runs {
		counts[i] = map[string]int{}
		for _, line := range complaints(run.Text) {
			counts[i][moment.General(line)]++
		}
	}
	for _, line := range complaints(first.Text) {
		var times, messages []int
		for i, run := range runs {
			times, messages = append(times, counts[i][moment.General(line)]), append(messages, run.Messages)
		}
		if thrown().MatchString(line) && slices.Equal(times, messages) {
			return strings.TrimSpace(line)
		}
	}
	return ""
}
