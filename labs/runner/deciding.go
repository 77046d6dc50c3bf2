package runner

import (
	"context"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// decideAll answers every arrival that is ready and reports whether any was answered.
func (x *execution) decideAll(ctx context.Context) bool {
	answered := false
	for _, s := range x.steps {
		for _, a := range s.arrivals {
			if s.waitsAt(a) && x.decide(ctx, s, a) {
				answered = true
			}
		}
	}
	return answered
}

// decide applies an arrival's faults in order, then releases the arrival. The result reports
// whether the arrival was answered.
func (x *execution) decide(ctx context.Context, s *stepRun, a *arrival) bool {
	for a.next < len(a.faults) {
		f := a.faults[a.next]
		if !x.strike(ctx, s, a, f) {
			return false
		}
		a.next++
		a.begun = false
		if a.decided {
			return true
		}
	}
	// If the destination was drained during the hold, the consumer must not process the messages left
	// in its buffers.
	drainedMeanwhile := !a.since.IsZero() && x.drained.After(a.since)
	if drainedMeanwhile && s.Consumes() {
		x.tell(s)
	}
	do := gate.Pass
	for _, f := range a.faults {
		if f.Kind == scenario.KindFail {
			do = gate.Fail
			x.struck(s, f)
		}
	}
	x.answer(s, a, do)
	return true
}

func (x *execution) answer(s *stepRun, a *arrival, do gate.Decision) {
	a.decided = true
	x.ev.Note(evidence.Moment{
		Kind:       "decision",
		Step:       s.Name,
		N:          a.N,
		Checkpoint: string(a.Checkpoint),
		Message:    a.Message,
		Key:        a.Key,
		Do:         string(do),
	})
	if err := s.guest.Decide(a.N, do); err != nil && !x.ending {
		x.ev.Note(evidence.Moment{Kind: "decision", Step: s.Name, N: a.N, Err: err.Error()}) // the step's exit reports the cause
	}
}
