package explore

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// jobMode is the mode of a worker whose queue has no proxy. mqlab sees its deliveries, but no acks.
type jobMode struct{ consumerMode }

func (jobMode) readiness(_ string, patience time.Duration) (done, hint string, guessAfter time.Duration) {
	return "talked to its queue", "", patience // a worker may not need its broker before the first job
}

func (jobMode) equip(ctx context.Context, s *supervisor, o *launch.Options, w ledger.Watcher) error {
	if !s.profile.Traced() {
		return obstacle("mqlab sees the jobs of a queue only by tracing the worker: %s", s.profile.Process.Untraced)
	}
	o.Received = func(m moment.Moment, data []byte) { w.Received(ctx, m, data) }
	return nil
}

func (jobMode) meet(ctx context.Context, p *profiler, w timing.Window) (timing.Window, error) {
	err := meetQueue(ctx, p, w)
	if queue := p.profile.Jobs.Server; queue != "" && !p.waiter.skipper.fence.Serves(queue) {
		p.progress(Progress{Phase: UsersQueue, Name: queue})
	}
	w.Missing = w.Complete // the first job has shown how long a job takes
	return w, err
}

// meetQueue sends the first job, which shows the queue's server. Then it watches the resting worker,
// whose polls are no part of a job.
func meetQueue(ctx context.Context, p *profiler, w timing.Window) (err error) {
	p.waiter.awaitQuiet(ctx, p.waiter.patience, timing.FirstQuiet)
	if p.profile.One, err = p.open(ctx, w); err != nil || p.trial.Stall != nil {
		return err
	}
	p.ledger.With((*ledger.Records).WatchWorker)
	if _, err = p.waiter.await(ctx, timing.Window{Watch: true}, p.trial); err != nil {
		return err
	}
	if ledger.Read(p.ledger, (*ledger.Records).FollowUnnumbered) {
		p.profile.Jobs.Unnumbered = true
		return meetQueue(ctx, p, w)
	}
	return nil
}

// observeAgain leaves the batch out, because a batch of jobs always goes to a new instance.
func (jobMode) observeAgain(ctx context.Context, p *profiler, w timing.Window) error {
	return p.observeOne(ctx, w)
}

func (jobMode) measure(*profiler, *ledger.Records, int) {}

func (jobMode) measureOne(p *profiler) {
	p.profile.Jobs.Probed = p.prober.reads(p.profile.Jobs.Server, "") || p.prober.auditor.worksOn(p.profile.Jobs.Server)
	p.profile.Lag = plan.AfterTheWork(p.profile)
	p.ledger.With(func(r *ledger.Records) { p.profile.Jobs.Fetch = slices.Clone(r.Queue.Fetch) })
}

// prepare stops the worker, which finds a batch only if the jobs are there before it starts.
func (jobMode) prepare(ctx context.Context, f *feeder, t *ledger.Trial, count int) (bool, error) {
	if count > 1 && t.Fault.Every == 0 {
		return false, f.waiter.retire(ctx)
	}
	return false, nil
}

func (jobMode) sendTruncated(ctx context.Context, f *feeder, t *ledger.Trial, m *ledger.Message) error {
	p := parcelOf(m)
	p.Truncate = true
	f.ledger.With(func(*ledger.Records) { m.Malformed = true })
	err := f.dispatch(ctx, m, p)
	if !errors.Is(err, sources.ErrWhole) && !errors.Is(err, sources.ErrRefused) {
		return err
	}
	f.ledger.With(func(*ledger.Records) { t.Missed = err.Error() })
	return nil
}

// busy ignores a job that waits in the queue, because that job may need time to pass.
func (jobMode) busy(ctx context.Context, w *wait, st ledger.State) (bool, error) {
	w.outlastLock(ctx)
	return !st.Serving || st.Holding, w.keepRunning(ctx, st)
}

func (jobMode) resting(ctx context.Context, w *wait, st ledger.State) bool {
	// Nothing shows yet how long a job takes, so a slow call must not pass for its end.
	calls := func(r *ledger.Records) bool { return r.Unanswered(st.Fetched) != nil }
	if w.profile.One == nil && st.InHand && w.since(st.Moved) < w.window.Missing && ledger.Read(w.ledger, calls) {
		return false
	}
	window := w.window.OfWorker(w.profile, st.InHand, st.Moved.Sub(st.Fetched))
	silent := w.resting(ctx, st, window, func(context.Context, ledger.State, time.Duration) {}) // a skip would end the job's timeouts
	return silent && !w.delayed(st)
}

