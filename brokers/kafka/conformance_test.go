package kafka_test

import (
	"encoding/binary"
	"net"
	"strconv"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/kafka"
	"github.com/mqlab/mqlab/brokers/standin"
	embedded "github.com/mqlab/mqlab/brokers/standin/kafka"
	"github.com/mqlab/mqlab/internal/short"
)

func TestMain(m *testing.M) { brokertest.Main(m, kafka.Driver{}) }

// startFake runs a simulated broker for the duration of the test.
func startFake(t *testing.T, o standin.Options) *embedded.Server {
	t.Helper()
	s, err := embedded.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() }) //nolint:errcheck // never fails
	return s
}

// TestConformance runs the suite on the simulated broker.
func TestConformance(t *testing.T) {
	short.Skip(t)
	conform(t, brokertest.Address(t, startFake(t, standin.Options{User: "mqlab", Password: "op3n/s@same"}).URL()))
}

// TestConformanceOfRealBroker runs the suite on Kafka, against the same golden file.
func TestConformanceOfRealBroker(t *testing.T) { conform(t, brokers.Address{}) }

func conform(t *testing.T, at brokers.Address) {
	same := brokers.Marks{Redelivered: brokers.Unknown, Attempt: 1} // Kafka neither flags nor counts redeliveries
	brokertest.Conform(t, brokertest.Subject{
		Driver: kafka.Driver{}, Address: at,
		Destination: brokers.Destination{Topic: "conformance"},
		Other:       brokers.Destination{Topic: "conformance", Settings: brokers.Settings{"partitions": "3"}},
		Failing:     brokers.Destination{Topic: "failing", Retry: &brokers.Place{}, DLQ: &brokers.Place{}, Settings: brokers.Settings{"max-attempts": "2"}},
		Passing:     brokers.Destination{Topic: "passing", Settings: brokers.Settings{"output": "passed"}},
		// Dynamic members let the broker detect a departure. read-committed hides aborted records.
		Consumer: brokers.ConsumerOptions{Settings: brokers.Settings{"session": "1s", "isolation": "read-committed"}},
		Marks:    brokertest.Marks{First: same, Again: same, Nacked: same},
		Habits:   brokertest.Habits{OneAtATime: true, Ahead: 1}, // a partition has a single reader, which fetches all records
		Cut: func(t *testing.T, at brokers.Address) (brokers.Address, func()) {
			return brokertest.Cut(t, at, func(broker, proxy string) [][2][]byte { return metadata(t, broker, proxy) })
		},
	}, "conformance.txt")
}

// metadata encodes a broker address as in Metadata and FindCoordinator responses: the
// host with a length prefix (1 byte holding length+1 if compact, otherwise 2 bytes), then
// a 4-byte port (https://kafka.apache.org/protocol).
func metadata(t testing.TB, broker, proxy string) (pairs [][2][]byte) {
	named := func(hostPort string, compact bool) []byte {
		host, p, err := net.SplitHostPort(hostPort)
		must(t, err)
		port, err := strconv.ParseUint(p, 10, 16)
		must(t, err)
		b := binary.BigEndian.AppendUint16(nil, uint16(len(host)))
		if compact {
			b = []byte{byte(len(host) + 1)}
		}
		return binary.BigEndian.AppendUint32(append(b, host...), uint32(port))
	}
	for _, compact := range []bool{true, false} {
		pairs = append(pairs, [2][]byte{named(broker, compact), named(proxy, compact)})
	}
	return pairs
}
