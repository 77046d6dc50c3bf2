package protect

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

// EarlierTests recognizes what earlier tests have left in a queue or a database.
type EarlierTests struct {
	scenario *labs.Scenario
	numbers  *probe.Matcher // does not change once the program has started
}

// NewEarlierTests takes the numbers that earlier tests have sent.
func NewEarlierTests(sc *labs.Scenario, numbers []string) EarlierTests {
	l := EarlierTests{sc, probe.NewMatcher(sc)}
	for _, n := range numbers {
		l.numbers.Add(n)
	}
	return l
}

// Mention reports whether data has the number of an earlier test's message.
func (l EarlierTests) Mention(data []byte) bool { return l.numbers.Find(data) != nil }

// include reports whether an earlier test has sent a message. That test may have run on another machine,
// so a message also counts if the scenario generates it, with the same ID and the same key.
func (l EarlierTests) include(m brokers.Message) bool {
	for _, digits := range longNumber.FindAllString(m.ID, -1) {
		n, err := strconv.ParseInt(digits, 10, 32)
		ours := l.scenario.Generate("", n).Message()
		sameLabels := strings.HasPrefix(m.ID, ours.ID) && m.Key == ours.Key
		if err == nil && sameLabels && bytes.HasPrefix(ours.Body, m.Body) { // the body may be truncated
			l.numbers.Add(digits)
		}
	}
	return l.Mention(wire.Unzipped(m.Body)) || l.Mention([]byte(labelsOf(m)))
}

// labelsOf joins the texts that a message carries beside its body.
func labelsOf(m brokers.Message) string {
	return strings.Join(slices.AppendSeq([]string{m.ID, m.Key, m.CorrelationID}, maps.Values(m.Headers)), " ")
}
