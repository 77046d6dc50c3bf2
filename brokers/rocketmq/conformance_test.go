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
)

// withTLS lets this test binary play the case that needs a process of its own.
const withTLS = "MQLAB_TEST_TLS"

func TestMain(m *testing.M) { brokertest.Main(m, rocketmq.Driver{}, leaks()...) }

// TestConformance runs the suite on the stand-in.
func TestConformance(t *testing.T) {
	s, err := remoting.Open(t.Context(), standin.Options{User: "mqlab", Password: "op3n/s@same"})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // it never fails
	conform(t, brokertest.Address(t, s.URL()))
}

// TestTLS plays one case of the suite where the client has not sent before: it cannot
// speak TLS with one server and none with another.
func TestTLS(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestConformance$/^tls$", "-test.v")
	cmd.Env = append(os.Environ(), withTLS+"=1")
	out, err := cmd.CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("--- PASS: TestConformance/tls")) {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestConformanceOfRealBroker runs it on RocketMQ, against the same golden file.
func TestConformanceOfRealBroker(t *testing.T) { conform(t, brokers.Address{}) }

func conform(t *testing.T, at brokers.Address) {
	skip := map[string]string{"tls": "TestTLS plays it"}
	if os.Getenv(withTLS) != "" {
		skip = nil
	}
	// RocketMQ counts what was given back; of a crash it says nothing.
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
		// The stand-in's side of the connections that the client leaves open.
		Leaks: append(leaks(), goleak.IgnoreAnyFunction("github.com/mqlab/mqlab/brokers/standin.(*Outbox).Serve"),
			goleak.IgnoreAnyFunction("github.com/mqlab/mqlab/brokers/standin.(*Outbox).drain")),
	}, "conformance.txt")
}

// cut goes between a client and both servers: the name server's answer leads to
// a second proxy, in front of the broker.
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

// leaks are goroutines that the client (v2.1.3-0.20251226070945) leaves behind
// after Shutdown. In a role's process they end with it.
func leaks() []goleak.Option {
	const client = "github.com/apache/rocketmq-client-go/v2/"
	var options []goleak.Option
	for _, function := range []string{
		client + "internal.(*rmqClient).Start.func1.1", // sleeps 10 s before it first asks whether it is over
		client + "internal.(*rmqClient).Start.func1.2", // sleeps 10 ms likewise
		client + "internal.(*rmqClient).Start.func1.3", // sleeps 1 s likewise
		client + "internal.(*rmqClient).Start.func1.4", // sleeps 10 s likewise

		client + "internal/remote.(*remotingClient).receiveResponse", // nobody closes the connection to the name server; it idles out after 120 s

		"github.com/patrickmn/go-cache.(*janitor).Run", // started when the package is loaded
	} {
		options = append(options, goleak.IgnoreAnyFunction(function))
	}
	return options
}
