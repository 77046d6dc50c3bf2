package wait

import (
	"context"
	"errors"
	"time"

	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Pace says in which steps a resting program gets to its horizon.
type Pace int

// The paces.
const (
	// Usual lets each skip be a part of the time so far, so that timers keep their order.
	Usual Pace = iota
	// Small has so many skips that a timer can count its ticks.
	Small
	// Long has only a few skips. It counts only if nothing comes of them; see ErrStirred.
	Long
	// Fine lets a loop turn once for each second. It only confirms a loss.
	Fine
)

// Careful returns the pace at which a suspected failure is repeated.
func (p Pace) Careful() Pace {
	if p == Long {
		return Usual
	}
	return p
}

// ErrStirred ends a wait at the pace Long in which the program has worked on a message, has ended, or has lost its
// session with the broker. Real time might not have caused that, so the run must be repeated at another pace.
var ErrStirred = errors.New("the program has reacted to a long skip")

// SetPace changes the pace until restore is called.
func (w *Waiter) SetPace(p Pace) (restore func()) {
	before := w.pace
	w.pace = p
	return func() { w.pace = before }
}

// AllowsLongSkips reports whether the pace Long can shorten a wait.
func (k Knowledge) AllowsLongSkips() bool { return k.Tolerated > 0 }

// LastWindow returns the window in which the program comes to rest before it settles.
func (w *Waiter) LastWindow() timing.Window {
	last := timing.Last(w.Profile)
	if w.pace == Long && w.Clock.Facts().InStep {
		return last.Brief(w.Profile)
	}
	return last
}

// session is what a long skip must leave as it is.
type session struct {
	instance                          *ledger.Instance
	ended, subscribed                 bool
	subscriptions, connections, joins int
}

// continues reports whether a session is still the earlier one. The member of a group may replace its connections, as
// clients do with those that have been idle, for as long as it does not join again.
func (s session) continues(earlier session) bool {
	if earlier.joins > 0 {
		s.subscriptions, s.connections = earlier.subscriptions, earlier.connections
	}
	return s == earlier
}

func (w *Waiter) session() session {
	connections, joins := w.Supervisor.Connections(), 0
	if group, ok := w.Source.(interface{ Joins() int }); ok {
		joins = group.Joins()
	}
	return ledger.Read(w.Ledger, func(r *ledger.Records) session {
		i := r.Latest()
		return session{i, i.Ended(), r.Contact.Subscribed, i.Subscriptions, connections, joins}
	})
}

// pacer chooses the skips of one wait, and notices whether the program reacts to a long one.
type pacer struct {
	waiter *Waiter
	began  time.Time // of the first long skip, in real time
	before session   // as it was before the first skip that exceeds the usual ones; zero until then
}

// skip turns the usual skip into that of the pace. silence is the part of passed since the program's latest work.
func (p *pacer) skip(usual, passed, silence time.Duration) time.Duration {
	switch w := p.waiter; {
	case w.pace == Fine:
		return timing.FineSkip(usual, passed)
	case w.pace == Small:
		return timing.SmallSkip(usual, passed)
	case w.pace == Long && w.Clock.Facts().InStep:
		long := timing.LongSkip(w.Profile, usual, passed, silence, w.Known.Tolerated)
		if long > usual && p.began.IsZero() {
			p.began = w.Clock.Now()
		}
		if long > w.Stride(timing.SkippedWait) && p.before == (session{}) {
			p.before = w.session()
		}
		return long
	}
	return usual
}

// check returns ErrStirred if anything has happened since the first long skip. moved is ledger.State.Moved.
func (p *pacer) check(moved time.Time) error {
	worked := !p.began.IsZero() && moved.After(p.began)
	interrupted := p.before != (session{}) && !p.waiter.session().continues(p.before)
	if worked || interrupted {
		return ErrStirred
	}
	return nil
}

// LearnLongestSkip tries longer and longer skips on the resting program, until its session ends. Each client has timeouts of
// its own, which the protocol does not show. The instance is of no use afterwards.
//
// The skips begin with the usual stride, which is a third of the broker's timeout, and double. They thus step over the
// lengths just below that timeout, at which the age of the latest heartbeat would decide.
func (w *Waiter) LearnLongestSkip(ctx context.Context) error {
	switch {
	case !w.Clock.Facts().InStep:
		return nil
	case w.Profile.Source.Jobs: // the usual skips of a worker have no bound either
		w.Known.Tolerated = timing.SkippedWait
		return nil
	}
	longest, before := timing.LongestSkip(w.Clock.Horizon()), w.session()
	w.Known.Tolerated = w.Stride(w.Clock.Horizon())
	for w.Known.Tolerated < longest {
		next := min(2*w.Known.Tolerated, longest)
		// The short skips end a back-off, after which a client would connect again.
		if err := w.skipEach(ctx, next, timing.Skip(0), timing.Skip(0)); err != nil || !w.session().continues(before) {
			return err
		}
		w.Known.Tolerated = next
	}
	return nil
}

func (w *Waiter) skipEach(ctx context.Context, skips ...time.Duration) error {
	_, err := w.Loop.Run(ctx, loop.Goal{Why: forHorizon, Next: func(now loop.State) loop.Action {
		switch {
		case !now.Clock.InStep:
			return loop.Stop()
		case now.Skips == len(skips):
			return loop.Stop().After(w.roundTrip())
		}
		return loop.Skip(clock.Horizon, skips[now.Skips]).After(w.roundTrip())
	}})
	return err
}

// Coast lets some time pass for the resting program, and does not restart it. The skips are as long as its clients
// tolerate, unless that would take too many.
func (w *Waiter) Coast(ctx context.Context, length time.Duration) (alive bool, _ error) {
	skip := min(w.Known.Tolerated, length)
	if length > timing.MostCoastingSkips*skip {
		skip = length
	}
	program, ahead := w.Supervisor.Latest(), w.Course.Ahead
	for w.Course.Ahead-ahead < length {
		if err := w.skipEach(ctx, max(skip, time.Second)); err != nil || program.Ended() || !w.Clock.Facts().InStep {
			return false, err
		}
	}
	return true, nil
}
