package rabbitmq_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/standin"
	embedded "github.com/mqlab/mqlab/brokers/standin/amqp"
	"github.com/mqlab/mqlab/internal/short"
)

func TestMain(m *testing.M) { brokertest.Main(m, rabbitmq.Driver{}) }

// TestConformance runs the suite on the simulated broker.
func TestConformance(t *testing.T) {
	short.Skip(t)
	s, err := embedded.Open(t.Context(), standin.Options{User: "mqlab", Password: "op3n/s@same"})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // never fails
	conform(t, brokertest.Address(t, s.URL()), "classic", 1)
}

// TestConformanceOfRealBroker runs the suite on RabbitMQ, against the same golden file.
// Quorum queues count every delivery as an attempt.
func TestConformanceOfRealBroker(t *testing.T) {
	for queueType, again := range map[string]int{"classic": 1, "quorum": 2} {
		t.Run(queueType, func(t *testing.T) { conform(t, brokers.Address{}, queueType, again) })
	}
}

func conform(t *testing.T, at brokers.Address, queueType string, attempt int) {
	again := brokers.Marks{Redelivered: brokers.Yes, Attempt: attempt}
	brokertest.Conform(t, brokertest.Subject{
		Driver: rabbitmq.Driver{}, Address: at,
		Destination: brokers.Destination{Queue: "conformance", Settings: brokers.Settings{"queue-type": queueType}},
		Other:       brokers.Destination{Queue: "conformance", Settings: brokers.Settings{"transient": "true"}},
		Failing: brokers.Destination{Queue: "failing", Retry: &brokers.Place{Settings: brokers.Settings{"delay": "500ms"}}, DLQ: &brokers.Place{},
			Settings: brokers.Settings{"queue-type": queueType, "max-attempts": "2"}},
		Buried: brokers.Destination{Queue: "buried", DLQ: &brokers.Place{Settings: brokers.Settings{"by": "broker"}},
			Settings: brokers.Settings{"queue-type": "quorum", "max-attempts": "3"}},
		Marks:     brokertest.Marks{First: brokers.Marks{Redelivered: brokers.No, Attempt: 1}, Again: again, Nacked: again},
		Elsewhere: "/no-such-vhost",
		Reword:    []string{"redelivered=true attempt=1", fmt.Sprint("redelivered=true attempt=", attempt)},
	}, "conformance.txt")
}

// Without quorum-tick, State fails rather than return metrics that may be five seconds old.
func TestQuorumNeedsTick(t *testing.T) {
	u := brokertest.RealBroker(t, rabbitmq.Driver{}).URL()
	q := u.Query()
	q.Del("quorum-tick")
	u.RawQuery = q.Encode()
	at := brokertest.Address(t, u.String())
	d := brokers.Destination{Queue: "tick", Settings: brokers.Settings{"queue-type": "quorum"}}
	if err := (rabbitmq.Driver{}).Prepare(t.Context(), at, d); err != nil {
		t.Fatal(err)
	}
	defer rabbitmq.Driver{}.Remove(t.Context(), at, d) //nolint:errcheck // the test is over
	i, err := rabbitmq.Driver{}.OpenInspector(t.Context(), at)
	if err != nil {
		t.Fatal(err)
	}
	defer i.Close() //nolint:errcheck // the test is over
	if _, err := i.State(t.Context(), d); err == nil || !strings.Contains(err.Error(), "quorum-tick") {
		t.Errorf("state: %v", err)
	}
}
