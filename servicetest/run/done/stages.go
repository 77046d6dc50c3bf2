package done

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/done/footprint"
)

// A life cycle ends early if one of its requests fails for good. The failed request may have taken effect or not, so
// the life cycle must look as it does in the baseline run, either before that request or after it.

// stage is what the life cycles of the baseline run look like once some of their parts are done.
type stage struct {
	shown         string // by the probes and the events
	first, latest footprint.Sample
}

// showing describes a message as of the latest look. Like the other methods of this file, it needs the lock.
func (c *Tracker) showing(m *ledger.Message) string {
	times := c.Prober.Times(m)
	for i := len(times) - len(c.Test.Events); i < len(times); i++ {
		times[i] = min(1, times[i]) // an event may repeat
	}
	return fmt.Sprint(times, m.Events())
}

// NoteStage learns from a life cycle that no fault has touched.
func (c *Tracker) NoteStage(m *ledger.Message) {
	s, known := c.stages[m.Rest[0]]
	s.shown, s.latest = c.showing(m), c.Latest().Sample(m.Number)
	if !known {
		s.first = s.latest
	}
	if c.stages == nil {
		c.stages = map[int]stage{}
	}
	c.stages[m.Rest[0]] = s
}

// atStage reports whether a life cycle looks as if exactly some of its parts were done.
func (c *Tracker) atStage(m *ledger.Message, done int) bool {
	s := c.stages[done]
	if s.shown != c.showing(m) {
		return false
	}
	return c.resembles(m, s)
}

func (c *Tracker) resembles(m *ledger.Message, s stage) bool {
	return c.usual == nil || c.usual.Resembles(c.now.Sample(m.Number), s.first, s.latest)
}

// forgotten reports whether the usual tables look as if a later message of a life cycle had never come, although the
// program has acknowledged it.
func (c *Tracker) forgotten(m *ledger.Message) bool {
	if !c.hasRows() || slices.IsSorted(m.Sequence) {
		return false
	}
	for _, s := range c.stages {
		if c.resembles(m, s) {
			return true
		}
	}
	return false
}

// MarkHalfway marks the life cycles that have ended early in a proper state.
func (c *Tracker) MarkHalfway(r *ledger.Records) {
	for _, m := range ledger.MessagesOf(r.Trials) {
		m.Halfway = false
		if m.BrokenOff() {
			m.Halfway = c.atStage(m, m.Parcel.Part) || c.atStage(m, m.Parcel.Part+1)
		}
	}
}
