package work

import (
	"cmp"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Effort measures how long the program has worked on messages.
type Effort struct {
	Sum time.Duration

	latest time.Time
}

// Spend counts the time before a moment if the instance has had a message in hand, or has just been at work.
func (h *Handler) Spend(e *Effort, m moment.Moment) {
	if !units.AboutMessage(m) {
		return
	}
	gap := m.Time.Sub(cmp.Or(e.latest, m.Time))
	if h.handles(m) || gap < timing.LeastQuiet {
		e.Sum += gap
	}
	e.latest = m.Time
}

// handles reports whether a moment lies between a delivery and its ack.
func (h *Handler) handles(m moment.Moment) bool {
	if m.Arrives() || m.Settles() {
		return false
	}
	return len(h.Hand) > 0
}
