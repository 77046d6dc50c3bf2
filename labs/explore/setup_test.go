//go:build linux && (amd64 || arm64)

package explore

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/rabbitmq/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	fake "github.com/mqlab/mqlab/brokers/standin/amqp"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/source"
)

var onDelivery = labs.Strike{Moment: labs.Moment{Before: "delivery"}}

// fakeBroker is a simulated broker in this process.
type fakeBroker struct {
	brokers.Control
	address  brokers.Address
	adopted  bool
	provider string // default: embedded
}

func (b fakeBroker) Origin() brokers.Origin {
	return brokers.Origin{
		Product: "rabbitmq", Provider: cmp.Or(b.provider, "embedded"), Address: b.address, Adopted: b.adopted,
		Lacks: []brokers.Capability{brokers.Durable},
	}
}

func (fakeBroker) Died() <-chan struct{} { return nil }

// full is set if every program gets the whole horizon, and every defective one the faults after its first failure.
var full = os.Getenv("MQLAB_TEST") == "full"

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
	server, dir := need(fake.Open(t.Context(), standin.Options{}))(t), t.TempDir()
	t.Cleanup(func() { succeed(t, server.Close()) })
	succeed(t, errors.Join(
		os.Mkdir(dir+"/done", 0o777), os.Mkdir(dir+"/seen", 0o777), os.WriteFile(dir+"/ledger", nil, 0o666)))
	sc := labs.Scenario{Product: "rabbitmq", Message: "order-{n}", Destination: brokers.Destination{Queue: queue}}
	sc.Test = &labs.Test{
		InPlace: true,
		Command: []string{os.Args[0]},
		Env:     append(env, envProgram+"="+name, "DIR="+dir, "GORACE=atexit_sleep_ms=0"),
		Probe:   fmt.Sprintf("exec: cd '%s' && ls done && cat ledger", dir),
	}
	if programs[name].cause.outcome == evidence.Stuck || workers[name].cause == crashLoop {
		sc.Timeout = source.Duration(15 * time.Second)
	}
	if !full && !hasSlowTimer(name) {
		sc.Test.Wait = source.Duration(45 * time.Second)
	}
	return &Test{
		Lab:      &labs.Lab{Product: "rabbitmq", Name: "test", Scenario: sc},
		Setup:    history.Setup{Choice: history.Choice{Skip: beyondCrashes()}},
		Driver:   rabbitmq.Driver{},
		Protocol: tap.Protocol(),
		Broker:   brokerAt(t, server.URL()),
		State:    dir,
		Judge:    assert.Findings,
		Progress: func(Progress) {},
	}
}

// expect runs a test and checks its verdict.
func expect(t *testing.T, test *Test, verdict assert.Outcome) *judged {
	t.Helper()
	return judgeResult(t, need(test.Run(t.Context()))(t)).expect(t, verdict)
}

// replay runs a test with the given faults.
func replay(t *testing.T, test *Test, halts ...labs.Strike) *judged {
	t.Helper()
	test.Setup = history.Setup{Replay: true}
	for _, halt := range halts {
		test.Lab.Scenario.Test.Faults = append(test.Lab.Scenario.Test.Faults, labs.Injection{Halt: halt})
	}
	r := judgeResult(t, need(test.Run(t.Context()))(t))
	if len(r.findings) != 1+len(halts) {
		t.Fatalf("the test has %d findings for %d faults", len(r.findings), len(halts))
	}
	return r
}
