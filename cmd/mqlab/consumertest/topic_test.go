//go:build linux && amd64

package consumertest

import (
	"path"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/kafka"
	kafkatap "github.com/mqlab/mqlab/brokers/kafka/tap"
	"github.com/mqlab/mqlab/brokers/pulsar"
	pulsartap "github.com/mqlab/mqlab/brokers/pulsar/tap"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	rockettap "github.com/mqlab/mqlab/brokers/rocketmq/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	fakekafka "github.com/mqlab/mqlab/brokers/standin/kafka"
	fakepulsar "github.com/mqlab/mqlab/brokers/standin/pulsar"
	fakerocket "github.com/mqlab/mqlab/brokers/standin/remoting"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/source"
)

// newTopicTest is newTest for topicPrograms. The messages are binary, with the number only in the key.
func newTopicTest(t *testing.T, name string, env ...string) *Test {
	t.Helper()
	test := newTest(t, name, env...)
	var server interface {
		URL() string
		Close() error
	}
	switch path.Dir(name) {
	case "kafka":
		test.Driver, test.Protocol, server = kafka.Driver{}, kafkatap.Protocol(), must(fakekafka.Open(t.Context(), standin.Options{}))
	case "pulsar":
		test.Driver, test.Protocol, server = pulsar.Driver{}, pulsartap.Protocol(), must(fakepulsar.Open(t.Context(), standin.Options{}))
	default:
		test.Driver, test.Protocol, server = rocketmq.Driver{}, rockettap.Protocol(), must(fakerocket.Open(t.Context(), standin.Options{}))
	}
	t.Cleanup(func() { check(server.Close()) })
	test.Broker = fakeBroker{address: must(brokers.ParseAddress(server.URL()))}
	sc := &test.Lab.Scenario
	sc.Product, sc.Destination, sc.Key = path.Dir(name), brokers.Destination{Topic: queue}, "order-{n}"
	if test.Protocol.HideCommits != nil {
		sc.Timeout = source.Duration(30 * time.Second) // shortens the wait for a commit that never comes
	}
	sc.SetMessage("\x00\x00\x00\x00\x00\x00\x00\xff")
	return test
}

func TestTopicPrograms(t *testing.T) {
	t.Parallel()
	for name, p := range topicPrograms {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			verdict := notSafe
			if p.cause == nil {
				verdict = safe
			}
			r := expect(t, newTopicTest(t, name), verdict)
			expectCause(t, r, p.cause)
			if faults := len(r.Runs) - 1; p.cause == nil && r.Starts > faults+3 {
				t.Errorf("%d starts for %d faults", r.Starts, faults)
			}
		})
	}
}

func TestRareFaultsOnTopics(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		program, how string
		want         evidence.Outcome
	}{
		{"kafka/appends", labs.Rewind, evidence.Duplicated},
		{"pulsar/appends", labs.Rewind, evidence.Duplicated},
		{"kafka/idempotent", labs.HowFreeze, evidence.Once},
		{"kafka/idempotent", labs.HowTwin, evidence.Once},
	} {
		test := newTopicTest(t, c.program)
		test.Lab.Scenario.Test.Faults = []labs.Injection{{Halt: labs.Strike{Moment: onDelivery.Moment, How: c.how}}}
		if got := must(test.Repeat(t.Context(), nil)).Record.Finding; got.Outcome != c.want {
			t.Errorf("%s, %s: %+v, want %s", c.program, c.how, got, c.want)
		}
	}
}

// The program is configured for a second broker on an unusual port, which lacks the messages.
func TestSecondBrokerWithTopics(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"kafka/idempotent", "pulsar/idempotent", "rocketmq/idempotent"} {
		second := newTopicTest(t, name).Broker.Origin().Address.URL().Host
		test := newTopicTest(t, name, "ADDRESS="+second)
		test.Dry = true
		expect(t, test, safe)
	}
}

func TestUntriedOffsetFaultsDenySafe(t *testing.T) {
	t.Parallel()
	for program, env := range map[string]string{"kafka/timer-after-work": "TIMER=1h", "kafka/own-offsets": "LATEST=1"} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			if r := expect(t, newTopicTest(t, program, env), assert.Inconclusive); !strings.Contains(r.Summary, "were not tried") {
				t.Error(r.Summary)
			}
		})
	}
}

func TestTwoTestsTakeTurns(t *testing.T) {
	t.Parallel()
	state, broker := t.TempDir(), fakeBroker{address: newTopicTest(t, "kafka/idempotent").Broker.Origin().Address, adopted: true}
	for _, name := range []string{"a", "b"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTopicTest(t, "kafka/idempotent")
			test.State, test.Broker = state, broker
			expect(t, test, safe)
		})
	}
}
