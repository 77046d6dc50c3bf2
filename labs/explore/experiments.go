package explore

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/experiment"
	"github.com/mqlab/mqlab/labs/internal/inplace/state"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/sandbox"
	"github.com/mqlab/mqlab/labs/probe"
)

// experiments reports whether each fault can get a world of its own. A container has no snapshots, and a server of
// --reach keeps what a probe would count again in the next world.
func (t *Test) experiments() bool {
	sc := &t.Lab.Scenario
	probed := sc.Test.Probe != string(labs.ProbeState) || len(sc.Test.Probes()) > 1
	switch {
	case sc.Test.InContainer(), t.Setup.Scout:
		return false
	case len(sc.Test.Reach) > 0 && (probed || sc.Jobs()) && sc.Supply() == 0:
		return false
	}
	return t.NewBroker != nil || t.Broker.Origin().Product == brokers.NoProduct
}

// brokers gives the first world the test's own broker, and each further run a new one.
func (t *Test) brokers() *sandbox.Brokers {
	if !t.experiments() || t.Broker.Origin().Product == brokers.NoProduct {
		return nil
	}
	var used atomic.Bool
	return &sandbox.Brokers{Driver: t.Driver, Start: func(ctx context.Context) (brokers.Control, wire.Protocol, error) {
		if !used.Swap(true) {
			return t.Broker, t.Protocol, nil
		}
		control, protocol, err := t.NewBroker(ctx)
		protocol.Login = t.Protocol.Login
		return control, protocol, err
	}}
}

// experiment makes each fault an experiment that begins with a snapshot of the sandbox.
func (t *Test) experiment(ctx context.Context, box *sandbox.Sandbox, began time.Time, reserve func(int64) (int64, error)) (*Result, error) {
	first, err := reserve(1)
	if err != nil {
		return nil, err
	}
	d := &driver{test: *t, began: began}
	x := experiment.Test{
		World: run.World{Box: box, Drive: d.drive}, First: first, Failed: t.Failed, Judge: t.Judge,
		Progress: t.Progress, Note: box.Say, Withhold: t.topology.Withhold,
	}
	if budget := t.Setup.Choice.Budget; budget > 0 {
		x.Deadline = t.Began.Add(budget)
	}
	result, err := x.Run(ctx)
	if result == nil {
		return nil, err
	}
	return &Result{History: result.History, Output: result.Output, Clues: result.Clues}, err
}

// driver gives each run an engine.
type driver struct {
	test   Test
	began  time.Time
	probed state.ProbedFiles // by any run
}

// drive is the function of run.World.
func (d *driver) drive(ctx context.Context, box *sandbox.Sandbox, earlier *run.Engine, use func(context.Context, *run.Engine) error) error {
	t := d.test
	if box.Brokers != nil {
		t.Broker, t.Protocol = box.Broker()
	}
	measured := earlier != nil && earlier.Ledger.HasMessages()
	t.Progress = func(p Progress) {
		if p.Phase == Warning || p.Phase == Waiting {
			d.test.Progress(p)
		}
	}
	sc, around := t.inside(box, d.began)
	compareFirst(sc.Test)
	ctx, leave := box.Context(probe.NotingReads(ctx, d.probed.Add))
	defer leave()
	return around.serve(ctx, func(ctx context.Context) error {
		e := t.engine(sc, around, sc.Test.Command, nil)
		e.probed = &d.probed
		if measured {
			e.older, e.Earlier = earlier.Hide.Older, nil
		}
		p, err := e.assemble()
		if err != nil {
			return err
		}
		return use(ctx, p.forRun(e))
	})
}

// compareFirst makes the comparison with a reference the first probe. The user's probes count on top of it.
func compareFirst(test *labs.Test) {
	const comparison = string(labs.ProbeState)
	others := slices.Concat([]string{test.Probe}, test.MoreProbes)
	test.Probe, test.MoreProbes = comparison, slices.DeleteFunc(others, func(text string) bool { return text == comparison })
}

func (p *parts) forRun(e *Engine) *run.Engine {
	x := p.scheduler
	x.World.Experiment, p.injector.FixedTraffic = true, true
	return &run.Engine{
		Scenario: e.Scenario, Setup: p.setup, Profile: p.profile, Course: p.course, Hide: p.hide, Ledger: p.ledger, Source: e.Source,
		Clock: p.clock, Loop: p.loop, Supervisor: p.supervisor, Comparer: p.comparer, Prober: p.prober, Totals: p.totals,
		Recorder: p.recorder, Waiter: p.waiter, Feeder: p.feeder, InPlace: x.World, Injector: p.injector,
		Profiler: x.Profiler, Learner: x.Learner, Scheduler: x, Lines: p.lines,
		Clues: p.clues, Close: func(ctx context.Context) { p.close(ctx) },
	}
}
