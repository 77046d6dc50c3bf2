package pulsar_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/pulsar"
	"github.com/mqlab/mqlab/brokers/standin"
	embedded "github.com/mqlab/mqlab/brokers/standin/pulsar"
	"github.com/mqlab/mqlab/internal/short"
)

func TestMain(m *testing.M) { brokertest.Main(m, pulsar.Driver{}, connectedLeak()) }

// connectedLeak ignores a library goroutine that blocks forever when signalling a
// connection to a consumer that has just closed (consumer_partition.go, grabConn).
func connectedLeak() goleak.Option {
	return goleak.IgnoreTopFunction("github.com/apache/pulsar-client-go/pulsar.(*partitionConsumer).grabConn.func1")
}

// variant is a subscription type and its expected behavior. An exclusive subscription has
// a single consumer and no counters. A shared subscription has many consumers and counts
// deliveries and nacks.
type variant struct {
	subscription string
	nacked       brokers.Marks
	habits       brokertest.Habits
}

func variants() []variant {
	return []variant{
		{"exclusive", brokers.Marks{Redelivered: brokers.Unknown, Attempt: 1},
			brokertest.Habits{SecondAckTaken: true, OneConsumer: true, Ahead: 1}},
		{"shared", brokers.Marks{Redelivered: brokers.Yes, Attempt: 2},
			brokertest.Habits{SecondAckTaken: true, Ahead: 1}},
	}
}

// TestConformance runs the suite on the simulated broker.
func TestConformance(t *testing.T) {
	short.Skip(t)
	for _, v := range variants() {
		t.Run(v.subscription, func(t *testing.T) {
			s, err := embedded.Open(t.Context(), standin.Options{Password: "op3n/s@same"})
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close() //nolint:errcheck // never fails
			conform(t, v, brokertest.Address(t, s.URL()))
		})
	}
}

// TestConformanceOfRealBroker runs the suite on Pulsar, against the same golden files.
func TestConformanceOfRealBroker(t *testing.T) {
	for _, v := range variants() {
		t.Run(v.subscription, func(t *testing.T) { conform(t, v, brokers.Address{}) })
	}
}

func conform(t *testing.T, v variant, at brokers.Address) {
	first := brokers.Marks{Redelivered: brokers.Unknown, Attempt: 1}
	failing, buried := brokers.Destination{}, brokers.Destination{}
	if v.nacked.Attempt > 1 { // otherwise attempts are not counted
		failing = brokers.Destination{Topic: "failing", DLQ: &brokers.Place{}, Settings: brokers.Settings{"max-attempts": "2"}}
		buried = brokers.Destination{Topic: "buried", DLQ: &brokers.Place{Settings: brokers.Settings{"by": "broker"}}, Settings: brokers.Settings{"max-attempts": "3"}}
	}
	brokertest.Conform(t, brokertest.Subject{
		Failing: failing, Buried: buried,
		Numbered: brokers.Destination{Topic: "numbered", Settings: brokers.Settings{"deduplication": "true"}},
		Driver:   pulsar.Driver{}, Address: at,
		Destination: brokers.Destination{Topic: "conformance"},
		Consumer:    brokers.ConsumerOptions{Settings: brokers.Settings{"subscription-type": v.subscription}},
		Marks:       brokertest.Marks{First: first, Again: first, Nacked: v.nacked}, // a redelivery after a crash is not flagged
		Habits:      v.habits,
		Leaks:       []goleak.Option{connectedLeak()},
		Cut: func(t *testing.T, at brokers.Address) (brokers.Address, func()) {
			// The answer to a lookup holds the broker's own address.
			return brokertest.Cut(t, at, func(broker, proxy string) [][2][]byte {
				address := func(field byte, hostPort string) []byte {
					url := "pulsar://" + hostPort
					return append([]byte{field<<3 | 2, byte(len(url))}, url...)
				}
				field := byte(1) // brokerServiceUrl of CommandLookupTopicResponse
				if at.URL().Query().Has("tls") {
					field = 2 // brokerServiceUrlTls
				}
				return [][2][]byte{{address(1, broker), address(field, proxy)}}
			})
		},
		Elsewhere: "/public/no-such-namespace",
	}, "conformance-"+v.subscription+".txt")
}
