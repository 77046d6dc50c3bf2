package explore

import (
	"context"
	"errors"
	"slices"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/history"
)

// reproduce repeats the first failed fault alone. If the failure does not return, reproduce adds
// the following fault, which may have done the damage, and then the preceding fault.
func (x *explorer) reproduce(ctx context.Context, h *history.History) (*history.Reproduction, error) {
	findings, struck := x.injector.recorder.judge(h), h.Struck()
	i := slices.Index(struck, h.SimplestFailure(findings))
	if i < 0 || h.Trials[struck[i]].Breach != "" { // an invariant stays broken
		return nil, nil
	}
	if healthy, err := x.healthy(ctx); !healthy {
		return nil, err
	}
	x.injector.stalled = nil // the failure may be such a stall
	for _, group := range [][]int{struck[i : i+1], struck[i:min(i+2, len(struck))], struck[max(0, i-1) : i+1]} {
		again, err := x.repeat(ctx, h.FaultsOf(group), findings[struck[i]].Outcome)
		if errors.As(err, &history.Obstacle{}) {
			break
		}
		if err != nil || again {
			r := &history.Reproduction{Trial: struck[i], Faults: h.FaultsOf(group)}
			if err == nil {
				r.NeedsPartitions, err = x.needsPartitions(ctx, r, findings[struck[i]].Outcome)
			}
			return r, err
		}
	}
	return &history.Reproduction{Trial: struck[i], Faults: h.FaultsOf(struck), Sporadic: true}, nil
}

// needsPartitions reports whether a failure stays away when all messages go to a single partition.
func (x *explorer) needsPartitions(ctx context.Context, r *history.Reproduction, o evidence.Outcome) (bool, error) {
	spread := slices.ContainsFunc(x.trials()[r.Trial].Messages, func(m *ledger.Message) bool { return m.Parcel.Lane > 0 })
	if !spread || x.profile.Subscription.Partitions < 2 || !x.injector.feeder.choosesLanes() || x.course.Stuck {
		return false, nil
	}
	x.injector.feeder.oneLane = true
	again, err := x.repeat(ctx, r.Faults, o)
	if errors.As(err, &history.Obstacle{}) {
		return false, nil
	}
	return !again, err
}

// repeat injects faults again, and reports whether any of them has an outcome that counts.
func (x *explorer) repeat(ctx context.Context, faults []labs.Injection, o evidence.Outcome) (bool, error) {
	first := len(x.trials())
	for _, f := range plan.Of(faults) {
		if _, err := x.injector.inject(ctx, f, Progress{Phase: Repeating}); err != nil {
			return false, err
		}
	}
	if _, err := x.injector.lastLook(ctx, x.trials()[first:]); err != nil {
		return false, err
	}
	h := x.injector.recorder.history()
	h.Setup.Replay = true
	findings := x.injector.recorder.judge(h)[first:]
	return slices.ContainsFunc(findings, func(f evidence.Finding) bool { return f.Fails() && f.Outcome == o }), nil
}
