package explore

import (
	"fmt"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/internal/footprint"
)

// A life cycle ends early if one of its requests fails for good. The failed request may have taken effect or not, so
// the life cycle must look as it does in the baseline run, either before that request or after it.

// stage is what the life cycles of the baseline run look like once some of their parts are done.
type stage struct {
	shown         string // by the probes and the events
	first, latest footprint.Sample
}

// showing describes a message as of the latest look. Like the other methods of this file, it needs the lock.
func (p *prober) showing(m *ledger.Message) string {
	times := p.times(m)
	for i := len(times) - len(p.auditor.test.Events); i < len(times); i++ {
		times[i] = min(1, times[i]) // an event may repeat
	}
	return fmt.Sprint(times, m.Events())
}

// noteStage learns from a life cycle that no fault has touched.
func (p *prober) noteStage(m *ledger.Message) {
	s, known := p.stages[m.Rest[0]]
	if s.shown, s.latest = p.showing(m), p.auditor.now.Sample(m.Number); !known {
		s.first = s.latest
	}
	p.stages[m.Rest[0]] = s
}

// atStage reports whether a life cycle looks as if exactly some of its parts were done.
func (p *prober) atStage(m *ledger.Message, done int) bool {
	s, a := p.stages[done], p.auditor
	return s.shown == p.showing(m) && (!a.counts || a.usual == nil || a.usual.Resembles(a.now.Sample(m.Number), s.first, s.latest))
}

// matchStages marks the life cycles that have ended early in a proper state.
func (p *prober) matchStages(r *ledger.Records) {
	for _, m := range ledger.MessagesOf(r.Trials) {
		m.Halfway = m.BrokenOff() && (p.atStage(m, m.Parcel.Part) || p.atStage(m, m.Parcel.Part+1))
	}
}
