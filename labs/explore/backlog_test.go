//go:build linux && (amd64 || arm64)

package explore

import (
	"fmt"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/source"
)

// sharedTest is a test on a broker that other producers use too.
type sharedTest struct {
	*Test
	t *testing.T
}

func newSharedTest(t *testing.T, program string) sharedTest {
	t.Helper()
	open := newTopicTest
	if path.Dir(program) == "." {
		open = newTest
	}
	s := sharedTest{open(t, program), t}
	s.Broker = fakeBroker{address: s.Broker.Origin().Address, adopted: true}
	succeed(t, s.Driver.Prepare(t.Context(), s.Broker.Origin().Address, s.Lab.Scenario.DestinationOf("")))
	return s
}

func onEveryBroker(t *testing.T, test func(*testing.T, sharedTest)) {
	t.Helper()
	t.Parallel()
	for _, program := range []string{"idempotent", "kafka/idempotent", "pulsar/idempotent", "rocketmq/idempotent"} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			test(t, newSharedTest(t, program))
		})
	}
}

func foreignMessage(name string) brokers.Message {
	return brokers.Message{ID: name, Key: name, Body: []byte(name)}
}

func (s sharedTest) send(messages ...brokers.Message) {
	ctx := s.t.Context()
	p := need(s.Driver.OpenProducer(ctx, s.Broker.Origin().Address, s.Lab.Scenario.DestinationOf(""), brokers.ProducerOptions{}))(s.t)
	for _, m := range messages {
		need(p.Send(ctx, m))(s.t)
	}
	succeed(s.t, p.Close(ctx))
}

func (s sharedTest) sift(choose func(brokers.Message) brokers.Choice) brokers.Sifted {
	return need(s.Driver.(brokers.Sifter).Sift(s.t.Context(), s.Broker.Origin().Address, s.Lab.Scenario.DestinationOf(""), choose))(s.t)
}

func (s sharedTest) expectWaiting(want ...string) {
	s.t.Helper()
	var got []string
	s.sift(func(m brokers.Message) brokers.Choice { got = append(got, m.ID); return brokers.Keep })
	if !slices.Equal(got, want) {
		s.t.Errorf("the broker holds %q, want %q", got, want)
	}
}

func TestBacklogIsRefusedIfItsWorkWouldVanish(t *testing.T) {
	onEveryBroker(t, func(t *testing.T, s sharedTest) {
		s.Lab.Scenario.Test.Mocks, s.Setup.Choice.Dry = []string{"payments.invalid"}, true
		s.send(foreignMessage("real-a"), foreignMessage("real-b"))
		c := expect(t, s.Test, assert.Inconclusive).History.Course
		if c.Starts != 0 || !strings.Contains(c.Obstacle, "(2 waiting); with --mock") {
			t.Errorf("%d starts, and the obstacle %q", c.Starts, c.Obstacle)
		}
		s.expectWaiting("real-a", "real-b")
	})
}

func TestLeftoversAreNoBacklog(t *testing.T) {
	onEveryBroker(t, func(t *testing.T, s sharedTest) {
		s.Lab.Scenario.Test.Mocks, s.Setup.Choice.Dry = []string{"payments.invalid"}, true
		byCommand := foreignMessage(fmt.Sprint("task-", need(s.reserve(1))(t)))
		fromAnotherMachine := s.Lab.Scenario.Generate("", labs.FreshNumber()-1_000_000).Message()
		s.send(byCommand, fromAnotherMachine)
		expect(t, s.Test, safe)
	})
}

func TestWarningComesBeforeTheStart(t *testing.T) {
	t.Parallel()
	s := newSharedTest(t, "idempotent")
	s.send(foreignMessage("real"))
	var phases []Phase
	s.Setup.Choice.Dry, s.Progress = true, func(p Progress) { phases = append(phases, p.Phase) }
	if expect(t, s.Test, safe); !slices.Equal(phases, []Phase{Warning, Baseline}) {
		t.Errorf("the phases are %v", phases)
	}
}

