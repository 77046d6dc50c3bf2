package explore

import (
	"fmt"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
)

// A life cycle ends early if one of its requests fails for good. The failed request may have taken effect or not, so
// the life cycle must look as it does in the baseline run, either before that request or after it.

// stage is what a life cycle looks like once some of its parts are done.
type stage struct {
	done  int
	looks string
}

// stageOf describes a message as of the latest look. Like the other methods of this file, it needs the lock.
func (p *prober) stageOf(m *ledger.Message, done int) stage {
	var differences []history.Difference
	if p.auditor.counts {
		differences = p.auditor.results[m.Number].Differences
	}
	times := p.times(m)
	for i := len(times) - len(p.auditor.test.Events); i < len(times); i++ {
		times[i] = min(1, times[i]) // an event may repeat
	}
	return stage{done, fmt.Sprint(times, differences, m.Events())}
}

// noteStage learns from a life cycle that no fault has touched.
func (p *prober) noteStage(m *ledger.Message) {
	if m.Trial == 0 {
		p.stages[p.stageOf(m, m.Rest[0])] = true
	}
}

// matchStages marks the life cycles that have ended early in a proper state.
func (p *prober) matchStages(r *ledger.Records) {
	for _, m := range ledger.MessagesOf(r.Trials) {
		failed := m.Parcel.Part
		m.Halfway = m.BrokenOff() && (p.stages[p.stageOf(m, failed)] || p.stages[p.stageOf(m, failed+1)])
	}
}
