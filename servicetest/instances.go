package servicetest

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/run/request"
)

// instances holds the clock and the launcher of the tested program in a single run. It is a clock.Time.
type instances struct {
	clock    *tracer.Clock                // nil for real time
	skewed   atomic.Pointer[tracer.Clock] // the same for the callers; nil between a reset and the next skip
	launcher *launch.Launcher             // nil until the run opens the proxy
}

func (p *instances) Skip(d time.Duration) {
	p.skewed.Store(p.clock)
	p.clock.Advance(d, d)
}

func (p *instances) Nudge(d time.Duration) { p.clock.Advance(0, d) }
func (p *instances) Idle() bool            { return p.clock.Idle() }
func (p *instances) Err() error            { return p.clock.Err() }

func (p *instances) Reset() {
	p.skewed.Store(nil)
	p.clock.Close() // --send and the probes still refer to it
	p.clock = new(tracer.Clock)
	p.launcher.Clock = p.clock
}

// read returns the rows of a probe. The launcher has those of a mock.
func (p *instances) read(ctx context.Context, query scenario.Probe) ([]string, error) {
	if query.Kind == scenario.ProbeMock {
		return p.launcher.Mocked(query.Target), nil
	}
	return probe.Read(ctx, query)
}

// punctual is a request.Guide whose command runs on the program's clock, so that it can sign a request with the time.
type punctual struct {
	request.Guide
	clock *tracer.Clock
	fence *launch.Fence
}

func (p punctual) Clock() *tracer.Clock { return p.clock }
func (p punctual) Fence() *launch.Fence { return p.fence }
