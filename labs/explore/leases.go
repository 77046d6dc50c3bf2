package explore

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// outwait is the state of a wait for jobs. All times are the program's.
type outwait struct {
	began    time.Time        // when the worker first rested
	fetched  time.Time        // the delivery with which the skips have begun anew, in real time
	stepped  time.Time        // since when the skips grow
	tail     time.Time        // when the last, small skips began
	resets   int              // how often they have begun anew
	failed   *ledger.Instance // see outlastLock
	skips    bool             // as of began
	stranded bool             // see jobs; as of the previous rest
}

// jobs says what has become of the jobs of a wait.
type jobs struct {
	unfetched, missing, copies bool
	disturbed                  bool // a fault may have left a finished job with its lease
	stranded                   bool // a worker has left a job unfinished, and has had no chance to hand it back
	declined                   bool // a worker has left a redelivered job unfinished
}

func (w *wait) jobs(*ledger.Records) (j jobs) {
	for _, t := range w.trials {
		kind := t.FaultKind()
		j.disturbed = j.disturbed || w.disturbed(t)
		abrupt := t.Struck() && (kind.Hazard == fault.Crash || kind.Hazard == fault.Errors)
		for _, m := range t.Messages {
			if j.copies = j.copies || m.Owed > 0; w.prober.work().Finished(m) {
				continue
			}
			j.missing = true
			j.unfetched = j.unfetched || m.Owed > 0 && m.Deliveries == 0
			j.stranded = j.stranded || abrupt && m.Deliveries > 0
			j.declined = j.declined || m.Redelivered && !m.Work.Orphaned
		}
	}
	return j
}

// disturbed reports whether a fault may have left a job with its lease. That is over when the fault's
// only job has come back, and has ended as a finished job does.
func (w *wait) disturbed(t *ledger.Trial) bool {
	kind := t.FaultKind()
	if !t.Struck() || !kind.Interrupts() {
		return t.Struck() && (kind.Doubles || kind.Truncates)
	}
	m := t.Messages[t.Fed]
	return t.Fault.Messages > 1 || kind.Doubles || !m.Redelivered || !m.Concluded(w.profile.One)
}

// horizon returns how long a wait for jobs lasts after the worker has come to rest.
func horizon(p *history.Profile, j jobs, window timing.Window, gaveUp bool) time.Duration {
	// In real time the later faults share the wait for a job that is done, or that has stayed away before.
	shared := !p.Clock.Skips && !window.Last
	switch {
	case j.unfetched, j.missing && (!shared || !gaveUp):
		return p.Clock.Wait
	case window.Ends > 0, window.Last && p.Clock.Skips: // a malformed job may use up its attempts
		return p.Clock.Wait
	case window.Leases && j.disturbed && !shared:
		return timing.Return(p)
	case window.Watch && p.Clock.Skips:
		return min(p.Clock.Wait, timing.SkippedWatch)
	case window.Watch:
		return timing.RealWatch
	case j.copies:
		return min(p.Clock.Wait, timing.CopyWait)
	}
	return 0
}

// outwaited lets time pass for a resting worker, and reports whether the wait is over.
func (w *wait) outwaited(ctx context.Context, st ledger.State) (over bool, _ *history.Stall, _ error) {
	if !ledger.Read(w.ledger, func(r *ledger.Records) bool { return r.Rest(st.Fetched) }) {
		return false, nil, nil
	}
	s, o := w.skipper, &w.outwait
	j := ledger.Read(w.ledger, w.jobs)
	s.declined = s.declined || j.declined
	if s.review(); o.began.IsZero() || o.skips != w.profile.Clock.Skips { // skipped time is no part of a real wait
		o.began, o.skips = s.now(), w.profile.Clock.Skips
	}
	passed := s.now().Sub(o.began)
	switch {
	case st.Fetched.IsZero() && j.unfetched && !w.profile.Clock.Skips: // nothing shows yet which server has the queue
		err := timing.Pause(ctx, w.clock)
		return passed > w.patience || err != nil, w.describe(st, passed, w.trials...), err
	case w.hopeless(), w.futile >= max(timing.FutileStarts, w.window.Ends):
		stall, err := w.stall(ctx, st, passed)
		return true, stall, err
	case o.stranded && !j.stranded:
		w.profile.Jobs.Lease = max(w.profile.Jobs.Lease, passed)
	}
	o.stranded = j.stranded
	left := horizon(w.profile, j, w.window, w.gaveUp) - w.spent(st, passed)
	if left <= 0 && w.window.Last && passed >= history.LongestLease {
		left = w.tail()
	}
	if left > 0 {
		s.skip(ctx, min(w.nextSkip(st), left.Truncate(time.Second)+time.Second))
		return ctx.Err() != nil, nil, ctx.Err()
	}
	return w.conclude(ctx, st, j, passed)
}

