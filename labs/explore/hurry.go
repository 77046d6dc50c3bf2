package explore

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// silence is a time in which nothing has happened to a message.
type silence struct {
	began           time.Time
	hurried         time.Time // when the program's clock last moved
	skipped, nudged time.Duration
	resting         bool // the program has had no message in hand
}

// silentSince returns the silence that has followed a movement.
func (w *wait) silentSince(moved time.Time) *silence {
	s, n := &w.silence, w.nudger
	if !moved.After(s.began) {
		return s
	}
	if s.resting && n.lateWork && !n.calibrated {
		w.paused += moved.Sub(s.began) // a late step of the previous message may have cut a pause in two
		n.pause = max(n.pause, w.paused)
	}
	*s = silence{began: moved}
	return s
}

// hurry shortens a silence in which a consumer only waits for its own timers. The baseline run
// measures these timers, and so keeps real time.
func (w *wait) hurry(ctx context.Context, st ledger.State, need time.Duration) {
	p, s := w.profile, &w.silence
	passed, measuring := w.since(s.began), w.course.Stage == history.Baseline && !w.skipper.eager
	long := !measuring && w.since(s.hurried) > timing.HurryEvery && w.window.Hurries(p, passed, need)
	late := w.nudger.lateWork && !st.InHand && st.Uncommitted == 0
	switch s.resting = true; {
	case passed+s.skipped >= need:
	case long && w.skipper.skips() && !w.skipper.calling() && w.supervisor.idle():
		stride := max(timing.Hurry, min(timing.Stride(p, s.skipped), s.skipped, need-s.skipped).Truncate(time.Second))
		w.skipper.skip(ctx, stride)
		s.skipped, s.hurried = s.skipped+stride, w.clock.Now()
	case late && w.window.Least > 0:
		w.nudge(ctx, timing.Nudge(timing.Armed(p).Complete), need)
	case long && st.Uncommitted > 0 && w.window.Least > 0:
		w.nudge(ctx, timing.Hurry, need)
	}
}

// hurryGroup shortens the wait of a struck program for its partitions, which come with a heartbeat or after a back-off.
func (w *wait) hurryGroup(ctx context.Context, st ledger.State) {
	waits := w.profile.Source.Commits && st.Serving && !st.InHand && !st.Holding && (st.Owed != nil || !st.Subscribed)
	if s := w.silentSince(st.Moved); waits && w.since(s.began) > timing.NextStep && w.since(s.hurried) > timing.LeastQuiet && w.recovering() {
		w.nudge(ctx, timing.Promptly, timing.HeartbeatWait)
	}
}

func (w *wait) nudge(ctx context.Context, step, limit time.Duration) {
	if s := &w.silence; s.nudged < limit && w.nudger.nudge(ctx, step) > 0 {
		s.nudged, s.hurried = s.nudged+step, w.clock.Now()
	}
}

// hurryRetry shortens the delay of a message that an injected error has sent to a retry queue. That error is over.
// If the message fails again, the cause may need real time, such as a lock that has to expire.
func (w *wait) hurryRetry(ctx context.Context, st ledger.State) error {
	source, delays := w.source.(sources.Delayer)
	first := ledger.Read(w.ledger, func(r *ledger.Records) bool {
		again := slices.ContainsFunc(r.Current.Messages, func(m *ledger.Message) bool { return m.Rejections+len(w.profile.Events.Detours(&m.Message)) > 1 })
		return r.Current.FaultKind().Hazard == fault.Errors && !again && r.Clocks.Expiring == nil && r.Clocks.Opaque == ""
	})
	if !delays || !source.Ages(w.delayedIn) || !first || st.InHand || !st.Serving || !w.nudger.able() || !w.skipper.asleep() {
		return nil
	}
	if w.skipper.skips() { // the program's time passes first, because a marker may expire during the delay
		w.skipper.skip(ctx, timing.Hurry)
	} else {
		w.nudger.nudge(ctx, timing.Hurry)
	}
	return source.Age(ctx, w.delayedIn, timing.Hurry)
}