// delayed reports whether an unfinished job only waits for a CPU or for a server. On a busy machine that can take many
// times as long as was measured, and no skip makes it faster.
func (w *wait) delayed(st ledger.State) bool {
	if !st.InHand || w.done() || w.since(st.Moved) > timing.ShortPatience(w.profile) {
		return false
	}
	// After an injected error, a request may stay unanswered by design.
	waitsForServer := ledger.Read(w.ledger, func(r *ledger.Records) bool {
		return r.Current.FaultKind().Error == "" && (r.Blocked(r.Latest(), 0) || r.Connecting(r.Latest()))
	})
	return waitsForServer || !w.supervisor.idle()
}

func (jobMode) rested(ctx context.Context, w *wait, st ledger.State) (bool, *history.Stall, error) {
	return w.outwaited(ctx, st)
}

func (jobMode) stop(ctx context.Context, wr *waiter) error {
	program := wr.supervisor.program
	program.Process.Signal(wr.ledger.StopSignal, false)
	wr.hasten(ctx, program)
	wr.supervisor.finish(ctx, program, wr.supervisor.plannedGrace())
	return wr.supervisor.reap(ctx)
}

// realTime counts only a known expiry, because a worker would wait for minutes without skips.
func (jobMode) realTime(s *skipper, r *ledger.Records) string {
	switch queue := r.Queue.Server; {
	case queue == "" && !s.fence.Sealed():
		return "no job has arrived"
	case queue != "" && !s.fence.Serves(queue):
		return "the jobs come from " + queue + ", which mqlab has not started"
	case s.profile.Source.ChecksTime:
		return dependsOn(foreignBroker)
	case r.Clocks.Expiring != nil:
		return dependsOn(r.Clocks.Expiring[0])
	case s.declined: // the worker may be waiting for a lease on that server
		return dependsOn(r.Clocks.Opaque)
	}
	return ""
}

func (jobMode) stride(_ *history.Profile, passed time.Duration) time.Duration {
	return timing.Skip(passed)
}

// ownClock is false, because a worker and its queue must agree on the end of a lease.
func (jobMode) ownClock() bool { return false }

// stalled tells a stuck worker from a lost job. A queue may have sent a job to a worker that died before
// reading it.
func (jobMode) stalled(ctx context.Context, a *attempt, w timing.Window) error {
	t, stall := a.trial, a.trial.Stall
	last := t.Messages[len(t.Messages)-1]
	sentSince := len(t.Messages) > t.Fed+max(1, t.Fault.Messages) && slices.Contains(stall.Owed, last.Number)
	if stall.CrashLoop != "" || stall.Restarted || sentSince {
		return nil
	}
	a.ledger.With(func(*ledger.Records) {
		for _, m := range t.Messages {
			m.Owed = 0
		}
	})
	err := a.feeder.send(ctx, t, 0)
	if err == nil {
		t.Stall, err = a.waiter.await(ctx, w, t)
	}
	return err
}

// admitted waits, because the queue may still turn a worker away after its first request.
func (j jobMode) admitted(ctx context.Context, a overlap) bool {
	a.waiter.awaitQuiet(ctx, timing.ShortPatience(a.profile), timing.SecondQuiet)
	return j.consumerMode.admitted(ctx, a) && !a.supervisor.program.Ended()
}

func (j jobMode) part(ctx context.Context, a overlap, w timing.Window) error {
	if j.consumerMode.admitted(ctx, a) && !a.supervisor.program.Ended() {
		return j.consumerMode.part(ctx, a, w)
	}
	// The second worker would end at every start.
	timing.Until(ctx, a.clock, w.Patience, func() bool { return a.since(a.prober.state().Moved) > w.Missing })
	return ctx.Err()
}

func (j jobMode) dismiss(ctx context.Context, a overlap, grace time.Duration) error {
	if other := a.supervisor.other; other != nil {
		a.waiter.hasten(ctx, other)
	}
	return j.consumerMode.dismiss(ctx, a, grace)
}
