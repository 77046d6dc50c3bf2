package explore

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// nudger makes the timers of a sleeping program fire early, such as the poll of an outbox or the heartbeat that learns
// of a rebalance. It moves only the monotonic clock, so the program keeps the same time of day as the user's servers.
//
// A timer on the wall clock does not react. So nudged time counts as silence only once messages without a fault have
// shown how long a nudged program can still pause in real time.
type nudger struct {
	*shared
	skipper *skipper

	lateWork   bool          // nudges hasten the work that follows an ack
	calibrated bool          // pause is known
	pause      time.Duration // an upper bound for a real silence in that work
}

// timers is a Time whose monotonic clock can move alone.
type timers interface{ Nudge(d time.Duration) }

func (n *nudger) able() bool {
	_, able := n.skipper.time.(timers)
	return able && n.skipper.time.Err() == nil && n.mode.ownClock()
}

// nudge returns how far the timers have moved. They stay while the program is awake or waits for a server's answer,
// because a timeout must not fire.
func (n *nudger) nudge(ctx context.Context, d time.Duration) time.Duration {
	if !n.able() || !n.skipper.asleep() {
		return 0
	}
	n.move(d)
	n.skipper.awaitCalm(ctx)
	return d
}

func (n *nudger) move(d time.Duration) {
	n.skipper.time.(timers).Nudge(d)
	n.ledger.With(func(r *ledger.Records) { r.Latest().Nudged += d })
}

// counts reports whether nudged time may complete a real silence.
func (n *nudger) counts(w timing.Window, silence time.Duration) bool {
	return n.calibrated && w.Least > 0 && silence >= w.RealSilence(n.profile, n.pause)
}

// calibrate measures the pause. The second message follows at once, so that it waits for a whole period of a timer.
func (n *nudger) calibrate(ctx context.Context, p *profiler) error {
	if n.lateWork = n.able() && !n.course.Stuck && !n.skipper.eager && n.profile.Lag > timing.NextStep; !n.lateWork {
		return nil
	}
	first := timing.Armed(n.profile)
	first.Complete = 0
	err := p.warmUp(ctx, first)
	if err == nil && !n.course.Stuck {
		err = p.warmUp(ctx, timing.Armed(n.profile))
	}
	n.calibrated = true
	return err
}
