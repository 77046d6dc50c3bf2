package wait

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// A job queue shows no acks, so the wait for a worker goes on after it has come to rest, until the leases have expired.

// jobWait is the memory of that wait. Its times are on the program's clock.
type jobWait struct {
	began    time.Time        // when the worker first rested
	fetched  time.Time        // the delivery with which the skips have begun anew, in real time
	stepped  time.Time        // since when the skips grow
	tail     time.Time        // when the last, small skips began
	resets   int              // how often they have begun anew
	closing  int              // see timing.ClosingSkips
	failed   *ledger.Instance // see outlastLock
	skips    bool             // as of began
	stranded bool             // see jobs; as of the previous rest
}

// awaitLeases lets a step of time pass for a resting worker, and reports whether the wait is over.
func (f *finish) awaitLeases(ctx context.Context) (over bool, _ error) {
	st := f.outlook.State
	if !ledger.Read(f.Ledger, func(r *ledger.Records) bool { return r.Rest(st.Fetched) }) {
		return false, nil
	}
	if err := f.pacer.check(st.Moved); err != nil {
		return true, err
	}
	j, passed := f.reviewJobs()
	if unknownQueue := st.Fetched.IsZero() && !f.jobs.skips; unknownQueue && j.unfetched {
		if passed > f.Patience {
			f.stall = f.Describe(st, passed, f.trials...)
			return true, nil
		}
		return false, f.awaitFetch(ctx)
	}
	if f.hopeless() || f.startsInVain() {
		return true, f.stallAfter(ctx, passed)
	}
	if left := f.timeLeft(j, passed); left > 0 {
		return false, f.Loop.Step(ctx, forLease, clock.Shortcut, min(f.nextSkip(j), left.Truncate(time.Second)+time.Second))
	}
	if final := f.window.Last && f.jobs.skips; final && f.jobs.closing < timing.ClosingSkips {
		f.jobs.closing++
		return false, f.Loop.Step(ctx, forLease, clock.Shortcut, timing.Skip(0))
	}
	return f.conclude(ctx, j, passed)
}

func (f *finish) awaitFetch(ctx context.Context) error {
	f.Loop.Pause(ctx, forWork, timing.LeastQuiet)
	return ctx.Err()
}

// reviewJobs also returns the time since the worker first rested, and measures the lease of a job that has come back.
func (f *finish) reviewJobs() (_ jobs, passed time.Duration) {
	w := &f.jobs
	j := ledger.Locked(f.Ledger, func() jobs { return jobsOf(f.trials, f.Prober.Work()) })
	if j.declined {
		f.Clock.NoteDeclinedJob()
	}
	skips := f.Clock.Facts().InStep
	if w.began.IsZero() || w.skips != skips { // skipped time is no part of a real wait
		w.began, w.skips = f.Clock.Wall(), skips
	}
	passed = f.Clock.Wall().Sub(w.began)
	if w.stranded && !j.stranded {
		f.Profile.Jobs.Lease = max(f.Profile.Jobs.Lease, passed)
	}
	w.stranded = j.stranded
	return j, passed
}

func (f *finish) timeLeft(j jobs, passed time.Duration) time.Duration {
	w, spent := &f.jobs, passed
	// Real time is too short for all attempts at a malformed job, so each attempt gets the whole horizon.
	if f.window.Deliveries > 0 && !w.skips {
		spent = min(passed, f.Clock.Since(f.outlook.Fetched))
	}
	if left := j.horizon(f.Profile, f.window, f.gaveUp) - spent; left > 0 {
		return left
	}
	if !f.window.Last || passed < history.LongestLease {
		return 0
	}
	// Small skips follow the longest wait. A sweeper may run only on a leader, whose term has expired with each large skip.
	now := f.Clock.Wall()
	if w.tail.IsZero() {
		w.tail, w.stepped = now, now
	}
	return timing.Tail - now.Sub(w.tail)
}

// nextSkip begins with small skips again after a redelivery, which starts new timers. The number of
// such beginnings is limited, because a sweeper may look at a job again and again.
func (f *finish) nextSkip(j jobs) time.Duration {
	w, now, fetched := &f.jobs, f.Clock.Wall(), f.outlook.Fetched
	anew := fetched.After(w.fetched) && w.resets < max(timing.Circling, f.window.Deliveries)
	if anew || w.stepped.IsZero() {
		w.fetched, w.stepped, w.resets = fetched, now, w.resets+1
	}
	if f.exits.barren >= timing.CrashLoop && !fetched.After(f.began) { // each small skip would cost a start
		return timing.BeforeStart(f.exits.barren)
	}
	silence, passed := now.Sub(w.stepped), now.Sub(w.began)
	usual := min(timing.Skip(silence), timing.NearLease(f.Profile, passed))
	if expectsJob := j.missing || j.unfetched; expectsJob || !f.window.Last || !w.tail.IsZero() {
		return usual
	}
	return f.pacer.skip(usual, passed, silence)
}

// conclude is awaitLeases at the end of the horizon.
func (f *finish) conclude(ctx context.Context, j jobs, passed time.Duration) (over bool, _ error) {
	starting := ledger.Read(f.Ledger, func(r *ledger.Records) bool { return !r.Latest().Used })
	if j.unfetched && f.fetchNeedsRealTime(starting) {
		return false, f.awaitFetch(ctx)
	}
	f.forgetCopies(ctx)
	if j.missing {
		f.gaveUp = true
	}
	if !j.unfetched {
		return true, nil
	}
	f.stall = f.Describe(f.outlook.State, passed, f.trials...)
	if starting && f.exits.barren > 0 {
		f.stall.CrashLoop = f.Supervisor.LastEnd()
	}
	return true, nil
}

func (f *finish) fetchNeedsRealTime(starting bool) bool {
	switch {
	case f.exits.barren >= timing.CrashLoop:
		return false
	case starting: // a large worker talks to its queue long before its start is over
		return f.Clock.Since(f.began) < timing.ShortPatience(f.Profile)
	case f.inBaseline(): // only a slow machine can keep a working program from its next job
		return f.Clock.Since(f.outlook.Fetched) < timing.ShortPatience(f.Profile)
	}
	return false
}

// forgetCopies ends the wait for further copies of the jobs.
func (f *finish) forgetCopies(ctx context.Context) {
	f.Prober.LookAfterSkips(ctx)
	f.Ledger.With(func(*ledger.Records) {
		for _, m := range ledger.MessagesOf(f.trials) {
			if m.Deliveries > 0 || f.Prober.Finished(m) {
				m.Owed = 0
			}
		}
	})
}

// outlastLock skips time before the next start of a worker that ends at every start. The lock or the
// registration of a dead worker may have to expire first.
func (f *finish) outlastLock(ctx context.Context) error {
	i := f.Supervisor.Latest()
	switch {
	case !f.Profile.Source.Jobs, f.exits.all == 0, f.jobs.failed == i, !i.Ended():
		return nil
	}
	if started := ledger.Locked(f.Ledger, func() bool { return i.Resting() || i.Used }); started {
		return nil
	}
	f.jobs.failed = i
	return f.Loop.Step(ctx, forLease, clock.Shortcut, timing.BeforeStart(f.exits.all))
}
