package explore

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/caller"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/internal/protect/harm"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/store/connect"
	"github.com/mqlab/mqlab/labs/probe"
	"github.com/mqlab/mqlab/labs/servers"
)

// surroundings holds the servers, the fence and the clock of a program on this machine. It is a Time.
type surroundings struct {
	servers.Group                              // has a clock only if it has servers, or for a job queue
	clock         *tracer.Clock                // of the program; nil for real time
	skewed        atomic.Pointer[tracer.Clock] // the same once it has skipped, for the callers
	began         time.Time
	check         func(context.Context) error // returns an error if a server or the sandbox has failed
	sandbox       harm.Sandbox                // nil in place
	launcher      *launch.Launcher            // nil until the engine opens the proxy
}

// surround prepares the surroundings of a scenario.
func surround(sc *labs.Scenario) *surroundings {
	s := &surroundings{Group: servers.Group{Fence: &launch.Fence{Closed: sc.Jobs()}}, began: time.Now()}
	s.check = s.Check
	if !sc.Test.RealTime {
		s.clock = new(tracer.Clock)
	}
	if s.Fence.Closed || len(sc.Test.Servers) > 0 {
		s.Clock = s.clock
	}
	if !s.Fence.Closed {
		return s
	}
	for _, address := range slices.Concat(sc.Test.Reach, probe.Servers(sc.Test)) {
		s.Fence.Allow(address)
	}
	return s
}

// start starts the servers and runs the set-up. It returns the scenario with their variables, and the context for its probes.
func (s *surroundings) start(ctx context.Context, sc labs.Scenario, p wire.Protocol, broker brokers.Origin) (context.Context, *labs.Scenario, error) {
	test := *sc.Test
	if broker.Provider == "url" { // the user has chosen this broker, so a set-up may use its management API
		p.Beside = nil
	}
	err := s.Serve(ctx, &test, run.Patience(&sc))
	if err == nil && test.Setup+sc.Seed != "" {
		err = s.SetUp(ctx, &test, run.Patience(&sc), p, broker.Address.URL())
	}
	test.Env, sc.Test = slices.Concat(test.Env, s.Env()), &test
	return probe.SeedingWith(probe.Through(ctx, s.Fence, s.Clock, s.Env()), test.Env), &sc, err
}

// serve calls f for as long as the servers run. The end of a server comes before any error of f.
func (s *surroundings) serve(ctx context.Context, f func(context.Context) error) error {
	ctx, release := connect.Keep(ctx)
	defer release()
	served, stop := s.whileServed(ctx)
	err := f(served)
	gone := stop()
	return cmp.Or(s.check(ctx), gone, err)
}

// whileServed returns a context that ends when a server has gone away. stop ends the watch, and returns
// that error even if the server has come back.
func (s *surroundings) whileServed(ctx context.Context) (_ context.Context, stop func() error) {
	ctx, cancel := context.WithCancel(ctx)
	var gone error
	var watch sync.WaitGroup
	watch.Go(func() {
		defer cancel()
		for ctx.Err() == nil {
			if gone = s.check(ctx); gone != nil {
				return
			}
			select {
			case <-ctx.Done():
			case <-time.After(timing.CheckServers):
			}
		}
	})
	return ctx, func() error {
		cancel()
		watch.Wait()
		return gone
	}
}

// enclose puts the programs of a launcher on the clock and behind the fence.
func (s *surroundings) enclose(l *launch.Launcher) {
	s.launcher, l.Clock, l.Fence = l, s.clock, s.Fence
}

// time returns nil for real time.
func (s *surroundings) time() Time {
	if s.clock == nil {
		return nil
	}
	return s
}

func (s *surroundings) Skip(d time.Duration) {
	s.skewed.Store(s.clock)
	s.clock.Advance(d, d)
}

func (s *surroundings) Nudge(d time.Duration) { s.clock.Advance(0, d) }

func (s *surroundings) Idle() bool { return s.clock.Idle() }
func (s *surroundings) Err() error { return s.clock.Err() }

func (s *surroundings) Reset() {
	s.skewed.Store(nil)
	s.clock.Close() // --send and the probes still refer to it
	s.clock = new(tracer.Clock)
	s.enclose(s.launcher)
}

// punctual is a caller.Guide whose command runs on the program's clock, so that it can sign a request with the time.
type punctual struct {
	caller.Guide
	clock *tracer.Clock
	fence *launch.Fence
}

func (p punctual) Clock() *tracer.Clock { return p.clock }
func (p punctual) Fence() *launch.Fence { return p.fence }
