package explore

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/probe"
)

var longNumber = regexp.MustCompile(`\d{9,}`)

// leftovers recognizes what earlier tests have left in a queue or a database.
type leftovers struct {
	scenario *labs.Scenario
	numbers  *probe.Matcher // does not change once the program has started
}

func newLeftovers(sc *labs.Scenario, numbers []string) leftovers {
	l := leftovers{sc, probe.NewMatcher(sc)}
	for _, n := range numbers {
		l.numbers.Add(n)
	}
	return l
}

// mention reports whether data has the number of an earlier test's message.
func (l leftovers) mention(data []byte) bool { return l.numbers.Find(data) != nil }

// include reports whether an earlier test has sent a message. That test may have run on another machine,
// so a message also counts if the scenario generates it, with the same ID and the same key.
func (l leftovers) include(m brokers.Message) bool {
	for _, digits := range longNumber.FindAllString(m.ID, -1) {
		n, err := strconv.ParseInt(digits, 10, 32)
		ours := l.scenario.Generate("", n).Message()
		sameLabels := strings.HasPrefix(m.ID, ours.ID) && m.Key == ours.Key
		if err == nil && sameLabels && bytes.HasPrefix(ours.Body, m.Body) { // the body may be truncated
			l.numbers.Add(digits)
		}
	}
	return l.mention(wire.Unzipped(m.Body)) || l.mention([]byte(labelsOf(m)))
}

// labelsOf joins the texts that a message carries beside its body.
func labelsOf(m brokers.Message) string {
	return strings.Join(slices.AppendSeq([]string{m.ID, m.Key, m.CorrelationID}, maps.Values(m.Headers)), " ")
}
