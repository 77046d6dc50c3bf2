package clock

import (
	"cmp"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// A skip must not let a lease expire that the program would have renewed in real time. Two things show such a lease:
// a request that names an expiry, and a request that keeps coming while a handler is held up. The second also covers
// scripts and unknown protocols, in which mqlab cannot read the expiry.

const (
	// burst is the time within which like requests belong to a single renewal.
	burst = 500 * time.Millisecond
	// shortestCut bounds the number of skips for a program that writes all the time.
	shortestCut = 2 * time.Second
	// longestCut is the longest skip that an idle program's leases cut short. Longer ones come only after ten
	// minutes, in the wait for a job that may stay away for a day.
	longestCut = timing.LongestEarlySkip
)

// Hold describes a handler that is held up. Any recurring request of its instance may renew its lease.
type Hold struct {
	Instance int       // 0 if no handler is held
	Since    time.Time // on the program's clock
}

// renewal is a request that may keep a lease alive.
type renewal struct {
	instance int
	ended    func() bool // that instance
	at       time.Time
	ttl      time.Duration // 0 if it is unknown
	period   time.Duration // 0 until the request has come twice
	marker   bool          // it names a message, so it may be a marker that is meant to expire
}

// leases holds the latest renewal of each kind.
type leases struct {
	mu       sync.Mutex
	renewals map[string]renewal
}

// NoteRequest takes a change that an instance is about to make. Any goroutine may call it.
func (c *Clock) NoteRequest(i *ledger.Instance, m moment.Moment, ops []operation.Operation) {
	switch {
	case c.Fence == nil, m.Verb != moment.Send, m.Reads, m.Log, !c.Fence.Serves(m.Target):
		return
	}
	r := renewal{instance: i.ID, ended: i.Ended, at: c.Wall(), marker: m.About != nil}
	c.leases.note(fmt.Sprint(i.ID, units.Kind(m)), r)
	for _, op := range ops {
		if key, ttl := op.Expiry(); ttl > 0 {
			r.ttl = ttl
			c.leases.note(m.Target+key, r)
		}
	}
}

// SafeSkip cuts a skip short so that the program can renew its leases.
func (c *Clock) SafeSkip(d time.Duration, held Hold) time.Duration {
	return c.leases.cut(d, c.Wall(), held)
}

func (l *leases) note(kind string, r renewal) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.renewals == nil {
		l.renewals = map[string]renewal{}
	}
	if earlier, known := l.renewals[kind]; known {
		r.period = r.at.Sub(earlier.at)
		if r.period < burst {
			r.period = earlier.period
		}
	}
	l.renewals[kind] = r
}

func (l *leases) cut(d time.Duration, now time.Time, held Hold) time.Duration {
	if held.tooLongToCut(d, now) {
		return d
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.renewals, func(_ string, r renewal) bool { return r.ended() })
	for _, r := range l.renewals {
		d = min(d, cmp.Or(r.byExpiry(now), d), cmp.Or(r.byPeriod(now, held), d))
	}
	return d
}

// tooLongToCut bounds the number of skips in a wait of hours. A hold that is longer than a hang is meant to outlast a
// lease of that order, so its skips are still only a small part of the lease.
func (h Hold) tooLongToCut(d time.Duration, now time.Time) bool {
	if h.Instance == 0 {
		return d > longestCut
	}
	return now.Sub(h.Since) > fault.NeverAnswer.Lasts
}

// byExpiry halves the way to a known expiry, so that the renewal comes first however late it is due. 0 is no bound.
func (r renewal) byExpiry(now time.Time) time.Duration {
	left := r.at.Add(r.ttl).Sub(now)
	neverRenewed := r.marker && r.period == 0
	if left <= 0 || neverRenewed {
		return 0
	}
	return max(time.Second, (left / 2).Truncate(time.Second))
}

// byPeriod delays a recurring request by half of its period at most. 0 is no bound.
func (r renewal) byPeriod(now time.Time, held Hold) time.Duration {
	switch {
	case r.instance != held.Instance, r.period == 0:
		return 0
	case r.at.Add(-r.period).Before(held.Since): // it has not come twice since then
		return 0
	case now.Sub(r.at) > 2*r.period+shortestCut: // it has stopped
		return 0
	}
	return max(shortestCut, (r.period / 2).Truncate(time.Second))
}
