// Package work attributes a program's writes to its messages, and fills in their history.Work.
// Many writes, such as a COMMIT, name no message.
package work

import (
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Item is the work on a message.
type Item struct {
	*history.Message
	Aborted bool // an attempt has failed after its first write
	Effects map[Effect]bool

	mentions map[string]bool // the names of the moments that have mentioned the message
	stored   bool            // a change has taken effect
	changer  *Handler
	acker    *Handler
	keys     []string // the idempotency keys
}

// Mention notes the name of a moment that mentions the message, and reports whether the name is new.
func (it *Item) Mention(name string) bool {
	if it.mentions[name] || len(it.mentions) >= timing.MostWork {
		return false
	}
	if it.mentions == nil {
		it.mentions = map[string]bool{}
	}
	it.mentions[name] = true
	return true
}

// Mentioned reports whether any work has mentioned the message.
func (it *Item) Mentioned() bool { return len(it.mentions) > 0 }

// NextPart begins the work on a later message of a life cycle. settled is set if the earlier ones are done.
func (it *Item) NextPart(settled bool) {
	it.mentions = nil
	if settled {
		it.acker, it.stored = nil, false
	}
}

// Acknowledged notes an ack. Only the first one counts.
func (it *Item) Acknowledged(by *Handler) {
	if it.acker == nil {
		it.acker, it.Work.StoredFirst = by, it.stored
	}
}

// Survived reports whether the instance that has acknowledged the message still runs.
func (it *Item) Survived() bool { return it.acker.runs() }

// AttemptFailed notes that the program has given the message back, or has got it again without acknowledging it.
func (it *Item) AttemptFailed() { it.Aborted = it.changer != nil }

func (it *Item) changed(m moment.Moment, by *Handler) {
	if by.Overlaps(it.changer) {
		it.Work.Raced = true
	}
	it.changer = by
	if it.acker == nil && !m.Provisional {
		it.Work.Writes++
	}
}

// Began notes a change as the latest lasting change of some messages.
func Began(items []*Item, m moment.Moment) {
	server := ""
	if m.Verb == moment.Send {
		server = m.Target
	}
	for _, it := range items {
		w := &it.Work
		w.Began, w.Server = strings.ReplaceAll(m.Label(), it.Number, "#"), server
	}
}

// Counts reports whether a moment may be a part of a message's work.
func Counts(m moment.Moment) bool {
	if strings.Contains(m.Target, "/hsperfdata_") { // a JVM removes its counters when it ends
		return false
	}
	return m.Changes()
}
