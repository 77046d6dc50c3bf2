//go:build linux && (amd64 || arm64)

package servicetest

import (
	"path"
	"slices"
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
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// newTopicTest is newTest for topicPrograms. The messages are binary, with the number only in the key.
func newTopicTest(t *testing.T, name string, env ...string) *Test {
	t.Helper()
	test := newTest(t, name, env...)
	switch path.Dir(name) {
	case "kafka":
		test.Driver = kafka.Driver{}
		simulate(t, test, fakekafka.Open, standin.Options{}, kafkatap.Protocol)
	case "pulsar":
		test.Driver = pulsar.Driver{}
		simulate(t, test, fakepulsar.Open, standin.Options{}, pulsartap.Protocol)
	default:
		test.Driver = rocketmq.Driver{}
		simulate(t, test, fakerocket.Open, standin.Options{}, rockettap.Protocol)
	}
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
			if p.cause == none {
				verdict = safe
			}
			r := expectRecorded(t, untilItFails(newTopicTest(t, name), companions(name, p.cause)), verdict)
			r.expectCauses(t, p.cause, companions(name, p.cause)...)
		})
	}
}

func TestRareFaultsOnTopics(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for _, c := range []struct {
		program, how string
		want         evidence.Outcome
	}{
		{"kafka/appends", scenario.Rewind, evidence.Duplicated},
		{"pulsar/appends", scenario.Rewind, evidence.Duplicated},
		{"kafka/idempotent", scenario.HowFreeze, evidence.Once},
		{"kafka/idempotent", scenario.HowTwin, evidence.Once},
	} {
		t.Run(c.program+"/"+c.how, func(t *testing.T) {
			halt := scenario.Strike{Moment: onDelivery.Moment, How: c.how}
			if got := replay(t, newTopicTest(t, c.program), halt).findings[1]; got.Outcome != c.want {
				t.Errorf("the finding is %+v, want %s", got, c.want)
			}
		})
	}
}

// The program is configured for a second broker on an unusual port, which lacks the messages.
func TestSecondBrokerWithTopics(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for _, name := range []string{"kafka/idempotent", "pulsar/idempotent", "rocketmq/idempotent"} {
		second := newTopicTest(t, name).Broker.Origin().Address.URL().Host
		test := newTopicTest(t, name, "ADDRESS="+second)
		test.Setup.Choice.Dry = true
		expect(t, test, safe)
	}
}

func TestUntriedOffsetFaultsDenySafe(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for program, env := range map[string]string{"kafka/timer-after-work": "TIMER=1h", "kafka/own-offsets": "LATEST=1"} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			r := expect(t, newTopicTest(t, program, env), assert.Inconclusive)
			r.expectCauses(t, none)
			if !slices.ContainsFunc(r.findings, func(f evidence.Finding) bool { return f.Required }) {
				t.Error("no group of faults is missing")
			}
		})
	}
}
