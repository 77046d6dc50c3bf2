package instance

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

const forShutdown = "a shutdown"

// Stop ends the program in order. The next wait starts it again.
func (s *Supervisor) Stop(ctx context.Context) error {
	s.Terminate(ctx, s.latest)
	return s.Reap(ctx)
}

// StopWorker is Stop for the healthy worker of a job queue, whose main process winds its children down.
func (s *Supervisor) StopWorker(ctx context.Context) error {
	s.latest.Process.Signal(s.Ledger.StopSignal, false)
	s.HastenEnd(ctx, s.latest)
	s.AwaitEnd(ctx, s.latest, s.PlannedGrace())
	return s.Reap(ctx)
}

// Terminate sends the stop signal to an instance, and waits for its end.
func (s *Supervisor) Terminate(ctx context.Context, i *ledger.Instance) {
	if i.Ended() {
		return
	}
	s.Ledger.With(func(*ledger.Records) { i.Retiring = true })
	i.Process.Signal(s.Ledger.StopSignal, true)
	began := s.Clock.Now()
	switch source := s.Profile.Source; {
	case source.Jobs, s.Profile.Process.Stubborn && !source.Commits:
	case s.Loop.Until(ctx, forShutdown, timing.Promptly, i.Ended): // otherwise it has had the time to commit
	case source.Commits:
		s.HastenEnd(ctx, i)
	default: // a service may pause in its shutdown, as for a collector that is away
		s.skipUntilEnd(ctx, i, clock.NextTimer, timing.Promptly, s.Profile.Process.Grace)
	}
	s.AwaitEnd(ctx, i, s.PlannedGrace()-s.Clock.Since(began))
}

// PlannedGrace returns the grace period of a stop that is not a fault.
func (s *Supervisor) PlannedGrace() time.Duration {
	if s.Profile.Process.Stubborn {
		return timing.StubbornGrace
	}
	return s.Profile.Process.Grace
}

// HastenEnd skips the time in which a signalled instance only waits: a worker for its last poll, and the member of a
// group for the heartbeat that ends a rebalance.
func (s *Supervisor) HastenEnd(ctx context.Context, i *ledger.Instance) {
	switch source := s.Profile.Source; {
	case source.Jobs:
		s.skipUntilEnd(ctx, i, clock.Shortcut, time.Second, s.Profile.Process.Grace)
	case source.Commits:
		s.skipUntilEnd(ctx, i, clock.NextTimer, timing.Promptly, timing.HeartbeatWait)
	}
}

func (s *Supervisor) skipUntilEnd(ctx context.Context, i *ledger.Instance, purpose clock.Purpose, step, most time.Duration) {
	s.Loop.Await(ctx, forShutdown, s.PlannedGrace(), func(now loop.State) loop.Action {
		switch {
		case i.Ended(), !now.Clock.Skips(purpose), now.Passed+now.Nudged > most:
			return loop.Stop()
		case now.Elapsed < timing.LeastQuiet:
			return loop.Sleep()
		}
		return loop.Hurry(purpose, step).After(timing.LeastQuiet)
	})
}

// AwaitEnd waits for the end of an instance, and kills it after a grace period.
func (s *Supervisor) AwaitEnd(ctx context.Context, i *ledger.Instance, grace time.Duration) {
	if s.Loop.Until(ctx, forShutdown, grace, i.Ended) {
		return
	}
	if ctx.Err() == nil {
		s.Profile.Process.Stubborn = true
	}
	i.Process.Kill()
	<-i.Process.Done()
}

// Reap waits until the signalled program has ended and the broker has taken its last commands.
func (s *Supervisor) Reap(ctx context.Context) error {
	s.AwaitEnd(ctx, s.latest, s.Profile.Process.Grace)
	closing, cancel := context.WithTimeout(ctx, timing.CloseTimeout)
	defer cancel()
	if s.launcher.Closed(closing) != nil {
		return history.Obstacle{Err: launch.ErrOutsider}
	}
	s.launcher.Flush()
	s.Clock.Realign()
	s.Ledger.With(func(r *ledger.Records) { s.latest.Reaped, r.Contact.Subscribed = true, false })
	return s.Source.AfterDeath(ctx, s.launcher)
}

// ReapOther gives the messages of the earlier instance to the latest, if the earlier has ended.
func (s *Supervisor) ReapOther(ctx context.Context) error {
	if s.other == nil || !s.other.Ended() {
		return nil
	}
	s.other = nil
	s.Ledger.With(func(r *ledger.Records) { r.Contact.Subscribed = s.latest.Assigned })
	return s.Source.AfterDeath(ctx, s.launcher)
}

// StopBoth is Stop, and also ends the earlier instance.
func (s *Supervisor) StopBoth(ctx context.Context) error {
	if s.other != nil {
		s.Terminate(ctx, s.other)
	}
	s.other = nil
	return s.Stop(ctx)
}

// Close ends all instances and all connections.
func (s *Supervisor) Close(ctx context.Context) {
	defer s.Source.Close(ctx)
	instances := ledger.Read(s.Ledger, func(r *ledger.Records) []*ledger.Instance {
		r.Disarm()
		r.Release()
		return r.Instances
	})
	for _, i := range instances {
		s.Terminate(ctx, i)
	}
	if s.launcher == nil {
		return
	}
	s.launcher.Close()
	if s.Source.Err() == nil {
		s.Source.AfterDeath(context.WithoutCancel(ctx), s.launcher) //nolint:errcheck // a membership also expires
	}
}
