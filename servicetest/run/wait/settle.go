package wait

import (
	"cmp"
	"context"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Settling describes a time in which a resting program runs on, so that all its timers get their turn.
type Settling struct {
	Trials []*ledger.Trial
	// Length replaces the horizon. Without it, a message in a delay queue is followed even beyond the horizon.
	Length time.Duration
	// Skipped is the part of the time that has skipped already.
	Skipped time.Duration
	// Look is called whenever the time has doubled, and at the end. It may be nil.
	Look func(context.Context)
	// Until ends the time early. It may be nil.
	Until func() bool
}

// settle is one call to Settle.
type settle struct {
	*Waiter
	Settling
	pacer    pacer
	length   time.Duration
	stride   time.Duration // the next skip
	worked   time.Duration // the time that had passed at the latest work
	paused   time.Duration // the time that had passed at the latest pause for a round trip
	moved    time.Time
	looked   time.Duration
	ends     int
	stalled  bool
	early    bool      // see Settling.Until
	follows  int       // how often the horizon has grown
	followed time.Time // when it last did
}

// Settle lets the program settle. Time skips if it can.
func (w *Waiter) Settle(ctx context.Context, settling Settling) (history.Horizon, error) {
	if settling.Look == nil {
		settling.Look = func(context.Context) {}
	}
	s := &settle{Waiter: w, Settling: settling, pacer: pacer{waiter: w}, length: cmp.Or(settling.Length, w.Clock.Horizon())}
	s.moved = w.Prober.State().Moved
	began, ahead := w.Clock.Now(), w.Course.Ahead
	patience := func(loop.State) time.Duration { return timing.BusyHold + timing.Answer(w.Profile) }
	_, err := w.Loop.Run(ctx, loop.Goal{Why: forHorizon, Update: s.update, Next: s.next, Patience: patience})
	if ran := s.looked > 0 && !s.stalled; ran && err == nil {
		_, err = w.Await(ctx, timing.Window{Hasty: true}, s.Trials...)
		err = cmp.Or(err, s.pacer.check(s.moved)) // a client may notice only now that its session is over
	}
	s.Look(ctx)
	skipped := s.Skipped + w.Course.Ahead - ahead
	return history.Horizon{Reached: w.Clock.Since(began) + skipped, Skipped: skipped}, err
}

func (s *settle) left(now loop.State) time.Duration {
	if !now.Clock.Skips(clock.Horizon) {
		return s.Clock.RealHorizon(s.Patience) - now.Elapsed
	}
	return s.length - s.Skipped - now.Passed
}

// update waits for the work that the latest skip has set off.
func (s *settle) update(ctx context.Context, now loop.State) error {
	s.early = s.Until != nil && s.Until()
	if s.early {
		return nil
	}
	if err := s.pacer.check(now.Silence.Began); err != nil {
		return err
	}
	if now.Ended {
		s.ends++
	}
	if now.Ended || now.Silence.Began.After(s.moved) {
		stall, err := s.Await(ctx, timing.Window{Complete: timing.NextStep, Missing: timing.NextStep, Hasty: true}, s.Trials...)
		if err != nil {
			return err
		}
		s.stalled, s.moved, s.worked = stall != nil, s.Prober.State().Moved, s.Skipped+now.Passed
	}
	passed, left := s.Skipped+now.Passed, s.left(now)
	s.plan(now, passed)
	if left <= 0 {
		return s.followDelays(ctx, passed)
	}
	if passed >= 2*s.looked && passed <= left { // the last interval is the longest
		s.looked = max(time.Second, passed)
		s.Look(ctx)
	}
	return nil
}

// plan chooses the next skip.
func (s *settle) plan(now loop.State, passed time.Duration) {
	s.stride = s.pacer.skip(s.Stride(passed), passed, passed-s.worked)
	if s.ends >= timing.CrashLoop { // the program ends when it is idle, so each small skip would cost a start
		s.stride = max(s.Stride(passed), passed)
	}
	if now.Now.Sub(now.LastSkip) >= s.gap(now) {
		s.paused = passed
	}
}

// followDelays moves the horizon past the next delayed message, as long as such messages concern those of the test.
func (s *settle) followDelays(ctx context.Context, passed time.Duration) error {
	switch {
	case s.Length > 0, s.follows >= history.ManyAttempts, s.moved.Before(s.followed):
		return nil
	}
	due, err := s.Clock.NextDue(ctx, clock.Horizon)
	if due > 0 {
		s.length = passed + due + time.Minute
		s.follows, s.followed = s.follows+1, s.Clock.Now()
	}
	return err
}

func (s *settle) next(now loop.State) loop.Action {
	passed, left := s.Skipped+now.Passed, s.left(now)
	if cutShort := s.stalled || s.early; cutShort || left <= 0 {
		return loop.Stop()
	}
	skip := loop.Skip(clock.Horizon, min(s.stride, left+time.Second).Truncate(time.Second))
	isSmall := s.pace == Small || s.pace == Fine
	// Small skips share a round trip as long as they add up to no more than a usual one.
	if sinceTrip := (passed - s.paused).Truncate(time.Second); isSmall && sinceTrip+s.stride <= s.Stride(passed) {
		return skip
	}
	return skip.After(s.gap(now))
}

// gap returns the rest of a round trip. A poll runs on while the program reacts to a skip, so that time counts. A
// heartbeat may be the last part of the reaction, and always gets a tick.
func (s *settle) gap(now loop.State) time.Duration {
	trip := s.roundTrip()
	return max(min(trip, timing.Tick), trip-now.Reaction)
}