func TestLateForeignMessageIsKeptFromATemporaryStore(t *testing.T) {
	t.Parallel()
	s := newSharedTest(t, "idempotent")
	s.Lab.Scenario.Test.Mocks, s.Setup.Choice.Only = []string{"payments.invalid"}, []string{"on delivery"}
	s.Progress = func(p Progress) {
		if p.Phase == LastLook {
			s.send(foreignMessage("real"))
		}
	}
	expect(t, s.Test, assert.Inconclusive)
	s.expectWaiting("real")
}

func TestSecondQueueWithAutoAckKeepsItsBacklog(t *testing.T) {
	t.Parallel()
	s := newSharedTest(t, "idempotent")
	sc := &s.Lab.Scenario
	sc.Test.Mocks, sc.Test.Env, s.Setup.Choice.Dry = []string{"payments.invalid"}, append(sc.Test.Env, "AUTO_ACKED=refunds"), true
	sc.Destination.Queue = "refunds"
	succeed(t, s.Driver.Prepare(t.Context(), s.Broker.Origin().Address, sc.DestinationOf("")))
	s.send(foreignMessage("real-a"), foreignMessage("real-b"))

	sc.Destination.Queue = queue
	expect(t, s.Test, assert.Inconclusive).expectReason(t, "refunds holds messages that no test has sent")
	sc.Destination.Queue = "refunds"
	s.expectWaiting("real-a", "real-b")
}

// The program ends at every start once the malformed message is due, so all messages of that fault stay.
func TestCleanUpKeepsForeignMessages(t *testing.T) {
	onEveryBroker(t, func(t *testing.T, s sharedTest) {
		test := s.Lab.Scenario.Test
		test.Command = []string{"sh", "-c", `[ ! -e "$DIR/poisoned" ] && echo $$ >"$DIR/pid" && exec "$0"`, test.Command[0]}
		s.Setup.Choice = history.Choice{Only: []string{"truncated"}}
		s.Lab.Scenario.Timeout = source.Duration(15 * time.Second) // the program never starts again
		s.Progress = func(p Progress) {
			switch p.Phase {
			case Injecting:
				runShell(t, s.State, `touch poisoned; kill -KILL $(cat pid) || :`) // mqlab may just have stopped it
			case Injected:
				s.send(foreignMessage("real"))
			}
		}
		need(s.Run(t.Context()))(t)
		s.expectWaiting("real")
	})
}

func TestOffsetStopsAtAForeignMessage(t *testing.T) {
	onEveryBroker(t, func(t *testing.T, s sharedTest) {
		s.send(foreignMessage("ours"), foreignMessage("real"), foreignMessage("ours"))
		result := s.sift(func(m brokers.Message) brokers.Choice {
			return map[string]brokers.Choice{"ours": brokers.Remove, "real": brokers.Keep}[m.ID]
		})
		want := []string{"real"}
		if s.Protocol.Offsets != nil {
			want = append(want, "ours")
		}
		if s.expectWaiting(want...); result != (brokers.Sifted{Waiting: 3, Blocked: len(want) - 1}) {
			t.Errorf("the result is %+v", result)
		}
	})
}

func TestLookingDoesNotUseUpADeliveryLimit(t *testing.T) {
	t.Parallel()
	s := newSharedTest(t, "idempotent")
	ch := dial(s.Broker.Origin().Address.URL().Host)
	need(ch.QueueDelete(queue, false, false, false))(t)
	consumer{ch}.declare(queue, map[string]any{"x-queue-type": "quorum", "x-delivery-limit": 1})
	s.send(foreignMessage("real"))
	for range 5 {
		s.expectWaiting("real")
	}
}

func TestBusyTopicGetsNoNewGroup(t *testing.T) {
	t.Parallel()
	s := newSharedTest(t, "kafka/latest")
	s.Setup.Choice.Only = []string{"on delivery", "a new group"}
	s.Progress = func(p Progress) {
		if p.Phase == Injected {
			s.send(foreignMessage("real"))
		}
	}
	trials := expect(t, s.Test, assert.Inconclusive).History.Trials
	spared := slices.ContainsFunc(trials, func(t history.Trial) bool { return t.NotTried == history.SharedTopic })
	if handled := exists(s.State + "/done/real"); !spared || !handled {
		t.Errorf("the fault was left out: %t; the foreign message was handled: %t", spared, handled)
	}
}

func runShell(t *testing.T, dir, script string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
	cmd.Dir = dir
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", script, err, output)
	}
}
