package records

import (
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// This file holds a change of an instance until another instance has come to a change too. Both
// instances have then made their checks, and neither has written.

// Pair is the state of two instances that wait for each other. An instance is known by its handler.
type Pair struct {
	timing.Lockstep
	began   time.Time
	waiting *work.Handler
	met     int
	missed  int
	inside  map[*work.Handler]bool // the instance's previous write was a part of a transaction
}

// newPair returns a pair in which no instance waits yet.
func newPair(waits timing.Lockstep, now time.Time) *Pair {
	return &Pair{Lockstep: waits, began: now, inside: map[*work.Handler]bool{}}
}

// Holding reports whether an instance waits. p may be nil.
func (p *Pair) Holding() bool { return p != nil && p.waiting != nil }

// Wait is the wait of one instance for the other.
type Wait struct {
	*Pair
	by    *work.Handler
	round int
}

// Arrive takes each moment of the two instances, and returns nil if the moment may happen at once.
// starting is set if the instance has yet to subscribe.
func (p *Pair) Arrive(m moment.Moment, by *work.Handler, starting bool) *Wait {
	continues := m.Provisional && p.inside[by]
	p.inside[by] = m.Provisional
	if continues { // only the first page of a transaction waits
		return nil
	}
	if !mayFollowCheck(m, starting) {
		return nil
	}
	if p.met >= timing.MostMeetings || p.missed >= timing.MostMisses {
		return nil
	}
	if p.waiting != nil && p.waiting != by {
		p.waiting = nil
		p.met++
		return nil
	}
	p.waiting = by
	return &Wait{Pair: p, by: by, round: p.met}
}

func mayFollowCheck(m moment.Moment, starting bool) bool {
	if m.Commits() { // the other instance may be waiting for a lock
		return false
	}
	if !units.BeginsChange(m) {
		return false
	}
	if starting {
		return m.Provisional || units.MayHoldWork(m)
	}
	return true
}

// UnderWay reports whether the other instance could have come to a change by now. ready is set if it has subscribed.
func (p *Pair) UnderWay(other *work.Handler, ready bool) bool {
	if other.Ended() || other.Delivered.After(p.began) {
		return true
	}
	if p.Prefetch > 0 && len(other.Hand) >= p.Prefetch { // no further delivery can come
		return true
	}
	return p.Starting && ready
}

// Met reports whether the other instance has arrived.
func (w *Wait) Met() bool { return w.met != w.round }

// End counts a miss unless the other instance has arrived.
func (w *Wait) End() {
	if !w.Met() && w.waiting == w.by {
		w.waiting = nil
		w.missed++
	}
}
