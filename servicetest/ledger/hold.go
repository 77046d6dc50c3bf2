package ledger

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/records"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// ticksOfRest is the rest that ends a hold. The held request is open by design, so only the threads count.
const ticksOfRest = int(timing.LeastQuiet / timing.Tick)

// hold delays a write or a publish while the program's other threads run on. It reports whether
// the message of that moment was acknowledged in the meantime.
func (w Watcher) hold(ctx context.Context, m moment.Moment) (overtaken bool) {
	var (
		held  *records.Hold
		by    *Instance
		proxy Proxy
	)
	w.with(func(r recorder) { held, by, proxy = r.BeginHold(m), r.By, r.Proxy })
	if held == nil {
		return false
	}
	if m.Verb == moment.Publish { // the program's writes go on meanwhile
		defer wire.Stall(ctx)()
	}
	clock := w.ledger.Clock
	began := clock.Now()
	var meter Meter
	timing.Until(ctx, clock, held.Least+timing.BusyHold, func() bool {
		idle, blocked := threadsBeside(m, by)
		gone := proxy.Drained(ctx) != nil
		overtaken = w.check(held.Overtaken)
		if overtaken {
			return true
		}
		if gone || blocked { // no ack can come
			return true
		}
		meter.Add(Sample{Awake: !idle})
		return meter.Lasted(ticksOfRest) && timing.Since(clock, began) > held.Least
	})
	w.with(func(r recorder) { r.EndHold(held) })
	return overtaken
}

// threadsBeside reports whether an instance's threads sleep, and whether a held moment blocks its only thread.
// A held publish stops no thread.
func threadsBeside(held moment.Moment, by *Instance) (idle, blocked bool) {
	idle, alone := by.Process.Idle()
	return idle, alone && held.Verb != moment.Publish
}

// linger holds a write or a publish at the place of a kill while the program runs on. Code that does not
// wait for that moment thus gets its turn, such as the ack of a job or the removal of an outbox's row.
func (w Watcher) linger(ctx context.Context, l *records.Linger, m moment.Moment) {
	if m.Verb == moment.Publish {
		defer wire.Stall(ctx)()
	}
	t, began := l.Trial, w.ledger.Clock.Now()
	w.awaitOthers(ctx, m, l.Least)
	if t.Fault.Halt.Stall {
		w.fireTimeouts(ctx, l, m, began)
		w.awaitRetry(ctx, t, began)
	}
	overtakes := func(o moment.Moment) bool { return units.Lasts(o) || o.Verb == moment.Ack }
	w.with(func(recorder) {
		t.Overtook = happenedSince(t.Line, began, overtakes)
		l.Strike(m)
	})
}

func happenedSince(l moment.Line, since time.Time, is func(moment.Moment) bool) bool {
	return slices.ContainsFunc(l, func(m moment.Moment) bool { return m.Time.After(since) && is(m) })
}

// awaitOthers lets the other threads run for a while, and then until they sleep.
func (w Watcher) awaitOthers(ctx context.Context, held moment.Moment, least time.Duration) {
	clock, by := w.ledger.Clock, Read(w.ledger, w.by)
	began := clock.Now()
	var meter Meter
	timing.Until(ctx, clock, least+timing.BusyHold, func() bool {
		idle, blocked := threadsBeside(held, by)
		meter.Add(Sample{Awake: !idle})
		if !meter.Lasted(ticksOfRest) {
			return false
		}
		return blocked || timing.Since(clock, began) > least
	})
}

// fireTimeouts moves the program's timers ahead until it stops waiting for a held write.
func (w Watcher) fireTimeouts(ctx context.Context, l *records.Linger, held moment.Moment, since time.Time) {
	gaveUp := func(r recorder) bool { return r.By.Ended() || happenedSince(l.Trial.Line, since, concludes) }
	over := func() bool { return ctx.Err() != nil || ask(w, gaveUp) }
	for passed := time.Duration(0); passed < timing.LongestStall && !over(); {
		step := timing.StallStep(passed)
		passed += step
		w.with(func(recorder) { l.Trial.Stalled = passed })
		w.ledger.Nudge(step)
		timing.Until(ctx, w.ledger.Clock, l.Length.Stall(passed), over)
		w.awaitOthers(ctx, held, l.Least)
	}
}

func concludes(m moment.Moment) bool { return !m.Works() && !m.Arrives() }

// awaitRetry keeps a write held until the program has dealt with the redelivery of a message that it has requeued.
// Sleeping threads do not show that, because the message may still be on its way.
func (w Watcher) awaitRetry(ctx context.Context, t *Trial, since time.Time) {
	by := Read(w.ledger, w.by)
	w.await(ctx, timing.Reaction, func() bool {
		var endings []string
		for _, m := range t.Line {
			if m.Time.After(since) && concludes(m) {
				endings = append(endings, m.Verb)
			}
		}
		return by.Ended() || !slices.Equal(endings, []string{moment.Requeue})
	})
}

// keepStep delays a change as a fault with two instances demands.
func (w Watcher) keepStep(ctx context.Context, m moment.Moment) {
	var slowdown time.Duration
	var meeting *records.Meeting
	w.with(func(r recorder) { slowdown, meeting = r.Slowdown(m), r.Meet(m) })
	clock := w.ledger.Clock
	if slowdown > 0 {
		timing.Until(ctx, clock, slowdown, func() bool { return false })
	}
	if meeting == nil {
		return
	}
	since := clock.Now() // the other instance has had something to do
	w.await(ctx, meeting.Patience, func() bool {
		if !meeting.OtherUnderWay() {
			since = clock.Now()
		}
		return meeting.Over() || timing.Since(clock, since) > meeting.Step
	})
	w.with(func(r recorder) {
		r.Touch()
		meeting.End()
	})
}

// awaitFollowers holds a struck program until the later parts are in the source, where a retry would find them.
func (w Watcher) awaitFollowers(ctx context.Context) {
	inSource := func(r recorder) bool {
		t := r.Current
		if !t.JustStruck() {
			return true
		}
		hasFollowers := len(t.Messages) > 0 && len(t.Messages[0].Parts) > 1
		return !hasFollowers
	}
	timing.Until(ctx, w.ledger.Clock, timing.Reaction, func() bool { return ask(w, inSource) })
}
