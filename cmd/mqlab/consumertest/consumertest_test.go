//go:build linux && amd64

package consumertest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/rabbitmq/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	fake "github.com/mqlab/mqlab/brokers/standin/amqp"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/source"
)

// fakeBroker is a simulated broker in this process.
type fakeBroker struct {
	brokers.Control
	address brokers.Address
	adopted bool
}

func (b fakeBroker) Origin() brokers.Origin {
	return brokers.Origin{Product: "rabbitmq", Provider: "embedded", Address: b.address, Adopted: b.adopted, Lacks: []brokers.Capability{brokers.Durable}}
}

func (fakeBroker) Died() <-chan struct{} { return nil }

// newTest prepares the test of a program, with a broker and a folder of its own.
func newTest(t *testing.T, name string, env ...string) *Test {
	t.Helper()
	server, dir := must(fake.Open(t.Context(), standin.Options{})), t.TempDir()
	t.Cleanup(func() { check(server.Close()) })
	check(errors.Join(os.Mkdir(dir+"/done", 0o777), os.Mkdir(dir+"/seen", 0o777), os.WriteFile(dir+"/ledger", nil, 0o666)))
	sc := labs.Scenario{Product: "rabbitmq", Message: "order-{n}", Destination: brokers.Destination{Queue: queue}, Test: &labs.Test{Command: []string{os.Args[0]},
		Env: append(env, envProgram+"="+name, "DIR="+dir, "GORACE=atexit_sleep_ms=0"), Probe: fmt.Sprintf("exec: cd '%s' && ls done && cat ledger", dir)}}
	if c := programs[name].cause; c != nil && c.outcome == evidence.Stuck {
		sc.Timeout = source.Duration(15 * time.Second)
	}
	return &Test{Lab: &labs.Lab{Product: "rabbitmq", Name: "test", Scenario: sc}, Driver: rabbitmq.Driver{}, Protocol: tap.Protocol(),
		Broker: fakeBroker{address: must(brokers.ParseAddress(server.URL()))}, State: dir, Runs: dir, Say: t.Logf, Status: func(string) {}}
}

// expect runs a test and checks its verdict.
func expect(t *testing.T, test *Test, verdict assert.Outcome) *Result {
	t.Helper()
	r, err := test.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	check((&report.Document{Test: &r.Test, Runs: r.Runs}).Table(t.Output()))
	if r.Outcome != verdict {
		t.Fatalf("the test is %s, want %s", r.Outcome, verdict)
	}
	return r
}

func testProgram(t *testing.T, name string) {
	t.Helper()
	p := programs[name]
	expectCause(t, expect(t, newTest(t, name), p.verdict), p.cause)
}

// expectCause checks that a cause is among the findings. nil means that no finding has a cause.
func expectCause(t *testing.T, r *Result, want *cause) {
	t.Helper()
	var causes []string
	for _, run := range r.Runs {
		if word := run.Report.Finding.Cause; word != "" {
			causes = append(causes, word)
		}
	}
	if want == nil && causes != nil || want != nil && !slices.Contains(causes, want.word) {
		t.Errorf("the causes are %q, want %v", causes, want)
	}
}

func TestPrograms(t *testing.T) {
	t.Parallel()
	for name := range programs {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testProgram(t, name)
		})
	}
}

func TestUnderLoad(t *testing.T) {
	if os.Getenv("MQLAB_TEST_LOAD") == "" {
		t.Skip("20 busy loops would starve other tests; scripts/test.sh runs this test alone, with MQLAB_TEST_LOAD=1")
	}
	for range 20 {
		wait := must(process.Start(exec.CommandContext(t.Context(), "sh", "-c", "while :; do :; done")))
		t.Cleanup(func() { _ = wait() }) // the loop is killed
	}
	for _, name := range []string{"fifty-threads", "timer-acks", "gap-among-varying-writes"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testProgram(t, name)
		})
	}
}

func TestSeveralProcesses(t *testing.T) {
	t.Parallel()
	for name, script := range map[string]string{"prefork": `"$0" & "$0" & setsid "$0" & wait`, "supervisor": `while :; do "$0"; done`} {
		for program, verdict := range map[string]assert.Outcome{"idempotent": safe, "gap-among-varying-writes": notSafe} {
			t.Run(name+"/"+program, func(t *testing.T) {
				t.Parallel()
				test := newTest(t, program)
				test.Lab.Scenario.Test.Command = []string{"sh", "-c", script, os.Args[0]}
				expect(t, test, verdict)
			})
		}
	}
}

func TestStopGroupMakesTheWarningCount(t *testing.T) {
	t.Parallel()
	for program, fault := range map[string]string{"ignores-failed-child": "SIGTERM to all", "ignores-killed-child": "worker killed"} {
		test := newTest(t, program)
		test.StopGroup, test.Only = true, []string{fault}
		expect(t, test, notSafe)
	}
}

func TestProbeSentMakesARepeatedEventCount(t *testing.T) {
	t.Parallel()
	test := newTest(t, "outbox")
	test.Lab.Scenario.Test.Probe = probeSent
	expect(t, test, notSafe)
}

func TestHeartbeatInStepWithASlowSenderIsNoEvent(t *testing.T) {
	t.Parallel()
	test := newTest(t, "heartbeat-in-step")
	test.Lab.Scenario.Seed = fmt.Sprintf("exec: sleep 2; echo >>'%s/seeds'", test.Runs)
	s := must(test.run(t.Context(), func(*session, context.Context) error { return nil }))
	if f := s.trials[0].finding; f.Outcome != evidence.Once || len(s.habits.unmarked) > 0 {
		t.Errorf("baseline run %+v, events %v", f, s.habits.unmarked)
	}
}

