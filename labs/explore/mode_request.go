package explore

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// requestMode is the mode of a service that mqlab calls.
type requestMode struct {
	consumerMode
	reads bool // the service also consumes its own events
}

func (r requestMode) readiness(source string, patience time.Duration) (done, hint string, guessAfter time.Duration) {
	if r.reads {
		return r.consumerMode.readiness(source, patience)
	}
	return "listened on a port", "", patience // a service may not need its broker before the first request
}

func (requestMode) measure(p *profiler, r *ledger.Records, count int) {
	if count <= timing.Several { // a relay's backlog is no lag
		p.measureLags(r)
	}
}

// prepare lets the requests take turns without a fault and in a long series, so that their moments do too.
func (requestMode) prepare(_ context.Context, _ *feeder, t *ledger.Trial, count int) (bool, error) {
	return t.Kind == "" || count > timing.Several+1, nil
}

// sendBatch waits for the service, because no queue keeps a request. It then gives the requests the time to
// publish, so that a service that reads its own events gets them as a batch.
func (r requestMode) sendBatch(ctx context.Context, f *feeder, t *ledger.Trial, count int) (err error) {
	if t.Stall, err = f.waiter.await(ctx, timing.Window{Prompt: true}, t); t.Stall != nil || err != nil {
		return err
	}
	if err = r.consumerMode.sendBatch(ctx, f, t, count); count > 1 && r.reads {
		timing.Until(ctx, f.clock, timing.GatherTimeout, func() bool { return f.waiter.prober.state().Calling == nil })
	}
	return err
}

func (requestMode) busy(ctx context.Context, w *wait, st ledger.State) (bool, error) {
	err := w.keepRunning(ctx, st)
	if calling := !st.Serving || st.Calling != nil || st.Failed != nil; err != nil || calling || w.window.Prompt {
		return calling, err
	}
	st.Away = true // the ledger owes no event that the service has sent to itself
	return w.pending(ctx, st)
}

// resume sends nothing before the restart, because a request cannot wait.
func (r requestMode) resume(ctx context.Context, a *attempt) error {
	if a.trial.Stall != nil {
		return nil
	}
	if err := a.recover(ctx); err != nil {
		return err
	}
	return r.prove(ctx, a)
}

// prove sends new requests until the program has answered a request. A failed request may leave
// no trace, so otherwise a service that refuses every request would pass.
func (requestMode) prove(ctx context.Context, a *attempt) (err error) {
	t := a.trial
	if a.followedUp || t.Stall != nil {
		return nil
	}
	a.followedUp = true
	recovery := ledger.Read(a.ledger, func(*ledger.Records) int { return len(t.Recovery) })
	recovered := a.prober.done(t)
	for began, attempts := a.clock.Now(), 1; ; attempts++ {
		failure, err := a.feeder.request(ctx, t)
		if err != nil || t.Stall != nil {
			return err
		}
		if failure == "" {
			break
		}
		if waited := a.since(began); waited > a.waiter.patience {
			t.Stall = a.waiter.describe(a.prober.state(), waited, t)
			t.Stall.Failure = failure
			return nil
		}
		timing.Until(ctx, a.clock, timing.RetryPause(attempts), func() bool { return false })
	}
	t.Stall, err = a.waiter.await(ctx, timing.FollowUp(a.profile), t)
	if recovered || !a.prober.done(t) { // the further moments belong to the new requests alone
		a.ledger.With(func(*ledger.Records) { t.Recovery = t.Recovery[:recovery] })
	}
	return err
}

// dismiss also stops the second instance, because a probe may need the service on its usual port.
func (r requestMode) dismiss(ctx context.Context, a overlap, grace time.Duration) error {
	if err := r.consumerMode.dismiss(ctx, a, grace); err != nil || r.reads {
		return err
	}
	a.supervisor.other = nil
	return a.supervisor.stop(ctx)
}
