// Package traffic holds what the proxy sees between the broker and the program: the subscriptions, and for each
// message its deliveries, the later messages of its life cycle, and the program's publications about it.
package traffic

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Log holds the traffic of a message, and keeps the counts of its history.Message up to date.
type Log struct {
	*history.Message
	Body   []byte // of the first delivery
	Coming int    // the copies that mqlab has sent and the proxy has not seen

	id       string          // of the first delivery
	read     map[digest]bool // the bodies of all deliveries
	returns  int             // the current series; see Returns
	bodies   [][]byte        // of Published
	ownEvent bool            // the program has published the message itself

	cycle    bool      // the message has several parts
	sent     []int     // the parts that have gone to the source
	arrivals []arrival // of those parts, in the same order
}

type digest = [sha256.Size]byte

// Of returns the empty log of a message.
func Of(m *history.Message) Log { return Log{Message: m, read: map[digest]bool{}} }

// HasPosition reports whether a delivery comes from a topic.
func HasPosition(d *wire.Delivery) bool { return d.At != wire.Position{} }

// Circumstances are the facts about a delivery that the log cannot know.
type Circumstances struct {
	Tested bool // it comes from a queue or topic to which the test sends
	Struck bool // the fault of the message's trial has struck
	Held   bool // an instance has got the same position of a topic, and has not acknowledged it
	// Sent is the body that mqlab has sent. The log shares it, because a run may have many large messages.
	Sent []byte
}

// Deliver notes a delivery, and reports whether it repeats one that the program has not acknowledged.
func (m *Log) Deliver(d *wire.Delivery, c Circumstances) (repeated bool) {
	requeued := m.isRequeued(d)
	m.noteRead(d.Body)
	newPart := m.arrives(d)
	if m.Deliveries == 0 {
		m.Owed, m.Body, m.id = 1+m.Coming, c.Sent, d.ID
		if c.Sent == nil || !bytes.Equal(c.Sent, d.Body) {
			m.Body = bytes.Clone(d.Body)
		}
		m.compare()
		m.count(d)
		return false
	}
	if newPart { // which is no redelivery
		m.Coming, m.Owed = max(0, m.Coming-1), max(1, m.Owed)
		return false
	}
	if c.Struck {
		m.Redelivered = true
	}
	m.count(d)
	if c.Held || requeued {
		m.Owed = max(1, m.Owed)
		return true
	}
	m.deliverCopy(d, c.Tested)
	return false
}

// isRequeued reports whether a queue repeats a delivery that the proxy has seen. The broker's flag does not prove that:
// it may have given a saga's next step to a connection that was just ending.
func (m *Log) isRequeued(d *wire.Delivery) bool {
	if HasPosition(d) || d.Redelivered != "true" {
		return false
	}
	nextStep := len(d.Body) > 0 && !m.read[sha256.Sum256(d.Body)] && m.causeOf(d) >= 0
	return !nextStep
}

// deliverCopy notes a further copy, which mqlab or the program has sent.
func (m *Log) deliverCopy(d *wire.Delivery, tested bool) {
	if m.renames(d) {
		m.Renamed = true
	}
	if m.Coming > 0 {
		m.Coming--
		return
	}
	m.Owed++
	m.CameBack(d, tested)
}

// renames reports whether a copy has got a new ID from its sender. The program's own retry may have a new ID too.
func (m *Log) renames(d *wire.Delivery) bool {
	if m.knownAs(d.ID) {
		return false
	}
	if m.Coming > 0 {
		return !HasPosition(d)
	}
	return len(m.Published) == 0 || m.origin(d.Body)
}

func (m *Log) noteRead(body []byte) {
	if len(m.read) < timing.MostWork && len(body) > 0 {
		m.read[sha256.Sum256(body)] = true
	}
}

func (m *Log) count(d *wire.Delivery) {
	m.Deliveries++
	if d.Redelivered != "true" {
		m.returns = 0
		return
	}
	m.returns++
	m.Returns = max(m.Returns, m.returns)
}

// CameBack marks the publication that has led to a delivery. A copy in a tested queue is no event.
func (m *Log) CameBack(d *wire.Delivery, tested bool) {
	i := m.causeOf(d)
	if i < 0 {
		return
	}
	p := &m.Published[i]
	if tested {
		m.Looped = append(slices.Clip(m.Looped[:min(len(m.Looped), timing.MostWork)]), p.Names[0])
		m.unpublish(i)
	} else if p.To == d.From {
		p.Read = true
	}
}

// causeOf returns the index of the unread publication that has led to a delivery, or -1.
func (m *Log) causeOf(d *wire.Delivery) int {
	routed := -1
	for i, p := range m.Published {
		if p.Read || !bytes.Equal(m.bodies[i], d.Body) {
			continue
		}
		if p.To == d.From {
			return i
		}
		if !HasPosition(d) { // only a queue gets messages that were sent elsewhere
			routed = i
		}
	}
	return routed
}
