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
)

func TestMain(m *testing.M) { brokertest.Main(m, kafka.Driver{}) }

// standIn starts one that ends with the test.
func standIn(t *testing.T, o standin.Options) *embedded.Server {
	t.Helper()
	s, err := embedded.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() }) //nolint:errcheck // it never fails
	return s
}

// TestConformance runs the suite on the stand-in.
func TestConformance(t *testing.T) {
	conform(t, brokertest.Address(t, standIn(t, standin.Options{User: "mqlab", Password: "op3n/s@same"}).URL()))
}

// TestConformanceOfRealBroker runs it on Kafka, against the same golden file.
func TestConformanceOfRealBroker(t *testing.T) { conform(t, brokers.Address{}) }

func conform(t *testing.T, at brokers.Address) {
	same := brokers.Marks{Redelivered: brokers.Unknown, Attempt: 1} // Kafka marks nothing and counts nothing
	brokertest.Conform(t, brokertest.Subject{
		Driver: kafka.Driver{}, Address: at,
		Destination: brokers.Destination{Topic: "conformance"},
		Other:       brokers.Destination{Topic: "conformance", Settings: brokers.Settings{"partitions": "3"}},
		Failing:     brokers.Destination{Topic: "failing", Retry: &brokers.Place{}, DLQ: &brokers.Place{}, Settings: brokers.Settings{"max-attempts": "2"}},
		Passing:     brokers.Destination{Topic: "passing", Settings: brokers.Settings{"output": "passed"}},
		// Dynamic members: the broker knows when they are gone. What a transaction has taken back is not theirs.
		Consumer: brokers.ConsumerOptions{Settings: brokers.Settings{"session": "1s", "isolation": "read-committed"}},
		Marks:    brokertest.Marks{First: same, Again: same, Nacked: same},
		Habits:   brokertest.Habits{OneAtATime: true, Ahead: 1}, // one partition has one reader, who fetches all there is
		Cut: func(t *testing.T, at brokers.Address) (brokers.Address, func()) {
			return brokertest.Cut(t, at, metadata)
		},
	}, "conformance.txt")
}

// metadata is how the broker's answer to Metadata and FindCoordinator names it:
// the host with its length, in 1 byte plus one (compact) or in 2, and the port
// in 4 (https://kafka.apache.org/protocol).
func metadata(broker, proxy string) (pairs [][2][]byte) {
	named := func(hostPort string, compact bool) []byte {
		host, p, err := net.SplitHostPort(hostPort)
		if err != nil {
			panic(err)
		}
		port, err := strconv.ParseUint(p, 10, 16)
		if err != nil {
			panic(err)
		}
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
