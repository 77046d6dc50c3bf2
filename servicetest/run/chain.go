package run

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// A chain is a script with a fault in each episode, and it grows while it is played. Each episode has a lead-in, a restart
// and a horizon of its own, so it differs from an experiment only in the messages and the time that have gone before.

// Next takes the recording of a chain so far, and returns the fault of a further episode, or nil.
type Next func(Recording) (*plan.Fault, wait.Pace)

// Chain is Run for an experiment that may go on. It does not ask next after a fault that seems to have done harm.
func Chain(ctx context.Context, w World, k Knowledge, s Script, next Next) (Recording, error) {
	return perform(ctx, w, k, s, nil, func(r *running, ctx context.Context) error {
		err := r.play(ctx)
		for err == nil && r.seemsUnharmed() {
			f, pace := next(r.soFar())
			if f == nil {
				break
			}
			err = r.extend(ctx, f, pace)
		}
		return err
	})
}

// seemsUnharmed is only a hint from the footprint and the probes. It saves the episodes that a comparison would reject.
func (r *running) seemsUnharmed() bool {
	t, leadIn := ledger.Current(r.Ledger), r.faultless().Messages
	if r.recording.End() == nil || t.Stall != nil || leadIn == nil {
		return false
	}
	usual := r.Prober.RowsOf(leadIn[len(leadIn)-1])
	repeated := slices.ContainsFunc(t.Messages, func(m *ledger.Message) bool { return r.Prober.RowsOf(m) > usual })
	return !repeated && r.Prober.Done(t) && !r.Invariants.Broken()
}

// soFar returns the recording while the program rests.
func (r *running) soFar() Recording {
	rec, h := r.recording, r.Recorder.History()
	rec.History, rec.Skipped, rec.Sent, rec.Output = h, r.skipped(), r.sent(), r.complete(h)
	r.Recorder.AddRecovery(h, len(h.Trials)-1)
	return r.numbers.asScripted(rec)
}

// extend adds an episode to the script, and plays it.
func (r *running) extend(ctx context.Context, f *plan.Fault, pace wait.Pace) error {
	rec, e := &r.recording, Episode{Messages: []Message{{Number: fmt.Sprint(r.next)}}, Fault: f}
	rec.Script.Episodes, rec.Script.Pace = append(slices.Clip(rec.Script.Episodes), e), pace
	rec.Early, rec.Interim, rec.Class, rec.Searched = nil, nil, "", Searched{}
	r.Waiter.MayGiveUp = true // a fault that seems stuck gets its own experiment, which waits in full
	r.adoptPace()
	if r.hasMetLastingTrouble() { // even an instance that has started meanwhile has then had errors
		if err := r.Waiter.Retire(ctx); err != nil {
			return err
		}
	}
	// The instance for the lead-in must already have the connections that the fault needs.
	if err := r.Injector.Prepare(ctx, plan.Fault{Injection: scenario.Injection{Halt: f.Halt}}); err != nil {
		return err
	}
	return r.playFault(ctx, e)
}

func (r *running) hasMetLastingTrouble() bool {
	return ledger.Read(r.Ledger, func(records *ledger.Records) bool { return records.Current.Outage > 0 || records.Current.Refusals > 0 })
}

// LastEpisode returns the last episode of a chain as if it were an experiment. Its looks still have the changes of all
// episodes. The result is zero if a later episode has not come to its end.
func (r Recording) LastEpisode() Recording {
	last := len(r.Script.Episodes) - 1
	switch {
	case last <= 0:
		return r
	case r.End() == nil:
		return Recording{}
	}
	h, all, trial := *r.History, r.Sent, len(r.History.Trials)-1
	h.Trials, h.Messages, r.Sent = []history.Trial{h.Trials[0], h.Trials[trial]}, nil, nil
	own := map[string]bool{}
	for i, sent := range all {
		if m := r.History.Messages[i]; sent.Episode == last {
			m.Trial, sent.Episode, own[m.Number] = min(1, m.Trial), 0, true
			h.Messages, r.Sent = append(h.Messages, m), append(r.Sent, sent)
		}
	}
	keepProbed(&h.Trials[1], own)
	r.History, r.Script.Episodes, r.Looks = &h, r.Script.Episodes[last:], r.Looks[last:]
	r.Output = append(r.Output[:1:1], r.Output[trial])
	return r
}

// keepProbed leaves only some messages in the results of the probes.
func keepProbed(t *history.Trial, numbers map[string]bool) {
	t.Shown, t.Order = slices.Clone(t.Shown), slices.Clone(t.Order)
	for i := range t.Shown {
		t.Shown[i] = maps.Clone(t.Shown[i])
		maps.DeleteFunc(t.Shown[i], func(number string, _ int) bool { return !numbers[number] })
	}
	for i, order := range t.Order {
		t.Order[i] = slices.DeleteFunc(slices.Clone(order), func(number string) bool { return !numbers[number] })
	}
}

// Stepwise plays the reference of chains. Its Path has a look after each message.
func Stepwise(ctx context.Context, w World, k Knowledge, s Script) (Recording, error) {
	return perform(ctx, w, k, s, nil, func(r *running, ctx context.Context) error {
		if err := r.start(ctx); err != nil {
			return err
		}
		for _, m := range s.Messages() {
			if err := r.sendBatch(ctx, []Message{m}, s.window(r.Profile)); err != nil {
				return err
			}
			look, err := r.look(ctx)
			if err != nil {
				return err
			}
			r.recording.Path = append(r.recording.Path, &look.Changes)
		}
		return r.playMessages(ctx, Episode{})
	})
}