func TestExpiredMessagesAreLost(t *testing.T) {
	t.Parallel()
	test := newTest(t, "idempotent")
	test.Lab.Scenario.Headers, test.Lab.Scenario.Settle = []string{"expiration=1"}, source.Duration(time.Second)
	expect(t, test, notSafe)
}

func TestProbeOnOneLineShowsDuplicates(t *testing.T) {
	t.Parallel()
	test := newTest(t, "appends")
	test.Lab.Scenario.Test.Probe += " | xargs"
	expect(t, test, notSafe)
}

func TestNumberWithinOtherDigits(t *testing.T) {
	t.Parallel()
	test := newTest(t, "idempotent")
	test.Lab.Scenario.Message = "00000000-0000-4000-8000-000{n}"
	expect(t, test, safe)
}

func TestFaultsOfALab(t *testing.T) {
	t.Parallel()
	for halt, want := range map[labs.Strike]evidence.Outcome{
		{After: "ack", Delay: source.Duration(time.Second)}:    evidence.Once,
		{Moment: labs.Moment{Before: "nonesuch"}, Acked: true}: evidence.NotReached,
	} {
		test := newTest(t, "idempotent")
		test.Lab.Scenario.Test.Faults = []labs.Injection{{Halt: halt}}
		if got := must(test.Repeat(t.Context(), nil)).Record.Finding.Outcome; got != want {
			t.Errorf("%s: %s, want %s", halt, got, want)
		}
	}
}

func TestStartUpWritesStayOutOfTheLog(t *testing.T) {
	t.Parallel()
	test := newTest(t, "idempotent")
	test.Lab.Scenario.Test.Command = []string{"sh", "-c", `echo unpacking >"$DIR/library"; exec "$0"`, os.Args[0]}
	test.Lab.Scenario.Test.Faults = []labs.Injection{{Halt: onDelivery}}
	logged := read(must(test.Repeat(t.Context(), nil)).Dir() + "/consumer-run2.out.txt")
	if strings.Contains(logged, "unpacking") || !strings.Contains(logged, "status=changed") {
		t.Error(logged)
	}
}

func TestRareFaults(t *testing.T) {
	t.Parallel()
	test := newTest(t, "appends")
	test.All = true
	got := map[string]evidence.Outcome{}
	for _, run := range expect(t, test, notSafe).Runs {
		got[run.Report.Finding.Fault] = run.Report.Finding.Outcome
	}
	for fault, want := range map[string]evidence.Outcome{"at the last of 5": evidence.Duplicated, "frozen, taken for dead": evidence.Duplicated,
		"two at once": evidence.Once, "broker restarted": evidence.NotTried} {
		if got[fault] != want {
			t.Errorf("%s: %s, want %s", fault, got[fault], want)
		}
	}
}

// A second broker never gets a byte, whether the program consumes from it or only publishes to it.
func TestSecondBroker(t *testing.T) {
	t.Parallel()
	for _, variable := range []string{"ADDRESS", "EVENTS"} {
		second := must(net.Listen("tcp", "127.0.0.1:0"))
		var received, connections int64
		var serving sync.WaitGroup
		serving.Go(func() {
			for c, err := second.Accept(); err == nil; c, err = second.Accept() {
				n, _ := io.Copy(io.Discard, c) // a reset ends the connection, too
				received, connections = received+n, connections+1
				check(c.Close())
			}
		})
		expect(t, newTest(t, "connects-again-to-publish", variable+"="+second.Addr().String()), safe)
		check(second.Close())
		serving.Wait()
		if received != 0 || connections == 0 {
			t.Errorf("%s: the second broker got %d bytes on %d connections", variable, received, connections)
		}
	}
}

func TestEveryAddressLeadsToTheProxy(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"192.0.2.1", "rabbitmq.invalid", "rabbitmq.invalid:5999"} {
		test := newTest(t, "idempotent", "ADDRESS="+address)
		test.Dry = true
		expect(t, test, safe)
	}
}

// The command only passes the proxy's port to a consumer that it has not started.
func TestClientOfADaemon(t *testing.T) {
	t.Parallel()
	test := newTest(t, "idempotent")
	check(test.Driver.Prepare(t.Context(), test.Broker.Origin().Address, brokers.Destination{Queue: queue}))
	check(syscall.Mkfifo(test.Runs+"/port", 0o600))
	daemon := exec.CommandContext(t.Context(), "sh", "-c", `read port <"$DIR/port"; ADDRESS=127.0.0.1:$port exec "$0"`, os.Args[0])
	daemon.Env = test.Lab.Scenario.Test.Env
	check(daemon.Start())
	t.Cleanup(func() { _ = daemon.Wait() }) // the daemon is killed
	test.Lab.Scenario.Test.Command = []string{"sh", "-c", `echo ${broker.port} >"$DIR/port"; exec sleep 600`}
	if r := expect(t, test, assert.Inconclusive); !strings.Contains(r.Summary, "the service's own command") {
		t.Error(r.Summary)
	}
}

// Ctrl-C cancels the context. The test is interrupted at each of its stages in turn.
func TestInterruptionLeavesNoProcess(t *testing.T) {
	t.Parallel()
	for stage := range 8 {
		test := newTest(t, "fifty-threads")
		ctx, cancel := context.WithCancel(t.Context())
		left := stage
		test.Status = func(string) {
			if left--; left == -1 {
				time.AfterFunc(time.Duration(stage)*7*time.Millisecond, cancel) // the moment within the stage
			}
		}
		_, err := test.Run(ctx)
		cancel()
		if pids := process.Marked("DIR=" + test.Runs); err == nil || pids != nil {
			t.Errorf("stage %d: error %v, processes %v", stage, err, pids)
		}
	}
}
