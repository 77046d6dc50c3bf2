package consumertest

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"time"

	"mqlab/gate/wire"
	"mqlab/labs"
)

// message is one message of the test and what the proxy has seen of it.
type message struct {
	labs.Fixture
	trial   *trial
	suspect bool // not done when its trial ended
	erased  bool // a later fault has removed the message from the probe

	owed        int    // copies that are in the queue or in the program's hands
	body        []byte // as delivered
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
	dropped // by the broker
)

// deliver notes a delivery. fromTested is false for the program's other queues.
func (m *message) deliver(d *wire.Delivery, fromTested bool) {
	m.redelivered = m.redelivered || m.deliveries > 0 && m.trial.struck()
	switch {
	case m.deliveries == 0:
		m.owed, m.body = 1, bytes.Clone(d.Body)
	case d.Redelivered == "true":
		m.owed = max(1, m.owed)
	default:
		m.owed++
		if fromTested {
			m.cameBack(d)
		}
	}
	m.deliveries++
}

// cameBack forgets the publication that has led to a delivery. Such a copy is no event.
func (m *message) cameBack(d *wire.Delivery) {
	found := -1
	for i, p := range m.published {
		if bytes.Equal(p.Body, d.Body) && (found < 0 || m.published[found].To != d.From) {
			found = i
		}
	}
	if found >= 0 {
		m.published = slices.Delete(m.published, found, found+1)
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
