package ledger

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// overlap is the state of a fault that makes two handlers run at the same time.
type overlap struct {
	thawed   chan struct{} // not nil while a thread or an instance is held
	slowdown time.Duration // delays each change, so that a backlog lasts
	lockstep *lockstep
}

// lockstep holds a change of an instance until the other instance has come to a change too. Both
// instances have then made their checks, and neither has written.
type lockstep struct {
	timing.Lockstep
	pair    [2]*Instance
	began   time.Time
	waiting *Instance
	met     int
	missed  int
	inside  map[*Instance]bool // the instance's previous write was a part of a transaction
}

func (o overlap) holding() bool { return o.lockstep != nil && o.lockstep.waiting != nil }

// Lockstep makes the changes of two instances wait for each other.
func (r *Records) Lockstep(a, b *Instance, waits timing.Lockstep) {
	r.Current.overlap.lockstep = &lockstep{
		Lockstep: waits, pair: [2]*Instance{a, b}, began: r.config.Clock.Now(), inside: map[*Instance]bool{},
	}
}

// Slow delays each change of the current trial.
func (r *Records) Slow(d time.Duration) { r.Current.overlap.slowdown = d }

// Release lets the held threads go on, and ends all delays.
func (r *Records) Release() {
	if o := r.Current.overlap; o.thawed != nil {
		close(o.thawed)
	}
	r.Current.overlap = overlap{}
	for _, i := range r.Instances {
		i.frozen = false
	}
	r.Touch()
}

// standStill holds a moment until Release.
func standStill(ctx context.Context, m moment.Moment, thawed <-chan struct{}) {
	if m.Thread == 0 { // the other instance's writes wait until the proxy has no unread commands
		defer wire.Stall(ctx)()
	}
	select {
	case <-thawed:
	case <-ctx.Done():
	}
}

// slows reports whether a change belongs to the work on a backlog. An instance that starts has no such work.
func (o overlap) slows(m moment.Moment, by *Instance) bool {
	return o.slowdown > 0 && by.Subscriptions > 0 && m.Changes() && !m.Provisional
}

// keepStep delays a change as the current fault demands.
func (w Watcher) keepStep(ctx context.Context, m moment.Moment) {
	var o overlap
	var by *Instance
	round, slowed := -1, false
	w.ledger.With(func(r *Records) {
		if o, by = r.Current.overlap, w.by(r); o.lockstep != nil && o.lockstep.applies(m, by) {
			round = o.lockstep.arrive(by)
		}
		slowed = o.slows(m, by)
	})
	clock, s := w.ledger.Clock, o.lockstep
	if slowed {
		timing.Until(ctx, clock, o.slowdown, func() bool { return false })
	}
	if round < 0 {
		return
	}
	since := clock.Now() // the other instance has had something to do
	timing.Until(ctx, clock, s.Patience, func() bool {
		return Read(w.ledger, func(r *Records) bool {
			if !s.underWay(by) {
				since = clock.Now()
			}
			return s.met != round || r.Current.overlap.lockstep != s || timing.Since(clock, since) > s.Step
		})
	})
	w.ledger.With(func(r *Records) {
		if r.Touch(); s.met == round && s.waiting == by {
			s.waiting, s.missed = nil, s.missed+1
		}
	})
}

// applies reports whether a moment may follow a check. The other instance may be waiting for a
// lock, so a commit is never held.
func (s *lockstep) applies(m moment.Moment, by *Instance) bool {
	further := m.Rest || m.Provisional && s.inside[by]
	s.inside[by] = m.Provisional
	housekeeping := by.Subscriptions == 0 && m.Verb != moment.Send && !m.Provisional && m.Numbers == nil
	spent := s.met >= timing.MostMeetings || s.missed >= timing.MostMisses
	return m.Changes() && !m.Commits() && !further && !housekeeping && !spent
}

// arrive returns the round in which an instance must wait, or -1.
func (s *lockstep) arrive(by *Instance) (round int) {
	if s.waiting != nil && s.waiting != by {
		s.waiting, s.met = nil, s.met+1
		return -1
	}
	s.waiting = by
	return s.met
}

// underWay reports whether the other instance could have come to a change by now.
func (s *lockstep) underWay(by *Instance) bool {
	other := s.pair[0]
	if other == by {
		other = s.pair[1]
	}
	full := s.Prefetch > 0 && len(other.desk.hand) >= s.Prefetch // no further delivery can come
	return other.Ended() || full || other.desk.delivered.After(s.began) || s.Starting && other.Ready
}
