package inplace

import (
	"context"
	"errors"
	"slices"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

func (x *test) repeatsFailure() bool {
	if x.Setup.Replay || x.Course.Stuck { // a stuck program has shown its failure at every start
		return false
	}
	return !x.Setup.Choice.FailFast && x.agenda.Budget.Allows(0)
}

// reproduce repeats the first failed fault alone. If the failure does not return, reproduce adds
// the following fault, which may have done the damage, and then the preceding fault.
func (x *test) reproduce(ctx context.Context, h *history.History) (*history.Reproduction, error) {
	findings, struck := x.judge(h), h.Struck()
	i := slices.Index(struck, h.SimplestFailure(findings))
	if i < 0 || h.Trials[struck[i]].Breach != "" { // an invariant stays broken
		return nil, nil
	}
	if healthy, err := x.healthy(ctx); !healthy {
		return nil, err
	}
	x.Injector.ForgetStalls() // the failure may be such a stall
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
func (x *test) needsPartitions(ctx context.Context, r *history.Reproduction, o evidence.Outcome) (bool, error) {
	spread := slices.ContainsFunc(read.Trials(x.Ledger)[r.Trial].Messages, func(m *ledger.Message) bool { return m.Parcel.Lane > 0 })
	if !spread || x.Profile.Subscription.Partitions < 2 {
		return false, nil
	}
	if !x.Feeder.ChoosesLanes() || x.Course.Stuck {
		return false, nil
	}
	x.Feeder.UseOneLane()
	again, err := x.repeat(ctx, r.Faults, o)
	if errors.As(err, &history.Obstacle{}) {
		return false, nil
	}
	return !again, err
}

// repeat injects faults again, and reports whether any of them has an outcome that counts.
func (x *test) repeat(ctx context.Context, faults []labs.Injection, o evidence.Outcome) (bool, error) {
	first := len(read.Trials(x.Ledger))
	for _, f := range plan.Of(faults) {
		if _, err := x.Injector.Inject(ctx, f, progress.Progress{Phase: progress.Repeating}); err != nil {
			return false, err
		}
	}
	if _, err := x.Injector.LastLook(ctx, read.Trials(x.Ledger)[first:]...); err != nil {
		return false, err
	}
	h := x.Recorder.History()
	h.Setup.Replay = true
	findings := x.judge(h)[first:]
	return slices.ContainsFunc(findings, func(f evidence.Finding) bool { return f.Fails() && f.Outcome == o }), nil
}
