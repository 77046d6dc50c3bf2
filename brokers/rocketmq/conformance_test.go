package rocketmq_test

import (
	"bytes"
	"os"
	"os/exec"
	"testing"

	"go.uber.org/goleak"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/brokers/standin/remoting"
	"github.com/mqlab/mqlab/internal/short"
)

// withTLS makes the test binary run the TLS case, which needs its own process.
const withTLS = "MQLAB_TEST_TLS"

func TestMain(m *testing.M) { brokertest.Main(m, rocketmq.Driver{}, leaks()...) }

// TestConformance runs the suite on the simulated broker.
func TestConformance(t *testing.T) {
	short.Skip(t)
	s, err := remoting.Open(t.Context(), standin.Options{User: "mqlab", Password: "op3n/s@same"})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // never fails
	conform(t, brokertest.Address(t, s.URL()))
}

// TestTLS runs the suite's TLS case in a new process, because the library's TLS setting
// is process-wide.
func TestTLS(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestConformance$/^tls$", "-test.v")
	cmd.Env = append(os.Environ(), withTLS+"=1")
	out, err := cmd.CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("--- PASS: TestConformance/tls")) {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestConformanceOfRealBroker runs the suite on RocketMQ, against the same golden file.
func TestConformanceOfRealBroker(t *testing.T) { conform(t, brokers.Address{}) }

func conform(t *testing.T, at brokers.Address) {
	skip := map[string]string{"tls": "covered by TestTLS"}
	if os.Getenv(withTLS) != "" {
		skip = nil
	}
	// RocketMQ counts nacks but does not flag redeliveries after a crash.
	first := brokers.Marks{Redelivered: brokers.Unknown, Attempt: 1}
	brokertest.Conform(t, brokertest.Subject{
		Driver: rocketmq.Driver{}, Address: at,
		Destination: brokers.Destination{Topic: "conformance"},
		Failing:     brokers.Destination{Topic: "failing", DLQ: &brokers.Place{}, Settings: brokers.Settings{"max-attempts": "2"}},
		Buried:      brokers.Destination{Topic: "buried", DLQ: &brokers.Place{Settings: brokers.Settings{"by": "broker"}}, Settings: brokers.Settings{"max-attempts": "3"}},
		Marks:       brokertest.Marks{First: first, Again: first, Nacked: brokers.Marks{Redelivered: brokers.Yes, Attempt: 2}},
		Habits:      brokertest.Habits{OneAtATime: true},
		Cut:         cut,
		Skip:        skip,
		// The simulated broker's side of the connections that the client leaves open.
		Leaks: append(leaks(), goleak.IgnoreAnyFunction("github.com/mqlab/mqlab/brokers/standin.(*Outbox).Serve"),
			goleak.IgnoreAnyFunction("github.com/mqlab/mqlab/brokers/standin.(*Outbox).drain")),
	}, "conformance.txt")
}

// cut proxies both servers. The name server's responses are rewritten to point to the
// broker's proxy.
func cut(t *testing.T, at brokers.Address) (through brokers.Address, both func()) {
	t.Helper()
	addr, err := rocketmq.BrokerOf(t.Context(), at)
	if err != nil {
		t.Fatal(err)
	}
	u := at.URL()
	u.Host = addr
	proxied, cutBroker := brokertest.Cut(t, brokertest.Address(t, u.String()), nil)
	through, cutNames := brokertest.Cut(t, at, func(_, _ string) [][2][]byte {
		return [][2][]byte{{[]byte(addr), []byte(proxied.URL().Host)}}
	})
	return through, func() { cutNames(); cutBroker() }
}

// leaks lists goroutines that the client (v2.1.3-0.20251226070945) leaves behind after
// Shutdown. In a role they end with the process.
func leaks() []goleak.Option {
	const client = "github.com/apache/rocketmq-client-go/v2/"
	var options []goleak.Option
	for _, function := range []string{
		client + "internal.(*rmqClient).Start.func1.1", // sleeps 10 s before checking for shutdown
		client + "internal.(*rmqClient).Start.func1.2", // sleeps 10 ms likewise
		client + "internal.(*rmqClient).Start.func1.3", // sleeps 1 s likewise
		client + "internal.(*rmqClient).Start.func1.4", // sleeps 10 s likewise

		client + "internal/remote.(*remotingClient).receiveResponse", // the name server connection stays open until its 120 s idle timeout

		"github.com/patrickmn/go-cache.(*janitor).Run", // started when the package is loaded
	} {
		options = append(options, goleak.IgnoreAnyFunction(function))
	}
	return options
}
