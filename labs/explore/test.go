package explore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/internal/freeport"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/caller"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/reuse"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/sent"
	"github.com/mqlab/mqlab/labs/internal/store/connect"
	"github.com/mqlab/mqlab/labs/internal/topology"
	"github.com/mqlab/mqlab/labs/probe"
	"github.com/mqlab/mqlab/labs/propose"
)

// Test is the test of a real program on a broker.
type Test struct {
	Lab      *labs.Lab     // its scenario has a test
	Setup    history.Setup // without Broker, Probes and ByCommand
	Driver   brokers.Driver
	Broker   brokers.Control
	Protocol wire.Protocol
	State    string // the state folder
	// NewBroker starts another broker like Broker. Only experiments with a broker need it.
	NewBroker func(context.Context) (brokers.Control, wire.Protocol, error)
	// NewProtocol returns another value like Protocol. With it, an emptied real broker may serve several runs.
	NewProtocol func() wire.Protocol
	// Enter starts the container of a service, and returns the connection to Serve in that container.
	Enter    func(context.Context) (*Entered, error)
	Judge    Judge
	Progress func(Progress)
	Hide     func(string) string // see Engine
	Failed   []string            // as above
	// Began is the time from which the budget counts. The default is the call to Run.
	Began time.Time
	// Recording gets the runs of a test with experiments, secrets included; see JudgeAgain. It may be nil.
	Recording io.Writer

	earlier  []string // see Engine
	topology *topology.Memory
	misses   *misses
	sends    *reuse.Memory // nil unless the runs send the same numbers
}

// Run performs the test here or in a container, when no other test uses the source. The results are
// those of Engine.Run.
func (t *Test) Run(ctx context.Context) (*Result, error) {
	t.Began = cmp.Or(t.Began, time.Now())
	if err := t.Lab.Scenario.CheckQueue(); err != nil {
		return nil, err
	}
	turn, err := t.takeTurn(ctx)
	if err != nil {
		return nil, fmt.Errorf("wait for other tests of %s: %w", t.Lab.Scenario.Destination.Name(), err)
	}
	defer turn.Close() //nolint:errcheck // only the lock matters
	t.earlier = sent.Numbers(t.State)
	if t.Lab.Scenario.Test.InContainer() {
		return t.delegate(ctx)
	}
	return t.perform(ctx, t.Lab.Scenario.Test.Command, t.reserve)
}

// perform runs the test's servers and the engine on this machine. command is the program's command line.
func (t *Test) perform(ctx context.Context, command []string, reserve func(int64) (int64, error)) (result *Result, _ error) {
	test := t.Lab.Scenario.Test
	ctx = connect.WithLogin(ctx, connect.Login(t.Protocol.Login))
	t.topology, t.misses = new(topology.Memory), new(misses)
	defer func() { t.addLearned(result) }()
	freeport.ReserveMentioned(slices.Concat(command, os.Environ(), test.Env, test.Probes(), []string{test.Request})...)
	if t.Lab.Scenario.Way() == labs.InPlace {
		return t.performInPlace(ctx, command, reserve)
	}
	return t.performExperiments(ctx, reserve)
}

func (t *Test) performInPlace(ctx context.Context, command []string, reserve func(int64) (int64, error)) (*Result, error) {
	around := surround(&t.Lab.Scenario)
	around.Login = t.Protocol.Login
	defer around.Stop()
	ctx, sc, err := around.start(ctx, t.Lab.Scenario, t.Protocol, t.Broker.Origin())
	if err != nil {
		return nil, err
	}
	return t.runEngine(ctx, sc, around, command, reserve)
}

// runEngine runs the engine for as long as its servers do.
func (t *Test) runEngine(ctx context.Context, sc *labs.Scenario, around *surroundings, command []string, reserve func(int64) (int64, error)) (*Result, error) {
	var result *Result
	err := around.serve(ctx, func(ctx context.Context) (err error) {
		result, err = t.engine(sc, around, command, reserve).Run(ctx)
		if result != nil {
			result.History.State.OneWorld = true
		}
		if err == nil && t.Setup.Scout {
			result.evidence.Env, result.evidence.Scenario = slices.Concat(os.Environ(), sc.Test.Env), sc
			result.Proposals = propose.Probes(ctx, result.evidence)
		}
		return err
	})
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	return result, err
}

