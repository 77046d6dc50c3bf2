//go:build linux && (amd64 || arm64)

package servicetest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/rabbitmq/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	fake "github.com/mqlab/mqlab/brokers/standin/amqp"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/progress"
)

var onDelivery = scenario.Strike{Moment: scenario.Moment{Before: "delivery"}}

// fakeBroker is a simulated broker in this process.
type fakeBroker struct {
	brokers.Control
	address brokers.Address
	close   func() error // may be nil
}

func (b fakeBroker) Origin() brokers.Origin {
	return brokers.Origin{
		Product: "rabbitmq", Provider: "embedded", Address: b.address,
		Lacks: []brokers.Capability{brokers.Durable},
	}
}

func (fakeBroker) Died() <-chan struct{} { return nil }

func (b fakeBroker) Release() error {
	if b.close == nil {
		return nil
	}
	return b.close()
}

// simulate gives each run of a test a new simulated broker.
func simulate[S standin.Server](t *testing.T, test *Test, open func(context.Context, standin.Options) (S, error), o standin.Options, protocol func() wire.Protocol) {
	t.Helper()
	useBrokers(t, test, protocol, func(ctx context.Context) (fakeBroker, error) {
		server, err := open(ctx, o)
		if err != nil {
			return fakeBroker{}, err
		}
		address, err := brokers.ParseAddress(server.URL())
		return fakeBroker{address: address, close: sync.OnceValue(server.Close)}, err
	})
}

// useBrokers gives each run of a test a new broker.
func useBrokers(t *testing.T, test *Test, protocol func() wire.Protocol, start func(context.Context) (fakeBroker, error)) {
	t.Helper()
	test.NewBroker = func(ctx context.Context) (brokers.Control, wire.Protocol, error) {
		b, err := start(ctx)
		return b, protocol(), err
	}
	first := need(start(t.Context()))(t)
	t.Cleanup(func() { succeed(t, first.Release()) })
	test.Broker, test.Protocol = first, protocol()
}

// reach lets a test use a server outside the sandbox.
func reach(test *Test, addresses ...string) {
	for _, address := range addresses {
		host, _, _ := strings.Cut(strings.TrimPrefix(address, "http://"), "/")
		test.Lab.Scenario.Test.Reach = append(test.Lab.Scenario.Test.Reach, host)
	}
}

// folders numbers the folders of the tests. They lie in the working folder, which is all that some sandboxes can copy.
var folders atomic.Int32

// full is set if every program gets the whole horizon, and every defective one the faults after its first failure.
var full = short.IsFull()

// probeLedger makes a probe list the work of the usual programs.
func probeLedger(test *Test) {
	test.Lab.Scenario.Test.Probe = fmt.Sprintf("exec: cd '%s' && ls done && cat ledger", test.State)
}

// hasSlowTimer reports whether a program needs more than a short horizon.
func hasSlowTimer(name string) bool {
	return strings.HasPrefix(name, "worker") || sleepers[name] != nil || bookkeepers[name].sweep != ""
}

// untilItFails ends a test at its first failure, if that can have only one cause.
func untilItFails(test *Test, companions []cause) *Test {
	test.Setup.Choice.FailFast = !full && companions == nil
	return test
}

// newTest prepares the test of a real program, with a broker and a folder of its own. The test
// skips the hazards for which most programs have no known behaviour.
func newTest(t *testing.T, name string, env ...string) *Test {
	t.Helper()
	short.Skip(t)
	dir := fmt.Sprint("case-", folders.Add(1))
	succeed(t, errors.Join(
		os.Mkdir(dir, 0o777), os.Mkdir(dir+"/done", 0o777), os.Mkdir(dir+"/seen", 0o777), os.WriteFile(dir+"/ledger", nil, 0o666)))
	sc := scenario.Scenario{Product: "rabbitmq", Message: "order-{n}", Destination: brokers.Destination{Queue: queue}}
	sc.Test = &scenario.Test{
		Command: []string{os.Args[0]},
		Env:     append(env, envProgram+"="+name, "DIR="+dir, "GORACE=atexit_sleep_ms=0"),
		Probe:   string(scenario.ProbeState),
	}
	if programs[name].cause.outcome == evidence.Stuck || workers[name].cause == crashLoop {
		sc.Timeout = source.Duration(15 * time.Second)
	}
	if !full && !hasSlowTimer(name) {
		sc.Test.Wait = source.Duration(45 * time.Second)
	}
	test := &Test{
		Lab:      &scenario.Lab{Product: "rabbitmq", Name: "test", Scenario: sc},
		Setup:    history.Setup{Choice: history.Choice{Skip: beyondCrashes()}},
		Driver:   rabbitmq.Driver{},
		State:    dir,
		Progress: func(progress.Progress) {},
	}
	simulate(t, test, fake.Open, standin.Options{}, tap.Protocol)
	return test
}

// expect runs a test and checks its verdict. Unless the test has its own, it makes every assumption but that of a single
// instance, so that a hazard with a condition counts only if the test insists on it.
func expect(t *testing.T, test *Test, want assert.Outcome) *judged {
	t.Helper()
	if c := &test.Setup.Choice; c.Assume == nil {
		c.Assume = slices.DeleteFunc(history.Assumptions(), func(a history.Assumption) bool { return a == history.Assumption(fault.Instances) })
	}
	return judgeResult(t, need(test.Run(t.Context()))(t)).expect(t, want)
}

// replay runs a test with the given faults.
func replay(t *testing.T, test *Test, halts ...scenario.Strike) *judged {
	t.Helper()
	test.Setup = history.Setup{Replay: true}
	for _, halt := range halts {
		test.Lab.Scenario.Test.Faults = append(test.Lab.Scenario.Test.Faults, scenario.Injection{Halt: halt})
	}
	r := judgeResult(t, need(test.Run(t.Context()))(t))
	if len(r.findings) != 1+len(halts) {
		t.Fatalf("the test has %d findings for %d faults", len(r.findings), len(halts))
	}
	return r
}
