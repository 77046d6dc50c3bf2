package state

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
)

// A life cycle ends early if one of its requests fails for good. The failed request may have taken effect or not, so
// the life cycle must look as it does in the baseline run, either before that request or after it.

// stage is what the life cycles of the baseline run look like once some of their parts are done.
type stage struct {
	shown         string // by the probes and the events
	first, latest footprint.Sample
}

// showing describes a message as of the latest look. Like the other methods of this file, it needs the lock.
func (p *Prober) showing(m *ledger.Message) string {
	times := p.Times(m)
	for i := len(times) - len(p.Test.Events); i < len(times); i++ {
		times[i] = min(1, times[i]) // an event may repeat
	}
	return fmt.Sprint(times, m.Events())
}

// NoteStage learns from a life cycle that no fault has touched.
func (p *Prober) NoteStage(m *ledger.Message) {
	s, known := p.stages[m.Rest[0]]
	s.shown, s.latest = p.showing(m), p.Comparer.Latest().Sample(m.Number)
	if !known {
		s.first = s.latest
	}
	p.stages[m.Rest[0]] = s
}

// atStage reports whether a life cycle looks as if exactly some of its parts were done.
func (p *Prober) atStage(m *ledger.Message, done int) bool {
	s := p.stages[done]
	if s.shown != p.showing(m) {
		return false
	}
	return !p.Comparer.Counts || p.Comparer.resembles(m, s)
}

func (c *Comparer) resembles(m *ledger.Message, s stage) bool {
	return c.usual == nil || c.usual.Resembles(c.now.Sample(m.Number), s.first, s.latest)
}

// forgotten reports whether the usual tables look as if a later message of a life cycle had never come, although the
// program has acknowledged it.
func (p *Prober) forgotten(m *ledger.Message) bool {
	if !p.Comparer.HasRows() || slices.IsSorted(m.Sequence) {
		return false
	}
	for _, s := range p.stages {
		if p.Comparer.resembles(m, s) {
			return true
		}
	}
	return false
}

// matchStages marks the life cycles that have ended early in a proper state.
func (p *Prober) matchStages(r *ledger.Records) {
	for _, m := range ledger.MessagesOf(r.Trials) {
		m.Halfway = false
		if m.BrokenOff() {
			m.Halfway = p.atStage(m, m.Parcel.Part) || p.atStage(m, m.Parcel.Part+1)
		}
	}
}
