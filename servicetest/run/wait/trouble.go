package wait

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Trouble describes minutes in which the program may be retrying. Each skip ends one pause of its retry loop.
type Trouble struct {
	Why      string
	Trial    *ledger.Trial
	Length   time.Duration // on the program's clock
	Limit    time.Duration // bounds the wait if time cannot skip
	MostEnds int           // after so many ends, the program stays down
	Healthy  bool          // the servers answer, so the program needs real time for its work
	Held     int           // see loop.Goal
	// Step returns the next skip.
	Step func(passed time.Duration) time.Duration
	// Over is asked before each skip. It may be nil.
	Over func(st ledger.State, passed time.Duration) bool
}

// Endured is the result of Endure.
type Endured struct {
	Passed time.Duration
	Down   bool // the program has ended too often
}

// endure is one call to Endure.
type endure struct {
	*Waiter
	Trouble
	state    ledger.State
	over     bool
	checked  bool // Over has seen the latest state
	ends     int
	skips    int
	attempts int  // before the latest skip
	restless bool // the program did not rest before the latest skip
	delayed  bool // a message waits in a delay queue of the broker
	surveyed time.Time
}

// Attempts counts the requests and connections that the program has tried in vain.
func (w *Waiter) Attempts(t *ledger.Trial) int {
	return ledger.Locked(w.Ledger, func() int {
		if t.BrokerAway() {
			return w.Supervisor.Connections()
		}
		return t.Refusals
	})
}

// Endure keeps the program running through a trouble.
func (w *Waiter) Endure(ctx context.Context, t Trouble) (Endured, error) {
	defer w.Clock.ShortenPolls()()
	w.Ledger.With((*ledger.Records).Touch)
	e := &endure{Waiter: w, Trouble: t, attempts: w.Attempts(t.Trial)}
	result, err := w.Loop.Run(ctx, loop.Goal{Why: t.Why, Within: t.Length, Held: t.Held, Update: e.update, Next: e.next, Patience: e.patience})
	return Endured{Passed: result.Passed, Down: e.ends >= t.MostEnds}, err
}

func (e *endure) update(ctx context.Context, now loop.State) error {
	e.state = e.Prober.State()
	e.checked = now.Ended || e.pauses(now)
	if !e.checked {
		return nil
	}
	if err := e.findDelayed(ctx); err != nil {
		return err
	}
	e.over = e.Over != nil && e.Over(e.state, now.Passed)
	e.restless = !now.Resting
	if e.over || !now.Ended {
		return nil
	}
	return e.restart(ctx)
}

func (e *endure) restart(ctx context.Context) error {
	i := e.Supervisor.Latest()
	if byItself := ledger.Locked(e.Ledger, func() bool { return !i.Killed && !i.Reaped }); byItself {
		e.ends++
	}
	e.over, e.checked = e.ends >= e.MostEnds, false
	if e.over {
		return nil
	}
	_, err := e.Supervisor.KeepRunning(ctx, 0)
	return err
}

// pauses reports whether the program is in a pause. A skip at any other time ends none, so a retry loop would get
// through the trouble with attempts to spare.
func (e *endure) pauses(now loop.State) bool { return now.Calm() && !e.needsRealTime(now) }

func (e *endure) next(now loop.State) loop.Action {
	skips := now.Clock.Skips(clock.Outage)
	if e.delayed {
		skips = now.Clock.MovesBroker(clock.Outage)
	}
	gap := timing.Tick / 2
	if e.Healthy { // the broker needs the time to answer
		gap = timing.LeastQuiet
	}
	switch {
	case e.over, !skips && now.Elapsed > e.Limit:
		return loop.Stop()
	case e.needsRealTime(now):
		return loop.Sleep()
	case !skips, !e.checked:
		return loop.Sleep().AtRest().After(gap)
	}
	step := e.Step(now.Passed)
	if step > timing.Hurry { // a few long skips within a single poll would fire its timeout
		gap = max(gap, e.roundTrip())
	}
	return loop.Skip(clock.Outage, step).After(gap)
}

// patience does not wait for a program that retries without any pause.
func (e *endure) patience(now loop.State) time.Duration {
	if now.Skips > e.skips {
		e.skips, e.attempts = now.Skips, e.Attempts(e.Trial)
	}
	switch {
	case e.tried() >= timing.CrashLoop:
		return 0
	case e.overdue(now):
		return timing.OverduePause(e.Profile, e.restless)
	}
	return timing.BlockedStart(e.Profile)
}

// tried counts the attempts since the latest skip.
func (e *endure) tried() int { return e.Attempts(e.Trial) - e.attempts }

func (e *endure) overdue(now loop.State) bool { return now.Elapsed > e.Limit+e.Profile.Startup }

// needsRealTime reports whether a skip could fire a timeout during a start, or in a handler whose server is back.
func (e *endure) needsRealTime(now loop.State) bool {
	tried, lull := e.tried(), timing.Lull(e.Profile)
	longest := timing.BlockedStart(e.Profile)
	if e.overdue(now) {
		longest = lull
	}
	if tried >= timing.CrashLoop || min(now.Elapsed, now.Now.Sub(now.LastSkip)) > longest {
		return false
	}
	starting := !e.state.Serving && now.Now.Sub(e.Supervisor.Latest().Started) < e.Profile.Startup
	if starting && tried == 0 {
		return true
	}
	return e.Healthy && now.Silence.Real < lull
}

// findDelayed looks for a message of the trial in a delay queue.
func (e *endure) findDelayed(ctx context.Context) error {
	recent := e.surveyed.After(e.state.Moved) && e.Clock.Since(e.surveyed) < timing.PeekAfter
	if recent || !e.state.Away {
		return nil
	}
	e.surveyed = e.Clock.Now()
	_, err := e.Source.Pending(ctx)
	e.Ledger.With(func(r *ledger.Records) {
		e.delayed = slices.ContainsFunc(e.Trial.Messages, func(m *ledger.Message) bool { return e.delayedByBroker(r, m) })
	})
	return err
}

// delayedByBroker is false for a retry topic, whose delay is a timer of the program.
func (e *endure) delayedByBroker(r *ledger.Records, m *ledger.Message) bool {
	place, _ := e.locate(r, m)
	if !place.Returns || e.Profile.Source.Is(place.Name) {
		return false
	}
	if !e.Profile.Source.Retains {
		return true
	}
	return slices.ContainsFunc(m.Published, func(p history.Publication) bool { return p.Returned })
}
