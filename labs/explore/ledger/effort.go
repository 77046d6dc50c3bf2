package ledger

import (
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// Effort measures how long the program has worked on messages.
type Effort struct {
	Sum time.Duration

	latest time.Time
}

// add counts the time before a moment if an instance has had a message in hand, or has just been at work.
func (e *Effort) add(m moment.Moment, by *Instance) {
	if m.Numbers == nil && m.About == nil {
		return
	}
	handling := len(by.desk.hand) > 0 && !m.Arrives() && !m.Settles()
	if gap := m.Time.Sub(e.latest); !e.latest.IsZero() && (handling || gap < timing.LeastQuiet) {
		e.Sum += gap
	}
	e.latest = m.Time
}

// Starting returns the time in which any instance was on its way to being ready.
func (r *Records) Starting() (sum time.Duration) {
	var covered time.Time
	for _, i := range r.Instances {
		if ready := i.Started.Add(i.startup); ready.After(covered) {
			sum, covered = sum+min(i.startup, ready.Sub(covered)), ready
		}
	}
	return sum
}
