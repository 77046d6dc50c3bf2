package consumertest

import (
	"bytes"
	"slices"
	"time"

	"mqlab/gate/moment"
	"mqlab/gate/wire"
	"mqlab/labs"
)

// message is one message of the test and what the proxy has seen of it.
type message struct {
	labs.Fixture
	trial  *trial
	erased bool // a later fault has removed the message from the probe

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

// publication is a message that the program has published about a message of the test.
type publication struct {
	wire.Publication
	to string // without the parts that differ from message to message
}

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

func (m *message) publish(p wire.Publication) {
	p.Body = bytes.Clone(p.Body)
	m.published = append(m.published, publication{Publication: p, to: moment.General(p.To)})
}

// sentTo returns how often the program has published about the message to each destination.
func (m *message) sentTo() map[string]int {
	times := map[string]int{}
	for _, p := range m.published {
		times[p.to]++
	}
	return times
}

// detours returns the publications that are no events, and so may come back.
func (m *message) detours(events map[string]int) []publication {
	return slices.DeleteFunc(slices.Clone(m.published), func(p publication) bool { return events[p.to] > 0 })
}

// numbersIn returns the numbers of the test's messages in a text. The caller holds the lock.
func (s *session) numbersIn(text []byte) (found []string) {
	for digits := range bytes.FieldsFuncSeq(text, func(r rune) bool { return r < '0' || r > '9' }) {
		if m := s.messages[string(digits)]; m != nil && !slices.Contains(found, m.Number) {
			found = append(found, m.Number)
		}
	}
	return found
}

// mentioned returns the numbers in data, or else the numbers in its labels.
func (s *session) mentioned(data []byte, labels string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if found := s.numbersIn(data); found != nil {
		return found
	}
	return s.numbersIn([]byte(labels))
}
