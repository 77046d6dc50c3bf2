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
		w.fireTimeouts(ctx, t, m)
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
func (w Watcher) fireTimeouts(ctx context.Context, t *Trial, held moment.Moment) {
	waits := func(r *Records) bool { return !t.strike.gaveUp && !w.by(r).Ended() }
	for t.Stalled < timing.LongestStall && Read(w.ledger, waits) && ctx.Err() == nil {
		step := timing.StallStep(t.Stalled)
		if !w.ledger.Nudge(step) {
			w.ledger.With(func(*Records) { t.Missed = "mqlab cannot move the program's clock" })
			return
		}
		w.ledger.With(func(*Records) { t.Stalled += step })
		w.awaitOthers(ctx, held, t.strike.linger)
	}
}

// endsStall notes whether a moment shows that the program has stopped waiting for a stalled write, and reports whether
// it gives the message back. That is the right reaction, so the fault ends as a plain crash, before the broker sees it.
func (s *strike) endsStall(m moment.Moment) (givesBack bool) {
	if !s.trial.Fault.Halt.Stall || !s.holds.active {
		return false
	}
	givesBack = m.Verb == moment.Reject || m.Verb == moment.Requeue
	own := slices.ContainsFunc(m.Numbers, func(n string) bool { return s.trial.all[n].trial == s.trial })
	s.gaveUp = s.gaveUp || givesBack || own && m.Settles()
	return givesBack
}

func (r *Records) noteThreads(m moment.Moment, by *Instance) {
	if !r.Threads && r.Current.Index == 0 && len(r.Current.Line) > 0 && m.Changes() {
		_, alone := by.Process.Idle()
		r.Threads = !alone
	}
}
