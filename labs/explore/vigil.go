package explore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// vigil keeps the program running while minutes of its time pass. Unlike settling, it does not need a program at rest.
type vigil struct {
	*attempt
	length   time.Duration // on the program's clock
	limit    time.Duration // bounds the real time
	mostEnds int           // after so many ends, the program stays down
	step     func(passed time.Duration) time.Duration
	over     func(st ledger.State, passed time.Duration) bool
	healthy  bool // the trouble is over, so the program needs real time for its work

	ends      int
	restless  bool   // the program never slept during the latest wait
	delayedIn string // a queue from which a message is expected back
	started   time.Time
	surveyed  time.Time
}

// attempts counts the requests and connections that the program has tried in vain.
func (a *attempt) attempts() int {
	return ledger.Read(a.ledger, func(*ledger.Records) int {
		if a.trial.BrokerAway() {
			return a.supervisor.launcher.Accepted()
		}
		return a.trial.Refusals
	})
}

// keep returns how much of the program's time has passed.
func (v *vigil) keep(ctx context.Context) (passed time.Duration, err error) {
	s := v.waiter.skipper
	defer v.waiter.shortenPolls()()
	began := s.now()
	v.started = v.clock.Now()
	v.ledger.With((*ledger.Records).Touch)
	err = s.amidOutage(func() error {
		for passed < v.length && v.ends < v.mostEnds {
			if v.awaitPause(ctx); v.over(v.prober.state(), passed) {
				return nil
			}
			skips, err := v.advance(ctx, min(v.step(passed), v.length-passed))
			if passed = s.now().Sub(began); err != nil || !skips && v.since(v.started) > v.limit {
				return err
			}
		}
		return nil
	})
	return passed, err
}

// advance restarts an ended program, or else skips if that is possible.
func (v *vigil) advance(ctx context.Context, step time.Duration) (skipped bool, err error) {
	s, program := v.waiter.skipper, v.supervisor.program
	if program.Ended() {
		if ledger.Read(v.ledger, func(*ledger.Records) bool { return !program.Killed && !program.Reaped }) {
			v.ends++
		}
		if v.ends < v.mostEnds {
			_, err = v.supervisor.keepRunning(ctx, 0)
		}
		return true, cmp.Or(err, ctx.Err())
	}
	if err := cmp.Or(v.survey(ctx), ctx.Err()); err != nil || !s.skips() {
		return false, err
	}
	if v.delayedIn == "" {
		s.jump(step)
		return true, nil
	}
	source, delays := v.source.(sources.Delayer)
	if !delays || !source.Ages(v.delayedIn) { // the retries run on the broker's clock
		return false, nil
	}
	s.jump(step)
	v.surveyed = time.Time{}
	return true, source.Age(ctx, v.delayedIn, step)
}

// awaitPause waits until the program sleeps, or has shown that it retries without any pause. A skip at any
// other time ends no pause, so a retry loop would get through the trouble with attempts to spare.
func (v *vigil) awaitPause(ctx context.Context) {
	program, before, began := v.supervisor.program, v.attempts(), v.clock.Now()
	lull, nap := timing.Lull(v.profile), timing.Tick
	if v.healthy { // the broker needs the time to answer
		nap = timing.LeastQuiet
	}
	limit, overdue := timing.BlockedStart(v.profile), v.since(v.started) > v.limit+v.profile.Startup
	if overdue {
		limit = timing.OverduePause(v.profile, v.restless)
	}
	awake, idle := began, false
	v.restless = !timing.Until(ctx, v.clock, limit, func() bool {
		tried := v.attempts() - before
		pressed := overdue && v.since(began) > lull
		wasIdle := idle // threads that take turns can look idle in a single sample
		idle = (pressed || v.waiter.skipper.unanswered() == nil) && v.supervisor.idle()
		if !idle {
			awake = v.clock.Now()
		}
		sleeps := wasIdle && idle && v.since(awake) > nap && (pressed || !v.needsRealTime(tried))
		return program.Ended() || sleeps || tried >= timing.CrashLoop
	})
}

// needsRealTime reports whether a skip could fire a timeout during a start, or in a handler whose server is back.
func (v *vigil) needsRealTime(tried int) bool {
	st := v.prober.state()
	starting := !st.Serving && v.since(v.supervisor.program.Started) < v.profile.Startup && tried == 0
	return starting || v.healthy && v.since(st.Moved) < timing.Lull(v.profile)
}

// survey looks for a message of the trial in a delay queue.
func (v *vigil) survey(ctx context.Context) error {
	if st := v.prober.state(); v.surveyed.After(st.Moved) && v.since(v.surveyed) < timing.PeekAfter || !st.Away {
		return nil
	}
	v.surveyed, v.delayedIn = v.clock.Now(), ""
	_, err := v.source.Pending(ctx)
	v.ledger.With(func(r *ledger.Records) {
		for _, m := range v.trial.Messages {
			place, _ := v.locate(r, m)
			byBroker := !v.profile.Source.Retains || slices.ContainsFunc(m.Published, func(p history.Publication) bool { return p.Returned })
			if place.Returns && byBroker && !v.profile.Source.Is(place.Name) {
				v.delayedIn = place.Name
			}
		}
	})
	return err
}
