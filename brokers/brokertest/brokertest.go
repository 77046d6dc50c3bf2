// Package brokertest checks a driver against the contract of package brokers.
//
// Conform runs short cases against a running broker. Each case has its own destination
// and records the broker's behavior in a transcript that is independent of time, ports
// and wire names. The simulated and the real broker must match the same golden
// transcript.
//
// A driver's tests call Conform from a test function and Main from TestMain.
package brokertest

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/mqlab/mqlab/brokers"
)

// Subject describes the driver and broker under test. Cases that need an unset field are skipped.
type Subject struct {
	Driver brokers.Driver
	// Address locates a simulated broker. If Address is zero, Conform uses RealBroker.
	Address brokers.Address
	// Destination is a plain destination that preserves message order. Each case replaces
	// Suffix for isolation.
	Destination brokers.Destination
	// Marks are the expected delivery marks.
	Marks Marks

	// Consumer configures every consumer. Each case replaces the names and the prefetch.
	Consumer brokers.ConsumerOptions
	// Habits describe product-specific behavior.
	Habits Habits
	// Other has the name of Destination but conflicting settings.
	Other brokers.Destination
	// Failing is Destination with a DLQ and, if the driver supports it, with Retry.
	Failing brokers.Destination
	// Buried is a destination with built-in dead-lettering.
	Buried brokers.Destination
	// Numbered is a destination that deduplicates by sequence number.
	Numbered brokers.Destination
	// Passing is a destination with an output topic.
	Passing brokers.Destination
	// Cut inserts a proxy between driver and broker. Cut returns the proxy's address and a
	// function that breaks all connections and refuses further connections. The default is a
	// plain TCP proxy, which suffices unless the broker redirects clients.
	Cut func(t *testing.T, at brokers.Address) (through brokers.Address, cut func())
	// Elsewhere is a vhost or namespace that does not exist, as an address's path.
	Elsewhere string
	// Skip maps the names of cases to skip to the reason.
	Skip map[string]string
	// Reword lists old, new pairs to replace throughout the golden transcript.
	Reword []string
	// Leaks are goroutines that the client library leaves behind. Give a reason for each.
	Leaks []goleak.Option
}

// Marks are the expected marks for each kind of delivery. The Consumer field is ignored.
type Marks struct {
	First  brokers.Marks // first delivery
	Again  brokers.Marks // redelivery after the consumer exited without an ack
	Nacked brokers.Marks // redelivery after Nack with requeue
}

// Habits describe behavior that differs between products. The zero value describes RabbitMQ.
type Habits struct {
	// SecondAckTaken means that a second ack of the same delivery succeeds.
	SecondAckTaken bool
	// OneAtATime means that a single consumer gets all messages, even if several subscribe.
	OneAtATime bool
	// OneConsumer means that the broker refuses a second concurrent consumer.
	OneConsumer bool
	// Ahead is the number of deliveries that the client fetches asynchronously beyond its prefetch.
	Ahead int64
}

type testCase struct {
	name    string
	run     func(*scene)
	timeout time.Duration // 0 means caseTimeout
}

// cases returns the suite. The golden files refer to the cases by name.
func cases() []testCase {
	return slices.Concat(deliveryCases(), sendingCases(), attemptCases(), faultCases(), stateCases(),
		contentCases(), endCases(), addressCases())
}

const (
	// envReal plus the upper-case product name is the variable that holds a real broker's URL.
	envReal = "MQLAB_TEST_BROKER_"
	// envChild makes a test binary a child of the suite.
	envChild = "MQLAB_BROKERTEST_CHILD"
	// update is the flag that rewrites the golden transcript from the simulated broker.
	update = "update"
)

// Main implements a driver's TestMain; leaks lists goroutines that the client library
// leaves behind. The test binary also runs as the consumer process that the cases crash.
func Main(m *testing.M, d brokers.Driver, leaks ...goleak.Option) {
	if name := os.Getenv(envChild); name != "" {
		err := child(context.Background(), d, name)
		fmt.Fprintf(os.Stderr, "brokertest child %s: %v\n", name, err)
		os.Exit(1)
	}
	flag.Bool(update, false, "write the simulated broker's transcript to testdata")
	goleak.VerifyTestMain(m, leaks...)
}

// Address parses a broker URL or fails the test.
func Address(t testing.TB, text string) brokers.Address {
	t.Helper()
	at, err := brokers.ParseAddress(text)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// RealBroker returns the address in MQLAB_TEST_BROKER_<PRODUCT>, or skips the test if
// that variable is unset.
func RealBroker(t testing.TB, d brokers.Driver) brokers.Address {
	t.Helper()
	name := envReal + strings.ToUpper(d.Name())
	text := os.Getenv(name)
	if text == "" {
		t.Skip(name + " is not set")
	}
	return Address(t, text)
}

// Conform runs the cases as sequential subtests and compares the transcript with the
// golden file in testdata.
func Conform(t *testing.T, s Subject, golden string) {
	t.Helper()
	real := s.Address.IsZero()
	if real {
		s.Address = RealBroker(t, s.Driver)
	}
	var transcript strings.Builder
	for _, c := range cases() {
		t.Run(c.name, func(t *testing.T) {
			// This cleanup is registered first, so the leak check runs after the case has closed all
			// its clients.
			before := goleak.IgnoreCurrent()
			t.Cleanup(func() {
				if err := goleak.Find(append(slices.Clone(s.Leaks), before)...); err != nil {
					t.Error(err)
				}
			})
			fmt.Fprintf(&transcript, "# %s\n", c.name)
			sc := newScene(t, s, &transcript, cmp.Or(c.timeout, caseTimeout))
			if reason, ok := s.Skip[c.name]; ok {
				sc.skip(reason)
			}
			c.run(sc)
		})
	}
	updating := !real && !t.Failed() && flag.Lookup(update).Value.String() == "true"
	if updating {
		if err := os.WriteFile(filepath.Join("testdata", golden), []byte(transcript.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	Compare(t, golden, transcript.String(), s.Reword...)
}