// conclude is outwaited at the end of the horizon.
func (w *wait) conclude(ctx context.Context, st ledger.State, j jobs, passed time.Duration) (over bool, _ *history.Stall, _ error) {
	// A large worker talks to its queue long before its start is over, and no skip makes that start faster.
	starting := ledger.Read(w.ledger, func(r *ledger.Records) bool { return !r.Latest().Used })
	needsRealTime := starting && w.since(w.began) < timing.ShortPatience(w.profile)
	// Before the first fault nothing but a slow machine can keep a working program from its next job.
	if w.course.Stage == history.Baseline && !starting {
		needsRealTime = w.since(st.Fetched) < timing.ShortPatience(w.profile)
	}
	if j.unfetched && needsRealTime && w.barren < timing.CrashLoop {
		err := timing.Pause(ctx, w.clock)
		return err != nil, nil, err
	}
	if w.stopWaiting(ctx, j); !j.unfetched {
		return true, nil, nil
	}
	stall := w.describe(st, passed, w.trials...)
	if starting && w.barren > 0 {
		stall.CrashLoop = w.supervisor.lastEnd
	}
	return true, stall, nil
}

// spent returns the part of the horizon that has passed. Real time is too short for all attempts at a
// malformed job, so each attempt gets the whole horizon.
func (w *wait) spent(st ledger.State, passed time.Duration) time.Duration {
	if w.window.Ends > 0 && !w.profile.Clock.Skips {
		return min(passed, w.since(st.Fetched))
	}
	return passed
}

// nextSkip begins with small skips again after a redelivery, which starts new timers. The number of
// such beginnings is limited, because a sweeper may look at a job again and again.
func (w *wait) nextSkip(st ledger.State) time.Duration {
	o, now := &w.outwait, w.skipper.now()
	if o.stepped.IsZero() || st.Fetched.After(o.fetched) && o.resets < max(timing.Circling, w.window.Deliveries) {
		o.fetched, o.stepped, o.resets = st.Fetched, now, o.resets+1
	}
	if w.barren >= timing.CrashLoop && !st.Fetched.After(w.began) { // each small skip would cost a start
		return timing.BeforeStart(w.barren)
	}
	return min(timing.Skip(now.Sub(o.stepped)), timing.NearLease(w.profile, now.Sub(o.began)))
}

// tail returns the rest of the small skips that follow the longest wait. A sweeper may run only on a
// leader, whose term has expired with each large skip.
func (w *wait) tail() time.Duration {
	o, now := &w.outwait, w.skipper.now()
	if o.tail.IsZero() {
		o.tail, o.stepped = now, now
	}
	return timing.Tail - now.Sub(o.tail)
}

// stopWaiting ends the wait for further copies of the jobs.
func (w *wait) stopWaiting(ctx context.Context, j jobs) {
	w.prober.lookAfterSkips(ctx)
	w.gaveUp = w.gaveUp || j.missing
	w.ledger.With(func(*ledger.Records) {
		for _, m := range ledger.MessagesOf(w.trials) {
			if m.Deliveries > 0 || w.prober.work().Finished(m) {
				m.Owed = 0
			}
		}
	})
}

// awaitQuiet waits until the latest instance has ended, or has done nothing new for a while.
func (wr *waiter) awaitQuiet(ctx context.Context, limit, quiet time.Duration) {
	program := wr.supervisor.program
	timing.Until(ctx, wr.clock, limit, func() bool {
		return program.Ended() || wr.since(wr.prober.state().Moved) > quiet && program.Idle()
	})
}

// hasten skips the time in which a signalled worker without a job only waits for its last poll.
func (wr *waiter) hasten(ctx context.Context, i *ledger.Instance) {
	wr.skipper.pass(ctx, func(passed time.Duration) time.Duration {
		waits := wr.profile.Clock.Skips && passed <= wr.profile.Process.Grace &&
			timing.Until(ctx, wr.clock, wr.supervisor.plannedGrace(), func() bool { return i.Ended() || i.Idle() })
		if !waits || timing.Until(ctx, wr.clock, timing.LeastQuiet, i.Ended) {
			return 0
		}
		return time.Second
	})
}

// outlastLock skips time before the next start of a worker that ends at every start. The lock or the
// registration of a dead worker may have to expire first.
func (w *wait) outlastLock(ctx context.Context) {
	p := w.supervisor.program
	starting := ledger.Read(w.ledger, func(*ledger.Records) bool { return !p.Resting() && !p.Used })
	if starting && w.ends > 0 && w.outwait.failed != p && p.Ended() {
		w.outwait.failed = p
		w.skipper.skip(ctx, timing.BeforeStart(w.ends))
	}
}
