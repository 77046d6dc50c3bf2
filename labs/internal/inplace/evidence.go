package inplace

import (
	"slices"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
)

// Complete adds what the footprint and the totals show to a history. It needs the lock.
func (x *test) Complete(h *history.History, r *ledger.Records) {
	logs := h.State.Gaps
	h.State = x.footprint.Account()
	h.State.Gaps = append(h.State.Gaps, logs...)
	x.totals.Complete(h)
	if h.Course.Stage == history.Complete {
		x.compareEvents(r, &h.State)
	}
	effects := x.usualEffects(r.Trials[0].Messages)
	for i, m := range ledger.MessagesOf(r.Trials) {
		message := &h.Messages[i]
		message.Halfway = message.Halfway || m.Halfway
		for _, e := range effects {
			if !m.Effects()[e] {
				message.Work.Missed = append(message.Work.Missed, e.Name)
			}
		}
		x.footprint.Complete(message, m, x.Prober.Finished(m))
	}
}

// usualEffects returns the writes that every message of the baseline run has got, and that no probe reads.
func (x *test) usualEffects(baseline []*ledger.Message) (effects []ledger.Effect) {
	inBatch := map[ledger.Effect]int{}
	for _, m := range x.Profile.Many {
		inBatch[ledger.EffectOf(m)]++
	}
	for _, m := range x.Profile.One {
		e := ledger.EffectOf(m)
		lacks := func(o *ledger.Message) bool { return !o.Effects()[e] }
		switch {
		case slices.Contains(effects, e), slices.ContainsFunc(baseline, lacks):
		case m.Encrypted > 0 && inBatch[e] < timing.Several: // a timer's request mentions no message either
		case x.Prober.Reads(e.Target, e.Name), x.Recorder.Ignores(e.Target), x.footprint.Covers(e.Target):
		default:
			effects = append(effects, e)
		}
	}
	return effects
}

// findings judges the evidence so far.
func (x *test) findings() []evidence.Finding { return x.judge(x.Recorder.History()) }

// soFar returns the provisional finding of a trial, with its evidence.
func (x *test) soFar(t *ledger.Trial) progress.Progress {
	p := progress.Progress{Phase: progress.Injected, Number: t.Index, Finding: x.findings()[t.Index]}
	x.Ledger.With(func(*ledger.Records) {
		p.Trial, p.Output = new(t.Trial), x.Hide.Output(t.Output)
		p.Trial.Unmarked, p.Trial.Timeline.Moments = nil, slices.Clone(t.Timeline.Moments)
	})
	if !x.Prober.Current() { // the probes say nothing while the program runs
		p.Finding = evidence.Finding{Fault: t.Fault.Name}
	}
	return p
}

// addRecoveries notes what the program did and printed in each fault that has shown a defect.
func (x *test) addRecoveries(h *history.History) {
	findings := x.judge(h)
	for i, f := range findings {
		if f.Defective() {
			x.Recorder.AddRecovery(h, h.Exposing(findings, i))
		}
	}
}
