package inject

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// pollerRace holds the first instance that is about to work on a stored message, between its read and its write, until
// the other instance has had its turn. The lockstep of two handlers cannot do that: a poller or a recovery comes by a
// timer, and any unrelated write of the other instance would end the hold.
type pollerRace struct {
	stored  []string        // the numbers of the messages that a crash has left behind
	polled  map[string]bool // the kinds of changes that a poller makes on the path of a message
	relayed map[string]bool // those of a relay, which has published by then
	period  time.Duration   // outlasts the interval of a poll
	start   time.Duration   // bounds the other instance's start, which the held one may block

	held atomic.Pointer[ledger.Instance]
	over atomic.Bool
}

func newPollerRace(p *history.Profile, stored []string) *pollerRace {
	r := &pollerRace{
		stored:  stored,
		polled:  map[string]bool{},
		relayed: map[string]bool{},
		period:  timing.Recovery(p).Missing + timing.Turn(p),
		start:   timing.BlockedStart(p),
	}
	for _, m := range p.One {
		switch {
		case m.Relayed:
			r.relayed[units.Kind(m)] = true
		case p.Source.Jobs, m.Background, !m.Changes():
		case m.Late:
			r.polled[units.Kind(m)] = true
		}
	}
	for _, m := range p.One {
		if !m.Late { // the handler makes that change too
			delete(r.polled, units.Kind(m))
		}
	}
	return r
}

// concerns reports whether a change may follow the read of a stored message. A commit never does, and the other
// instance may be waiting for its locks.
func (r *pollerRace) concerns(m moment.Moment, inHand bool) bool {
	switch kind := units.Kind(m); {
	case !m.Changes(), m.Commits(), m.Rest, r.relayed[kind]:
		return false
	case r.polled[kind]:
		return true
	case inHand:
		return false
	}
	return slices.ContainsFunc(m.About, func(number string) bool { return slices.Contains(r.stored, number) })
}

func (a *attempt) beginRace(stored []string) { a.race.Store(newPollerRace(a.Profile, stored)) }

func (a *attempt) endRace() {
	if r := a.race.Swap(nil); r != nil {
		r.over.Store(true)
	}
}

// HoldForRace is called before each change of an instance, on a goroutine of the tracer.
func (in *Injector) HoldForRace(ctx context.Context, i *ledger.Instance, m moment.Moment) {
	r := in.race.Load()
	if r == nil || !r.concerns(m, ledger.Locked(in.Ledger, i.InHand)) {
		return
	}
	if !r.held.CompareAndSwap(nil, i) {
		if r.held.Load() != i {
			r.over.Store(true)
		}
		return
	}
	defer r.over.Store(true)
	// The other instance may have begun its timer later, so it also gets as long as this one has needed.
	turn := r.period
	if r.stored != nil {
		turn += in.Clock.Since(i.Started)
	}
	otherStarts := func(records *ledger.Records) bool {
		return slices.ContainsFunc(records.Instances, func(o *ledger.Instance) bool { return o != i && !startIsOver(o) })
	}
	timing.Until(ctx, in.Clock, r.start, func() bool { return r.over.Load() || !ledger.Read(in.Ledger, otherStarts) })
	end := in.Clock.Timers().Add(turn)
	timing.Until(ctx, in.Clock, turn, func() bool { return r.over.Load() || in.Clock.Timers().After(end) })
}

// awaitRace lets time pass until a poller has come, and the other instance has had its turn.
func (a *attempt) awaitRace(ctx context.Context) {
	r := a.race.Load()
	if len(r.polled) == 0 && r.held.Load() == nil {
		return
	}
	a.Loop.Await(ctx, "the turn of a second poller", a.Patience, func(now loop.State) loop.Action {
		nobodyCame := r.held.Load() == nil && now.Passed > r.period
		switch {
		case r.over.Load(), nobodyCame:
			return loop.Stop()
		case now.Clock.SlowTimer:
			return loop.Hurry(clock.Shortcut, a.Waiter.Stride(now.Passed)).After(timing.HurryEvery)
		}
		return loop.Sleep()
	})
}

// awaitSweepers keeps both instances until a slow timer takes up the work that their starts have left undone. No time
// skips during the hold, because the held instance may have a lease.
func (a *attempt) awaitSweepers(ctx context.Context) error {
	r := a.race.Load()
	if a.Profile.Source.Jobs || r.over.Load() { // a worker's waits skip by themselves
		return nil
	}
	w := timing.SecondInstance(a.Profile)
	w.Hasty = true
	stall, err := a.Feeder.Await(ctx, w, a.trial)
	if stall != nil || err != nil {
		return err
	}
	if a.Prober.Done(a.trial) {
		return nil
	}
	defer a.Clock.ShortenPolls()()
	arrived := func() bool { return r.held.Load() != nil }
	_, err = a.Waiter.Settle(ctx, wait.Settling{Trials: []*ledger.Trial{a.trial}, Until: arrived})
	a.awaitRace(ctx)
	return err
}
