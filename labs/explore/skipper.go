package explore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// Time is the clock of the program and of mqlab's servers; see tracer.Clock.
type Time interface {
	Skip(d time.Duration)
	Idle() bool
	Err() error
	// Reset gives the programs that start from now on the machine's time.
	Reset()
}

// skipper lets time pass for the program: in skips where that is safe, and otherwise by waiting.
type skipper struct {
	*shared
	supervisor *supervisor
	time       Time // nil: real time
	fence      Fence
	wait       time.Duration // the user's bound, or 0
	forced     bool          // see excursion
	eager      bool          // the work waits for a slow timer, so every wait is an excursion
	declined   bool          // a worker has got a job again, and has left it undone
}

// review decides whether the clock may skip.
func (s *skipper) review() {
	var why string
	s.ledger.With(func(r *ledger.Records) {
		why, s.profile.Jobs.Server, s.profile.Jobs.JSON = s.mode.realTime(s, r), r.Queue.Server, r.Queue.JSON
	})
	switch {
	case s.time == nil:
		why = history.RealTime
	case s.averted():
		why = "skipped time could destroy data (see --disposable)"
	case s.time.Err() != nil:
		why = "the clock cannot be moved: " + s.time.Err().Error()
	}
	c := history.Clock{Skips: why == "", Why: why, Wait: cmp.Or(s.wait, timing.RealWait)}
	if c.Skips || s.alone() {
		c.Wait = cmp.Or(s.wait, timing.SkippedWait)
	}
	s.profile.Clock = c
}

const foreignBroker = "a broker that mqlab has not started"

// dependsOn returns why a server or a file rules out a skip, or "" for no name.
func dependsOn(name string) string {
	if name == "" {
		return ""
	}
	return "the program depends on the clock of " + name
}

// alone reports whether the program's clock skips even if a server keeps real time.
func (s *skipper) alone() bool { return (s.forced || s.eager) && s.mode.ownClock() && s.movable() }

// now returns the program's time.
func (s *skipper) now() time.Time { return s.clock.Now().Add(s.course.Ahead) }

// movable reports whether the program's clock can skip, although its servers may keep real time.
func (s *skipper) movable() bool { return s.time != nil && s.time.Err() == nil && !s.averted() }

// averted reports whether skipping has ended to protect the user's data.
func (s *skipper) averted() bool {
	return ledger.Read(s.ledger, func(r *ledger.Records) bool { return r.Clocks.Averted != "" })
}

// skips reports whether the next call to skip moves the clock.
func (s *skipper) skips() bool {
	s.review()
	return s.profile.Clock.Skips || s.alone()
}

// asleep reports whether the program waits for nothing but its timers and its broker.
func (s *skipper) asleep() bool { return s.unanswered() == nil && s.supervisor.idle() }

func (s *skipper) unanswered() moment.Line {
	since := s.clock.Now().Add(-timing.Answer(s.profile))
	return ledger.Read(s.ledger, func(r *ledger.Records) moment.Line { return r.Unanswered(since) })
}

// calling reports whether the work on a message waits for a server. A skip would fire that request's timeout.
func (s *skipper) calling() bool {
	return slices.ContainsFunc(s.unanswered(), func(m moment.Moment) bool { return m.About != nil })
}

// excursion lets the program's clock skip during f, whatever its servers do.
func (s *skipper) excursion(f func() error) error {
	s.forced = true
	err := f()
	s.forced = false
	if s.review(); !s.profile.Clock.Skips && s.supervisor.safeguard.returns() {
		s.ledger.With(func(r *ledger.Records) { r.Latest().Ahead = r.Latest().Skewed })
	}
	return err
}

// amidOutage is excursion, unless the program may give up by the clock of one of the user's servers.
func (s *skipper) amidOutage(f func() error) error {
	if ledger.Read(s.ledger, func(r *ledger.Records) bool { return r.Clocks.Leased }) {
		return f()
	}
	return s.excursion(f)
}

// pass is the loop that lets time pass. next returns each skip, and 0 or less at the end.
func (s *skipper) pass(ctx context.Context, next func(passed time.Duration) time.Duration) {
	for began := s.now(); ctx.Err() == nil; {
		d := next(s.now().Sub(began))
		if d <= 0 {
			return
		}
		s.skip(ctx, d)
	}
}

// skip moves the clock if that is allowed, and waits until the program has looked at its timers.
func (s *skipper) skip(ctx context.Context, d time.Duration) {
	if !s.skips() {
		timing.Until(ctx, s.clock, timing.ServersReact, func() bool { return false })
		return
	}
	s.jump(d)
	s.awaitCalm(ctx)
}

func (s *skipper) jump(d time.Duration) {
	s.ledger.With(func(r *ledger.Records) { r.Skipped(d) })
	s.time.Skip(d)
	s.course.Ahead += d
}

// awaitCalm waits until the program and its servers have reacted to a change of their clock.
func (s *skipper) awaitCalm(ctx context.Context) {
	began, before, calm := s.clock.Now(), -1, false
	timing.Until(ctx, s.clock, timing.BusyHold, func() bool {
		requests := ledger.Read(s.ledger, func(r *ledger.Records) int { return r.Queue.Requests })
		wasCalm := calm
		if s.since(began) > timing.ServersReact || !wasCalm { // a look at the whole clock costs three times as much
			calm = s.supervisor.idle()
		} else {
			calm = s.time.Idle()
		}
		silent := requests == before || s.since(began) > timing.ServersReact
		before = requests
		return wasCalm && calm && silent
	})
}