// addLearned adds what the test has learned about the broker and the mocks to a result, which may be nil.
func (t *Test) addLearned(r *Result) {
	if r == nil {
		return
	}
	name := t.Lab.Scenario.Destination.Name()
	routes, _ := t.topology.Routes(name)
	r.Clues.Routes, r.History.Course.Supplied = topology.Choices(name, routes), t.topology.Supplied()
	r.Clues.Bypassed = t.topology.WasBypassed(name)
	t.misses.addTo(r, t.Lab.Scenario.Test)
}

// takeTurn waits until no other test with this state folder uses the queue or topic of a shared
// broker. Two programs would take each other's messages.
func (t *Test) takeTurn(ctx context.Context) (*process.Lock, error) {
	if !t.Broker.Origin().Adopted || t.Lab.Scenario.OnlyRequests() {
		return nil, nil
	}
	name := t.Lab.Scenario.Destination.Name()
	path := filepath.Join(t.State, "turns", t.Lab.Product, labs.Kebab(name))
	return process.AwaitLock(ctx, path, func() { t.Progress(Progress{Phase: AwaitingTurn, Name: name}) })
}

func (t *Test) reserve(count int64) (int64, error) {
	first, err := labs.Reserve(t.State, labs.FreshNumber(), count)
	for n := first; n < first+count && err == nil; n++ {
		err = sent.Note(t.State, n)
	}
	return first, err
}

func (t *Test) guessed(port uint16) {
	t.Progress(Progress{Phase: Warning, Name: fmt.Sprintf("no server answers on port %d, so mqlab tries the broker there", port)})
}

// engine connects the engine to this machine.
func (t *Test) engine(sc *labs.Scenario, around *surroundings, command []string, reserve func(int64) (int64, error)) *Engine {
	setup, clock := t.Setup, timing.System{}
	setup.Broker = t.Broker.Origin()
	var launcher *launch.Launcher
	supplier := t.topology.Supplier(sc, t.Driver, func() brokers.Address { return t.Broker.Origin().Address })
	return &Engine{
		Scenario: sc,
		Setup:    setup,
		Source: sources.OnBroker(sources.Config{
			Scenario: sc,
			Driver:   t.Driver,
			Broker:   t.Broker,
			Protocol: t.Protocol,
			Clock:    clock,
			Time:     around.Clock,
			Fence:    around.Fence,
			Patience: run.Patience(sc),
			OwnsPort: func() bool { return launcher.Port() == t.Protocol.Port },
			Waiting:  func() { t.Progress(Progress{Phase: AwaitingGroup}) },
			Guessed:  t.guessed,
			Supplier: supplier,
			Sends:    t.sends,
		}),
		SentWord: history.Word(t.Driver.SentWord()),
		Open: func(ctx context.Context, w wire.Watcher) (_ Launcher, err error) {
			launcher, err = launch.OpenFor(ctx, command, supplier.Attach(t.Protocol), t.Broker.Origin().Address.URL(), w, sc.Test.Env)
			if err != nil {
				return nil, err
			}
			around.enclose(launcher)
			launcher.Spare(probe.Servers(sc.Test)...)
			launcher.Guessed, launcher.Missed = t.guessed, t.misses.note
			launcher.Keys = moment.KeysNamed(sc.Test.KeyNames)
			if err := launcher.Mock(sc.Test.Mocks); err != nil {
				launcher.Close()
				return nil, err
			}
			return launcher, nil
		},
		Command:   command,
		Clock:     clock,
		Time:      around.time(),
		Fence:     around.Fence,
		state:     t.State,
		began:     around.began,
		sandbox:   around.sandbox,
		hasStores: sc.Way() == labs.InExperiments,
		Read: func(ctx context.Context, p labs.Probe) ([]string, error) {
			if p.Kind == labs.ProbeMock {
				return launcher.Mocked(p.Target), nil
			}
			return probe.Read(ctx, p)
		},
		Call: func(ctx context.Context, f labs.Fixture, g caller.Guide) error {
			return caller.Call(ctx, f, sc.Test.Env, punctual{g, around.skewed.Load(), around.Fence})
		},
		Check:    probe.Check,
		Reserve:  reserve,
		Earlier:  t.earlier,
		Failed:   t.Failed,
		Elapsed:  time.Since(t.Began),
		Judge:    t.Judge,
		Progress: t.Progress,
		Hide:     t.Hide,
	}
}
