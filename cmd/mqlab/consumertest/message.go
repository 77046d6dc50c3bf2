package consumertest

import (
	"bytes"
	"cmp"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
)

// message is one message of the test and what the proxy has seen of it.
type message struct {
	labs.Fixture
	trial    *trial
	suspect  bool // not done when its trial ended
	erased   bool // a later fault has removed the message from the probe
	overshot bool // a commit beyond the delivered messages has skipped the message
	repeats  int  // rows that later faults have added

	copies      map[wire.Position]*instance // in topics: delivered and not acknowledged, with the instance that got each
	deliveredIn *trial                      // during which the latest delivery came
	owed        int                         // copies that are in the queue or in the program's hands
	body        []byte                      // as delivered
	deliveries  int
	redelivered bool // delivered both before and after the fault
	settled     time.Time
	ending      ending
	work        map[string]bool // the names of the moments that have mentioned the message
	published   []publication   // without the copies that have come back
}

// ending says how a message has left the queue.
type ending int

const (
	unsettled ending = iota
	acked
	ackedStopping // between SIGTERM and the program's end
	autoAcked
	rejected
	dropped    // by the broker
	passedOver // the program went on from a later offset
)

// deliver notes a delivery to an instance. fromTested is false for the program's other queues.
func (m *message) deliver(d *wire.Delivery, to *instance, fromTested bool) {
	m.redelivered = m.redelivered || m.deliveries > 0 && m.trial.struck()
	inTopic := d.At != wire.Position{}
	switch {
	case m.deliveries == 0:
		m.owed, m.body = 1, bytes.Clone(d.Body)
	case m.copies[d.At] != nil, !inTopic && d.Redelivered == "true":
		m.owed = max(1, m.owed)
	default:
		m.owed++
		m.cameBack(d, fromTested)
	}
	if inTopic {
		m.copies[d.At] = to
	}
	m.deliveries++
}

// settle notes that deliveries have left the broker. The deliveries may belong to other messages too.
func (m *message) settle(ds []*wire.Delivery, end ending) {
	for _, d := range ds {
		delete(m.copies, d.At)
	}
	m.owed, m.ending, m.settled = max(len(m.copies), m.owed-1), end, time.Now()
}

func (m *message) heldBy(i *instance) bool {
	return slices.Contains(slices.Collect(maps.Values(m.copies)), i)
}

// cameBack finds the publication that has led to a delivery. A copy in the tested queue is no event.
func (m *message) cameBack(d *wire.Delivery, fromTested bool) {
	found := -1
	for i, p := range m.published {
		mayLead := !p.read && (d.At == wire.Position{} || p.To == d.From) // only a queue gets messages from elsewhere
		searching := found < 0 || m.published[found].To != d.From
		matches := mayLead && bytes.Equal(p.Body, d.Body)
		if matches && searching {
			found = i
		}
	}
	switch {
	case found < 0:
	case fromTested:
		m.published = slices.Delete(m.published, found, found+1)
	case m.published[found].To == d.From:
		m.published[found].read = true
	}
}

// occurrences returns the numbers of the test's messages in a text, each as often as it occurs.
// The caller holds the lock.
func (s *session) occurrences(text []byte) (found []string) {
	for digits := range bytes.FieldsFuncSeq(text, func(r rune) bool { return r < '0' || r > '9' }) {
		width := cmp.Or(s.padded, len(digits))
		for ; len(digits) >= width; digits = digits[1:] {
			if m := s.messages[string(digits[:width])]; m != nil {
				found = append(found, m.Number)
				break
			}
		}
	}
	return found
}

// touchesDigit matches a template such as 0000-000{n}, whose number is a part of a longer number.
var touchesDigit = regexp.MustCompile(`\d\{n\}|\{n\}\d`)

func distinct(numbers []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(numbers)))
}

// mentioned returns the numbers in data, or else the numbers in its labels.
func (s *session) mentioned(data []byte, labels string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if found := distinct(s.occurrences(data)); found != nil {
		return found
	}
	return distinct(s.occurrences([]byte(labels)))
}
