package explore

import (
	"cmp"
	"context"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// settle lets a resting program run until the horizon, so that all its timers get their turn. Time skips if it can.
// ahead is the skipped time from which the horizon counts. look is called whenever the time has doubled, and at the end.
func (wr *waiter) settle(ctx context.Context, ahead time.Duration, look func(), trials ...*ledger.Trial) (history.Horizon, error) {
	return wr.settleFor(ctx, timing.Horizon(wr.skipper.wait)+wr.supervisor.safeguard.setback, ahead, look, trials)
}

func (wr *waiter) settleFor(ctx context.Context, length, ahead time.Duration, look func(), trials []*ledger.Trial) (history.Horizon, error) {
	s := &settling{length: length, waiter: wr, trials: trials, began: wr.clock.Now(), ahead: ahead, look: look, moved: wr.prober.state().Moved}
	err := wr.skipper.excursion(func() error {
		wr.skipper.pass(ctx, func(time.Duration) time.Duration { return s.next(ctx) })
		if s.err == nil && s.stall == nil && s.looked > 0 {
			_, s.err = wr.await(ctx, timing.Window{Hasty: true}, trials...)
		}
		return cmp.Or(s.err, ctx.Err())
	})
	look()
	return s.horizon(), err
}

// shortenPolls must come before the program's last message or start, after which it begins its next long poll.
func (wr *waiter) shortenPolls() (restore func()) {
	skips := wr.skipper.movable()
	wr.ledger.With(func(r *ledger.Records) { r.Clocks.Settling = skips })
	return func() { wr.ledger.With(func(r *ledger.Records) { r.Clocks.Settling = skips && wr.skipper.eager }) }
}

// settling is one call to settle.
type settling struct {
	*waiter
	trials []*ledger.Trial
	look   func()
	began  time.Time
	length time.Duration
	ahead  time.Duration

	moved  time.Time
	looked time.Duration
	ends   int
	stall  *history.Stall
	err    error
}

func (s *settling) horizon() history.Horizon {
	skipped := s.course.Ahead - s.ahead
	return history.Horizon{Reached: s.since(s.began) + skipped, Skipped: skipped}
}

// next waits for the work that the latest skip has set off, and returns the next skip.
func (s *settling) next(ctx context.Context) time.Duration {
	if ended := s.supervisor.program.Ended(); ended || s.prober.state().Moved != s.moved {
		if s.stall, s.err = s.await(ctx, timing.Window{Complete: timing.NextStep, Missing: timing.NextStep, Hasty: true}, s.trials...); ended {
			s.ends++
		}
		s.moved = s.prober.state().Moved
	}
	timing.Until(ctx, s.clock, timing.Answer(s.profile), func() bool { return !s.skipper.calling() })
	passed := s.horizon().Reached
	left := s.length - passed
	if !s.skipper.skips() {
		left = timing.RealHorizon(s.profile, cmp.Or(s.skipper.wait, s.patience)) - s.since(s.began)
	}
	if left <= 0 || s.err != nil || s.stall != nil {
		return 0
	}
	if passed >= 2*s.looked && passed <= left { // the last interval is the longest
		s.looked = max(time.Second, passed)
		s.look()
	}
	stride := s.mode.stride(s.profile, passed)
	if s.ends >= timing.CrashLoop { // the program ends when it is idle, so each small skip would cost a start
		stride = max(stride, passed)
	}
	return min(stride, left+time.Second).Truncate(time.Second)
}
