//go:build linux && (amd64 || arm64)

package servicetest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/progress"
)

func testProgram(t *testing.T, name string, expect func(*testing.T, *Test, assert.Outcome) *judged) {
	t.Helper()
	p := programs[name]
	expect(t, untilItFails(newTest(t, name), companions(name, p.cause)), p.verdict).expectCauses(t, p.cause, companions(name, p.cause)...)
}

func TestPrograms(t *testing.T) {
	t.Parallel()
	for name := range programs {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testProgram(t, name, expectRecorded)
		})
	}
}

func TestRightProgramsSurviveEveryHazard(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for _, name := range []string{"idempotent", "fifty-threads", "kafka/idempotent", "pulsar/idempotent", "rocketmq/idempotent"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTest(t, name)
			if strings.Contains(name, "/") {
				test = newTopicTest(t, name)
				test.Lab.Scenario.Test.Partitions = 3
			}
			test.Setup.Choice = history.Choice{Strict: fault.Hazards()}
			expect(t, test, safe).expectCauses(t, none)
		})
	}
}

func TestUnderLoad(t *testing.T) {
	if os.Getenv("MQLAB_TEST_LOAD") == "" {
		t.Skip("20 busy loops would starve other tests; scripts/test.sh runs this test alone, with MQLAB_TEST_LOAD=1")
	}
	for range 20 {
		wait := need(process.Start(exec.CommandContext(t.Context(), "sh", "-c", "while :; do :; done")))(t)
		t.Cleanup(func() { _ = wait() }) // the loop is killed
	}
	for _, name := range []string{"fifty-threads", "timer-acks", "gap-among-varying-writes"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testProgram(t, name, expect)
		})
	}
}

func TestSeveralProcesses(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for name, script := range map[string]string{"prefork": `"$0" & "$0" & setsid "$0" & wait`, "supervisor": `while :; do "$0"; done`} {
		for _, program := range []string{"idempotent", "gap-among-varying-writes"} {
			t.Run(name+"/"+program, func(t *testing.T) {
				t.Parallel()
				test := newTest(t, program)
				test.Lab.Scenario.Test.Command = []string{"sh", "-c", script, os.Args[0]}
				expect(t, untilItFails(test, nil), programs[program].verdict).expectCauses(t, programs[program].cause)
			})
		}
	}
}

func TestStopGroupMakesTheWarningCount(t *testing.T) {
	t.Parallel()
	for program, fault := range map[string]string{"ignores-failed-child": "SIGTERM to all", "ignores-killed-child": "worker killed"} {
		t.Run(program, func(t *testing.T) {
			test := newTest(t, program)
			test.Setup.Choice = history.Choice{StopGroup: true, Only: []string{fault}}
			expectRecorded(t, test, notSafe).expectCauses(t, programs[program].cause)
		})
	}
}

func TestProbeSentMakesARepeatedEventCount(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newTest(t, "outbox")
	test.Lab.Scenario.Test.Probe, test.Setup.Choice.FailFast = "sent", true
	expect(t, test, notSafe).expectCauses(t, eventRepeated)
}

func TestHeartbeatInStepWithASlowSenderIsNoEvent(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newTest(t, "heartbeat-in-step")
	test.Lab.Scenario.Seed = fmt.Sprintf("exec: sleep 2; echo >>'%s/seeds'", test.State)
	r := replay(t, test)
	if f, events := r.findings[0], r.History.Profile.Unmarked; f.Outcome != evidence.Once || len(events) > 0 {
		t.Errorf("baseline run %+v, events %v", f, events)
	}
}

func TestExpiredMessagesAreLost(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newTest(t, "idempotent")
	test.Lab.Scenario.Headers, test.Lab.Scenario.Settle = []string{"expiration=1"}, source.Duration(time.Second)
	expect(t, test, notSafe).expectCauses(t, expired)
}

func TestProbeOnOneLineShowsDuplicates(t *testing.T) {
	t.Parallel()
	test := newTest(t, "appends")
	probeLedger(test)
	test.Lab.Scenario.Test.Probe += " | xargs"
	test.Lab.Scenario.Test.Ignore, test.Setup.Choice.Only = []string{"*ledger"}, []string{"before the ack"}
	expect(t, test, notSafe).expectCauses(t, redone)
}

// The frozen instance wakes up with the message that the second instance has already handled.
func TestMomentsNameTheirInstance(t *testing.T) {
	t.Parallel()
	r := replay(t, newTest(t, "appends"), scenario.Strike{Moment: onDelivery.Moment, How: scenario.HowFreeze})
	var writers []int
	for _, m := range r.History.Trials[1].Timeline.Moments {
		if m.Status == "changed" && m.Message == r.findings[1].Messages[0].ID {
			writers = append(writers, m.Instance)
		}
	}
	if len(writers) != 2 || writers[0] != writers[1]+1 {
		t.Errorf("the instances %v have written, want the second and then the first", writers)
	}
}

