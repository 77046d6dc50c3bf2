// Package loop has the loop in which the engine spends every wait. It runs until a goal is met, and lets time skip
// whenever the goal asks for that and the program is at rest. Read next.go first.
package loop

import (
	"cmp"
	"context"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Loop belongs to the goroutine that drives the test. Only Wake is for other goroutines.
type Loop struct {
	clock   *clock.Clock
	ledger  *ledger.Ledger
	sampler sampler
	events  chan struct{}
	account account
}

// New returns the loop of a test.
func New(c *clock.Clock, l *ledger.Ledger, p *history.Profile) *Loop {
	return &Loop{
		clock:   c,
		ledger:  l,
		sampler: sampler{clock: c, ledger: l, profile: p, slow: map[string]int{}},
		events:  make(chan struct{}, 1),
	}
}

// Wake ends the loop's sleep, because something has happened.
func (l *Loop) Wake() {
	select {
	case l.events <- struct{}{}:
	default:
	}
}

// Result is the end of a run.
type Result struct {
	State
	Reason Reason
}

// run is the memory of one call to Run.
type run struct {
	goal     Goal
	state    State
	began    time.Time
	wall     time.Time // began, on the program's clock
	meter    ledger.Meter
	sampled  time.Time       // when the latest sample began
	skipped  time.Time       // when the latest skip began
	watching time.Time       // since when the loop has been waiting for rest
	exit     <-chan struct{} // of the latest instance, while it runs
	ranAhead bool
	greeted  bool // the program has been in a handshake since the latest skip
}

// Run waits for a goal.
func (l *Loop) Run(ctx context.Context, g Goal) (Result, error) {
	r := &run{goal: g, began: l.clock.Now(), wall: l.clock.Wall()}
	defer l.Book(g.Why)()
	defer func() {
		if r.ranAhead {
			l.clock.MarkAhead()
		}
	}()
	for {
		if err := l.update(ctx, r); err != nil {
			return Result{State: r.state}, err
		}
		l.account.watchPause(r.state.Now, r.state.Silence.Began, l.anyAwake)
		a := next(r.state, g)
		if a.verb == stop {
			return Result{r.state, a.reason}, nil
		}
		if a.why != "" {
			l.account.switchTo(a.why, l.clock.Now())
		}
		if err := cmp.Or(l.perform(ctx, r, a), ctx.Err()); err != nil {
			return Result{State: r.state}, err
		}
	}
}

func (l *Loop) anyAwake() bool { return l.sampler.awake() || !l.clock.AllAsleep() }

func (l *Loop) update(ctx context.Context, r *run) error {
	l.observe(r)
	if r.goal.Update == nil || r.state.Reacting {
		return nil
	}
	err := r.goal.Update(ctx, r.state)
	l.observe(r) // the program may have moved meanwhile
	return err
}

func (l *Loop) observe(r *run) {
	s := &r.state
	var struck bool
	l.ledger.With(func(records *ledger.Records) {
		if records.Moved.After(s.Silence.Began) {
			s.Silence, r.meter = Silence{Began: records.Moved}, ledger.Meter{}
		}
		s.Ended, r.exit = records.Latest().Ended(), records.Latest().Process.Done()
		struck, s.Handshaking = records.Current.JustStruck(), records.Handshaking()
	})
	s.Now, s.Clock = l.clock.Now(), l.clock.Facts()
	s.Elapsed, s.Passed, s.Silence.Real = s.Now.Sub(r.began), l.clock.Wall().Sub(r.wall), s.Now.Sub(s.Silence.Began)
	if s.Handshaking { // that is no rest, and more requests will follow the answer
		r.greeted, r.meter = true, ledger.Meter{}
	}
	s.Resting = r.meter.Lasted(1)
	if s.Resting {
		r.watching = time.Time{}
	}
	s.Restless = r.unrest() >= r.patience()
	reacted := s.Calm() || struck
	if s.Reacting && reacted {
		s.Reacting, s.LastSkip, s.Reaction = false, s.Now, s.Now.Sub(r.skipped)
	}
}

func (r *run) unrest() time.Duration { return r.state.Now.Sub(cmp.Or(r.watching, r.state.Now)) }

func (r *run) patience() time.Duration {
	switch {
	case r.goal.Patience == nil:
		return timing.BusyHold
	case r.greeted:
		return max(timing.BusyHold, r.goal.Patience(r.state))
	}
	return r.goal.Patience(r.state)
}

func (l *Loop) perform(ctx context.Context, r *run, a Action) error {
	switch a.verb {
	case skip:
		if l.hasWoken(r, a) {
			r.meter = ledger.Meter{}
			return nil
		}
		return l.skip(ctx, r, a)
	case watch:
		l.watch(ctx, r)
		return nil
	case look:
		r.goal.Look(ctx)
	default:
		l.sleep(ctx, r, a.length)
		if r.state.Silence.Began.After(r.watching) { // the program is at work, so the patience begins anew
			r.watching = time.Time{}
		}
	}
	r.meter.Outdate()
	return nil
}

func (l *Loop) sleep(ctx context.Context, r *run, d time.Duration) {
	if r.state.Ended {
		r.exit = nil
	}
	select {
	case <-ctx.Done():
	case <-l.events:
	case <-r.exit:
	case <-l.clock.After(d):
	}
}

// watch takes a sample. No event says that a thread has gone to sleep, so the loop polls, and less often as time goes by.
func (l *Loop) watch(ctx context.Context, r *run) {
	const shortestPause = timing.Tick / 8
	r.watching, r.sampled = cmp.Or(r.watching, r.state.Now), l.clock.Now()
	r.meter.Add(l.sampler.sample(ctx, r.meter.Lasted(0), r.unrest()))
	if !r.meter.Lasted(1) {
		l.sleep(ctx, r, min(timing.Tick, max(shortestPause, r.unrest()/4)))
	}
}

// hasWoken takes a last look before a skip. A timer of the program may have fired since the latest sample, and the skip
// would then fire the timeout of its request. A nudge always gets this look, because it comes amid the work.
func (l *Loop) hasWoken(r *run, a Action) bool {
	nudge, stale := r.state.Clock.Choose(a.purpose) == clock.TimersAlone, l.clock.Since(r.sampled) > timing.Tick
	if !r.state.Resting {
		return false
	}
	return (nudge || stale) && l.sampler.active()
}

// skip is the only place where a wait moves the clock.
func (l *Loop) skip(ctx context.Context, r *run, a Action) error {
	s := &r.state
	s.Skips, r.skipped = s.Skips+1, l.clock.Now()
	s.Reacting, r.greeted, r.meter, r.watching = true, false, ledger.Meter{}, time.Time{}
	if s.Clock.Choose(a.purpose) == clock.TimersAlone {
		s.Nudged += a.length
		s.Silence.Nudged += a.length
		l.account.addSkip(a.length, s.Now)
		l.clock.AdvanceTimers(a.length)
		return nil
	}
	d := l.clock.SafeSkip(a.length, clock.Hold{Instance: r.goal.Held, Since: r.wall})
	s.Silence.Skipped += d
	l.account.addSkip(d, s.Now)
	if a.purpose != clock.Shortcut {
		r.ranAhead = true
	}
	return l.clock.AdvanceAll(ctx, d, s.Clock.MovesBroker(a.purpose))
}

// Hold tells the loop that mqlab keeps a thread of the program waiting, until release is called. That thread only looks
// idle, so no time may skip. Any goroutine may call it.
func (l *Loop) Hold() (release func()) {
	l.sampler.held.Add(1)
	return func() { l.sampler.held.Add(-1) }
}
