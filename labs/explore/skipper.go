package explore

import (
	"cmp"
	"context"
	"time"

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
	declined   bool          // a worker has got a job again, and has left it undone
}

// review decides whether the clock may skip.
func (s *skipper) review() {
	c := history.Clock{}
	var queue, foreign string
	s.ledger.With(func(r *ledger.Records) {
		queue, foreign, s.profile.Jobs.JSON = r.Queue.Server, s.foreignClock(r), r.Queue.JSON
	})
	switch {
	case s.time == nil && s.profile.Source.Requests:
		c.Why = "the callers of a service keep real time"
	case s.time == nil:
		c.Why = history.RealTime
	case s.averted():
		c.Why, s.forced = "skipped time could destroy data (see --disposable)", false
	case s.time.Err() != nil:
		c.Why = "the clock cannot be moved: " + s.time.Err().Error()
	case s.profile.Source.Jobs && queue == "" && !s.fence.Sealed():
		c.Why = "no job has arrived"
	case queue != "" && !s.fence.Serves(queue):
		c.Why = "the jobs come from " + queue + ", which mqlab has not started"
	case foreign != "":
		c.Why = "the program depends on the clock of " + foreign
	default:
		c.Skips = true
	}
	if c.Wait = cmp.Or(s.wait, timing.RealWait); c.Skips || s.forced {
		c.Wait = cmp.Or(s.wait, timing.SkippedWait)
	}
	s.profile.Clock, s.profile.Jobs.Server = c, queue
}

// foreignClock returns a server or a file that rules out a skip, or "". A worker would wait for minutes
// without skips, so only a known expiry counts for a worker.
func (s *skipper) foreignClock(r *ledger.Records) string {
	if source := s.profile.Source; source.ChecksTime && (source.Jobs || r.Contact.Published) {
		return "a broker that mqlab has not started"
	}
	if !s.profile.Source.Jobs {
		return r.Clocks.Foreign()
	}
	for _, server := range r.Clocks.Expiring {
		if !s.fence.Serves(server) {
			return server
		}
	}
	if s.declined { // the worker may be waiting for a lease on that server
		return r.Clocks.Opaque
	}
	return ""
}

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
	return s.profile.Clock.Skips || s.forced
}

// excursion lets a consumer's clock skip during f, whatever its servers do. If a server keeps real time,
// the next instance gets that time again.
func (s *skipper) excursion(f func() error) error {
	before := s.course.Ahead
	s.forced = !s.profile.Source.Jobs && s.movable()
	err := f()
	s.forced = false
	if s.review(); s.course.Ahead > before && !s.profile.Clock.Skips && !s.profile.Source.Jobs {
		s.supervisor.safeguard.reset()
		s.ledger.With(func(r *ledger.Records) { r.Latest().Ahead = r.Latest().Skewed })
	}
	return err
}

// skip moves the clock if that is allowed, and waits until the program has looked at its timers.
func (s *skipper) skip(ctx context.Context, d time.Duration) {
	if !s.skips() {
		timing.Until(ctx, s.clock, timing.ServersReact, func() bool { return false })
		return
	}
	s.ledger.With(func(r *ledger.Records) { r.Skipped(d) })
	s.time.Skip(d)
	s.course.Ahead += d
	began, before, calm := s.clock.Now(), -1, false
	timing.Until(ctx, s.clock, timing.BusyHold, func() bool {
		requests := ledger.Read(s.ledger, func(r *ledger.Records) int { return r.Queue.Requests })
		wasCalm := calm
		calm = s.supervisor.idle() && (s.since(began) > timing.ServersReact || s.time.Idle())
		silent := requests == before || s.since(began) > timing.ServersReact
		before = requests
		return wasCalm && calm && silent
	})
}
