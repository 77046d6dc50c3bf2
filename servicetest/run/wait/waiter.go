// Package wait has the long goals of the loop: the program finishes its messages, settles until the horizon, or lives
// through a failure that lasts.
package wait

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/run/probes"
	"github.com/mqlab/mqlab/servicetest/run/request"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Waiter keeps the program running while the engine waits for it.
type Waiter struct {
	Clock      *clock.Clock
	Loop       *loop.Loop
	Ledger     *ledger.Ledger
	Source     sources.Source
	Profile    *history.Profile
	Course     *history.Course
	Progress   *progress.Reporter
	Supervisor *instance.Supervisor
	Prober     *probes.Prober
	Client     *request.Client
	Patience   time.Duration // bounds the time without progress
	// Unnumbered is set for real messages. No footprint shows whether their work is done.
	Unnumbered bool
	// MayGiveUp is set in the later episodes of a chain; see ErrSlow.
	MayGiveUp bool
	Known     Knowledge

	pace   Pace
	gaveUp bool // a job has stayed away for a whole wait
}

// Knowledge is what the waits have measured.
type Knowledge struct {
	Tolerated time.Duration // the longest skip that the program's clients survive; 0 if it is unknown
	LateWork  LateWork
}

// LateWork says how skips of the timers affect the work that follows an ack. A timer on the wall clock does not react
// to them, so they count as silence only once it is known how long the program can still pause in real time.
type LateWork struct {
	Hurried  bool
	Measured bool
	Pause    time.Duration
}

// Await returns when an armed fault strikes, or when the program has subscribed, has finished every message and is
// at rest. The result is nil unless the program runs out of time.
func (w *Waiter) Await(ctx context.Context, window timing.Window, trials ...*ledger.Trial) (*history.Stall, error) {
	return w.begin(window, trials).run(ctx)
}

// AwaitOrRetry is Await, but also returns when an error has sent unfinished life cycles to a retry queue.
func (w *Waiter) AwaitOrRetry(ctx context.Context, window timing.Window, trials ...*ledger.Trial) ([]*ledger.Message, *history.Stall, error) {
	f := w.begin(window, trials)
	f.endsAtRetry = ledger.Current(w.Ledger).FaultKind().Error != ""
	stall, err := f.run(ctx)
	return f.retried, stall, err
}

// Retire stops the program after its pending commit, so that the stop is not a fault.
func (w *Waiter) Retire(ctx context.Context) error {
	if w.Course.Stuck || w.Supervisor.Latest().Ended() {
		return w.Supervisor.Stop(ctx)
	}
	if w.Profile.Source.Jobs {
		return w.Supervisor.StopWorker(ctx)
	}
	if w.Profile.Rhythm.Timed {
		if _, err := w.Await(ctx, timing.Window{}); err != nil {
			return err
		}
	}
	return w.Supervisor.Stop(ctx)
}

// AwaitTimedAcks gives a worker that acknowledges on a timer the time to do so. Otherwise the stop before a batch
// would be a fault, and bring finished jobs back.
func (w *Waiter) AwaitTimedAcks(ctx context.Context, t *ledger.Trial) (err error) {
	if w.Profile.Source.Jobs && w.Profile.Clock.Skips {
		_, err = w.Settle(ctx, Settling{Trials: []*ledger.Trial{t}, Length: timing.TimedAck})
	}
	return err
}

// Quiet waits until the latest instance has ended, or has done nothing new for a while.
func (w *Waiter) Quiet(ctx context.Context, limit, quiet time.Duration) {
	_, _ = w.Loop.Run(ctx, loop.Goal{ // the next wait reports an ended context
		Why:      forStart,
		Limit:    limit,
		Patience: func(loop.State) time.Duration { return limit },
		Next: func(s loop.State) loop.Action {
			if s.Silence.Real > quiet {
				return loop.Stop().AtRest()
			}
			return loop.StopIf(s.Ended)
		},
	})
}

// LimitPatience shortens all further waits.
func (w *Waiter) LimitPatience(d time.Duration) { w.Patience = min(w.Patience, d) }

// HurryLateWork lets the timers skip through the work that follows an ack, if the program has any. It first measures
// two messages. The second follows at once, so that it waits for a whole period of a timer.
func (w *Waiter) HurryLateWork(ctx context.Context, send func(context.Context, timing.Window) error) error {
	facts := w.Clock.Facts()
	switch {
	case !facts.Skips(clock.NextTimer), facts.SlowTimer, w.Profile.Lag <= timing.NextStep:
		return nil
	}
	w.Known.LateWork.Hurried = true
	first := timing.Armed(w.Profile)
	first.Complete = 0
	for _, window := range []timing.Window{first, timing.Armed(w.Profile)} {
		if w.Course.Stuck {
			return nil
		}
		if err := send(ctx, window); err != nil {
			return err
		}
	}
	w.Known.LateWork.Measured = true
	return nil
}

// Stride returns the next skip for a resting program.
func (w *Waiter) Stride(passed time.Duration) time.Duration {
	if w.Profile.Source.Jobs {
		return timing.Skip(passed)
	}
	return timing.Stride(w.Profile, passed)
}

// roundTrip returns the real time that a client needs between two long skips. A client of a topic waits for the
// broker to answer its poll, while the proxy itself answers the heartbeat for a queue.
func (w *Waiter) roundTrip() time.Duration {
	if topic, polls := w.Source.(interface{ PollLength() time.Duration }); polls {
		return max(timing.Tick, topic.PollLength())
	}
	if w.Profile.Source.Retains {
		return timing.Tick
	}
	return 0
}

// locate looks for a message that the program has rejected or published again.
func (w *Waiter) locate(r *ledger.Records, m *ledger.Message) (_ history.Place, ttl time.Duration) {
	return w.Source.Locate(ledger.Trace(r, w.Profile, m))
}