// Both instances get messages, and the proxy must tell their connections apart.
func TestDeliveriesNameTheirInstance(t *testing.T) {
	t.Parallel()
	test := newTest(t, "appends")
	twin := scenario.Injection{Meanwhile: 12, Halt: scenario.Strike{Moment: onDelivery.Moment, How: scenario.HowTwin}}
	test.Setup, test.Lab.Scenario.Test.Faults = history.Setup{Replay: true}, []scenario.Injection{twin}
	handlers, instances := map[string]int{}, map[int]bool{}
	for _, m := range expect(t, test, safe).History.Trials[1].Timeline.Moments {
		if m.Message == "" || m.Instance == 0 {
			continue
		}
		if first, seen := handlers[m.Message]; seen && first != m.Instance {
			t.Errorf("%s: instance %d has received the message, but %d has %s it", m.Message, first, m.Instance, m.Status)
		}
		handlers[m.Message], instances[m.Instance] = m.Instance, true
	}
	if len(instances) != 2 {
		t.Errorf("the instances %v have handled messages, want two", instances)
	}
}

func TestNumberWithinOtherDigits(t *testing.T) {
	t.Parallel()
	test := newTest(t, "idempotent")
	test.Lab.Scenario.Message = "00000000-0000-4000-8000-000{n}"
	test.Setup.Choice.Only = []string{"before the ack"}
	expect(t, test, safe)
}

func TestFaultsOfALab(t *testing.T) {
	t.Parallel()
	for halt, want := range map[scenario.Strike]evidence.Outcome{
		{After: "ack", Delay: source.Duration(time.Second)}:        evidence.Once,
		{Moment: scenario.Moment{Before: "nonesuch"}, Acked: true}: evidence.NotReached,
	} {
		if got := replay(t, newTest(t, "idempotent"), halt).findings[1].Outcome; got != want {
			t.Errorf("%s: %s, want %s", halt, got, want)
		}
	}
}

func TestStartUpWritesStayOutOfTheLog(t *testing.T) {
	t.Parallel()
	test := newTest(t, "idempotent")
	test.Lab.Scenario.Test.Command = []string{"sh", "-c", `echo unpacking >"$DIR/library"; exec "$0"`, os.Args[0]}
	logged := fmt.Sprint(replay(t, test, onDelivery).History.Trials[1].Timeline.Moments)
	if strings.Contains(logged, "unpacking") || !strings.Contains(logged, "changed") {
		t.Errorf("the timeline has a start-up write, or no write at all: %s", logged)
	}
}

func TestRareFaults(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newTest(t, "appends")
	test.Setup.Choice = history.Choice{All: true}
	got := map[string]evidence.Outcome{}
	for _, f := range expect(t, test, notSafe).findings {
		got[f.Fault] = f.Outcome
	}
	for fault, want := range map[string]evidence.Outcome{"at the last of 5": evidence.Duplicated, "frozen, taken for dead": evidence.Duplicated,
		"two at once": evidence.Once, "broker restarted": evidence.NotTried} {
		if got[fault] != want {
			t.Errorf("%s: %s, want %s", fault, got[fault], want)
		}
	}
}

// A second broker gets no connection, whether the program consumes from it or only publishes to it.
func TestSecondBroker(t *testing.T) {
	t.Parallel()
	for _, variable := range []string{"ADDRESS", "EVENTS"} {
		second, connections := usersServer(t)
		test := newTest(t, "connects-again-to-publish", variable+"="+second)
		test.Setup.Choice.Dry = true
		if expect(t, test, safe); connections.Load() > 0 {
			t.Errorf("%s: the second broker got %d connections", variable, connections.Load())
		}
	}
}

func TestEveryAddressLeadsToTheProxy(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"192.0.2.1", "rabbitmq.invalid", "rabbitmq.invalid:5999"} {
		test := newTest(t, "idempotent", "ADDRESS="+address)
		test.Setup.Choice.Dry = true
		expect(t, test, safe)
	}
}

// Ctrl-C cancels the context. The test is interrupted at each of its stages in turn.
func TestInterruptionLeavesNoProcess(t *testing.T) {
	t.Parallel()
	for stage := range 8 {
		test := newTest(t, "fifty-threads")
		ctx, cancel := context.WithCancel(t.Context())
		left := stage
		test.Progress = func(progress.Progress) {
			if left--; left == -1 {
				time.AfterFunc(time.Duration(stage)*7*time.Millisecond, cancel) // the moment within the stage
			}
		}
		_, err := test.Run(ctx)
		cancel()
		if pids := process.Marked("DIR=" + test.State); err == nil || pids != nil {
			t.Errorf("stage %d: error %v, processes %v", stage, err, pids)
		}
	}
}
