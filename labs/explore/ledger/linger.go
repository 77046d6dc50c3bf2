package ledger

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
)

// killsInFlight reports whether the place of a kill is a slow publish.
func (t *Trial) killsInFlight() bool {
	halt := t.Fault.Halt
	return halt.SlowPublish && strings.HasPrefix(halt.Before, moment.Publish) && t.FaultKind() == fault.Kill
}

// linger holds a write or a publish at the place of a kill while the program runs on. Code that does not
// wait for that moment thus gets its turn, such as the ack of a job or the removal of an outbox's row.
func (w Watcher) linger(ctx context.Context, m moment.Moment) {
	t := Read(w.ledger, func(r *Records) *Trial { return r.Current })
	if m.Verb == moment.Publish {
		defer wire.Stall(ctx)()
	}
	began := w.ledger.Clock.Now()
	overtakes := func(o moment.Moment) bool {
		return o.Time.After(began) && (o.Changes() && !o.Provisional || o.Verb == moment.Ack)
	}
	w.awaitOthers(ctx, m, t.strike.linger)
	if t.Fault.Halt.Stall {
		w.fireTimeouts(ctx, t, m, began)
	}
	w.ledger.With(func(*Records) {
		t.Overtook = slices.ContainsFunc(t.Line, overtakes)
		t.Line, t.strike.holds.active = append(t.Line, m), false // a line ends with the place of its fault
		t.strike.fireBefore(m)
	})
}

// awaitOthers lets the other threads run for a while, and then until they sleep.
func (w Watcher) awaitOthers(ctx context.Context, held moment.Moment, least time.Duration) {
	clock, by := w.ledger.Clock, Read(w.ledger, w.by)
	began := clock.Now()
	var still timing.Stillness
	timing.Until(ctx, clock, least+timing.BusyHold, func() bool {
		idle, alone := by.Process.Idle()
		return still.Lasts(idle) && (alone && held.Verb != moment.Publish || timing.Since(clock, began) > least)
	})
}

// fireTimeouts moves the program's timers ahead until it stops waiting for a held write.
func (w Watcher) fireTimeouts(ctx context.Context, t *Trial, held moment.Moment, since time.Time) {
	concludes := func(m moment.Moment) bool { return m.Time.After(since) && !m.Works() && !m.Arrives() }
	over := func() bool {
		return ctx.Err() != nil || Read(w.ledger, func(r *Records) bool {
			return w.by(r).Ended() || slices.ContainsFunc(t.Line, concludes)
		})
	}
	for passed := time.Duration(0); passed < timing.LongestStall && !over(); {
		step := timing.StallStep(passed)
		passed += step
		w.ledger.With(func(*Records) { t.Stalled = passed })
		w.ledger.Nudge(step)
		timing.Until(ctx, w.ledger.Clock, t.strike.holds.length.Stall(passed), over)
		w.awaitOthers(ctx, held, t.strike.linger)
	}
}

func (r *Records) noteThreads(m moment.Moment, by *Instance) {
	if !r.Threads && r.Current.Index == 0 && len(r.Current.Line) > 0 && m.Changes() {
		_, alone := by.Process.Idle()
		r.Threads = !alone
	}
}
