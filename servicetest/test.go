package servicetest

import (
	"cmp"
	"context"
	"io"
	"os"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/freeport"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/discover"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/protect/harm"
	"github.com/mqlab/mqlab/servicetest/sender"
	"github.com/mqlab/mqlab/servicetest/sources"
)

// Test is the test of a real program on a broker.
type Test struct {
	Lab      *scenario.Lab // its scenario has a test
	Setup    history.Setup // without Broker, Probes and ByCommand
	Driver   brokers.Driver
	Broker   brokers.Control
	Protocol wire.Protocol
	State    string // the state folder
	// NewBroker starts another broker like Broker. A test without a broker needs none.
	NewBroker func(context.Context) (brokers.Control, wire.Protocol, error)
	// NewProtocol returns another value like Protocol. With it, an emptied real broker may serve several runs.
	NewProtocol func() wire.Protocol
	// Enter starts the container of a service, and returns the connection to Serve in that container.
	Enter func(context.Context) (*Entered, error)
	// Searched holds the sandbox in which the queue was found, which then serves the test too. It may be nil.
	Searched *discover.World
	Progress func(progress.Progress)
	Hide     func(string) string // replaces the secrets in a text; may be nil
	Failed   []string            // the faults that have failed in the last test, which run first
	// Began is the time from which the budget counts. The default is the call to Run.
	Began time.Time
	// Recording gets the runs of the test, secrets included; see JudgeAgain. It may be nil.
	Recording io.Writer

	earlier  []string // the numbers that earlier tests have sent
	topology *sources.Topology
	misses   *misses
	sends    *sender.Replays // nil unless the runs send the same numbers
}

// Run performs the test here or in a container. It does the baseline run, and then injects the faults that suit the
// program, or with Setup.Replay the faults of the scenario. If ctx ends, Run returns both an error and the result so far.
func (t *Test) Run(ctx context.Context) (*Result, error) {
	t.Began = cmp.Or(t.Began, time.Now())
	if err := t.Lab.Scenario.CheckQueue(); err != nil {
		return nil, err
	}
	t.earlier = harm.SentNumbers(t.State)
	if t.Lab.Scenario.Test.InContainer() {
		return t.delegate(ctx)
	}
	return t.perform(ctx, t.reserve)
}

// perform runs the test on this machine.
func (t *Test) perform(ctx context.Context, reserve func(int64) (int64, error)) (result *Result, _ error) {
	test := t.Lab.Scenario.Test
	ctx = connect.WithLogin(ctx, connect.Login(t.Protocol.Login))
	t.topology, t.misses = new(sources.Topology), new(misses)
	defer func() { t.addLearned(result) }()
	freeport.ReserveMentioned(slices.Concat(test.Command, os.Environ(), test.Env, test.Probes(), []string{test.Request})...)
	return t.performExperiments(ctx, reserve)
}

// addLearned adds what the test has learned about the broker and the mocks to a result, which may be nil.
func (t *Test) addLearned(r *Result) {
	if r == nil {
		return
	}
	name := t.Lab.Scenario.Destination.Name()
	routes, _ := t.topology.Routes(name)
	r.Clues.Routes, r.History.Course.Supplied = sources.Choices(name, routes), t.topology.Supplied()
	r.Clues.Bypassed = t.topology.WasBypassed(name)
	t.misses.addTo(r, t.Lab.Scenario.Test)
}

func (t *Test) reserve(count int64) (int64, error) {
	first, err := scenario.Reserve(t.State, scenario.FreshNumber(), count)
	for n := first; n < first+count && err == nil; n++ {
		err = harm.NoteSent(t.State, n)
	}
	return first, err
}
