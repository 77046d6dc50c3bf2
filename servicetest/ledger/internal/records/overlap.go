package records

import (
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// overlap is the state of a fault that makes two handlers run at the same time.
type overlap struct {
	thawed   chan struct{} // not nil while a thread or an instance is held
	slowdown time.Duration // delays each change, so that a backlog lasts
	lockstep *Pair
	pair     [2]*Instance // in lockstep
}

// Lockstep makes the changes of two instances wait for each other.
func (r *Records) Lockstep(a, b *Instance, waits timing.Lockstep) {
	o := &r.Current.overlap
	o.lockstep, o.pair = newPair(waits, r.now()), [2]*Instance{a, b}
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

// Slowdown returns the delay of a change that belongs to the work on a backlog. An instance that starts has no such work.
func (r Recorder) Slowdown(m moment.Moment) time.Duration {
	if r.By.starting() || !units.Lasts(m) {
		return 0
	}
	return r.Current.overlap.slowdown
}

// Meeting is the wait of a change for a change of the other instance.
type Meeting struct {
	*Wait
	records *Records
	other   *Instance
}

// Meet returns the wait that a lockstep demands for a moment, or nil.
func (r Recorder) Meet(m moment.Moment) *Meeting {
	o := r.Current.overlap
	if o.lockstep == nil {
		return nil
	}
	wait := o.lockstep.Arrive(m, &r.By.handler, r.By.starting())
	if wait == nil {
		return nil
	}
	other := o.pair[0]
	if other == r.By {
		other = o.pair[1]
	}
	return &Meeting{Wait: wait, records: r.Records, other: other}
}

// OtherUnderWay reports whether the other instance could have come to a change by now.
func (m *Meeting) OtherUnderWay() bool { return m.UnderWay(&m.other.handler, m.other.Ready) }

// Over reports whether the other instance has arrived, or the lockstep has ended.
func (m *Meeting) Over() bool { return m.Met() || m.records.Current.overlap.lockstep != m.Pair }
