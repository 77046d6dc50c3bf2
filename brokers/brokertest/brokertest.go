// Package brokertest holds a driver to the contract of package brokers.
//
// Conform plays some thirty short cases against a running broker. Each has a
// destination of its own and writes what the broker did to a transcript in
// which nothing depends on time, ports or names on the wire: a stand-in and the real
// broker are compared line by line with the same golden one.
//
// A driver's test calls Conform from a test and Main from TestMain.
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

// Subject is a driver with a running broker, and what is known of the two. A case
// that lacks a field is skipped and says so.
type Subject struct {
	Driver brokers.Driver
	// Address is that of a stand-in. Without one the broker is that of RealBroker.
	Address brokers.Address
	// Destination is a plain destination that keeps messages in order. Its
	// Suffix is replaced, so that cases and runs never meet.
	Destination brokers.Destination
	// Marks are what the driver can know of a message that comes again.
	Marks Marks

	// Consumer are the settings of every consumer; its names and its prefetch are
	// replaced.
	Consumer brokers.ConsumerOptions
	// Habits are what this product does in its own way.
	Habits Habits
	// Other is Destination with settings that contradict it.
	Other brokers.Destination
	// Failing is Destination with a place for dead letters and, where the driver has
	// one, for what waits for another attempt.
	Failing brokers.Destination
	// Buried is a destination that makes dead letters itself.
	Buried brokers.Destination
	// Numbered is a destination that drops what was sent before by its sender's number.
	Numbered brokers.Destination
	// Passing is a destination whose readers send on what they handle.
	Passing brokers.Destination
	// Cut puts something between a driver and the broker: the address that leads
	// through it, and what breaks every connection there and admits no more. Nil
	// means a TCP proxy in front of the address's host, which will do for a
	// broker that does not send its clients elsewhere.
	Cut func(t *testing.T, at brokers.Address) (through brokers.Address, cut func())
	// Elsewhere is a vhost or namespace that does not exist, as an address's path.
	Elsewhere string
	// Skip are cases that cannot be played here, with the reason.
	Skip map[string]string
	// Reword is what this subject says everywhere in its own way: what the golden
	// transcript says, and what is expected instead, in turn.
	Reword []string
	// Leaks are goroutines that a client library leaves behind, each with a
	// reason where it is listed.
	Leaks []goleak.Option
}

// Marks are the marks of a message that comes again. The field Consumer is not
// looked at.
type Marks struct {
	First  brokers.Marks // it was never handed over before
	Again  brokers.Marks // its consumer ended without settling it
	Nacked brokers.Marks // its consumer gave it back with Nack and requeue
}

// Habits are what products do each in their own way. The zero value is what
// RabbitMQ does.
type Habits struct {
	// SecondAckTaken: a second ack of the same delivery is answered like the
	// first one.
	SecondAckTaken bool
	// OneAtATime: of several consumers one gets all messages of the destination.
	OneAtATime bool
	// OneConsumer: while a destination has a consumer, another one is refused.
	OneConsumer bool
	// Ahead is how many deliveries a client takes beyond its prefetch, at a
	// moment of its own.
	Ahead int64
}

// testCase is one named expectation.
type testCase struct {
	name    string
	run     func(*scene)
	timeout time.Duration // 0 means caseTimeout
}

// cases lists the suite. The names stand in golden files.
func cases() []testCase {
	return slices.Concat(deliveryCases(), sendingCases(), attemptCases(), deathCases(), stateCases(),
		contentCases(), endCases(), addressCases())
}

const (
	// envReal and a product's name in capitals is the variable with a real broker's URL.
	envReal = "MQLAB_TEST_BROKER_"
	// envChild makes a test binary a child of the suite.
	envChild = "MQLAB_BROKERTEST_CHILD"
	// update is the flag with which the stand-in's transcript is written.
	update = "update"
)

// Main is a driver's TestMain; leaks are goroutines that the client library leaves
// behind. The same binary plays the consumers that die in the middle of their work.
func Main(m *testing.M, d brokers.Driver, leaks ...goleak.Option) {
	if name := os.Getenv(envChild); name != "" {
		err := child(context.Background(), d, name)
		fmt.Fprintf(os.Stderr, "brokertest child %s: %v\n", name, err)
		os.Exit(1)
	}
	flag.Bool(update, false, "write the stand-in's transcript to testdata")
	goleak.VerifyTestMain(m, leaks...)
}

// Address reads a broker's URL.
func Address(t testing.TB, text string) brokers.Address {
	t.Helper()
	at, err := brokers.ParseAddress(text)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// RealBroker is the product's real broker that MQLAB_TEST_BROKER_RABBITMQ and so on
// name; without one the test is skipped.
func RealBroker(t testing.TB, d brokers.Driver) brokers.Address {
	t.Helper()
	name := envReal + strings.ToUpper(d.Name())
	text := os.Getenv(name)
	if text == "" {
		t.Skip(name + " is not set")
	}
	return Address(t, text)
}

// Conform plays every case in a subtest of its own, one after the other, and compares
// what the broker did with the golden transcript in testdata.
func Conform(t *testing.T, s Subject, golden string) {
	t.Helper()
	real := s.Address.IsZero()
	if real {
		s.Address = RealBroker(t, s.Driver)
	}
	var transcript strings.Builder
	for _, c := range cases() {
		t.Run(c.name, func(t *testing.T) {
			// Registered first and so run last: when everything that the case
			// opened is closed, nothing of it may go on.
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
	if !real && !t.Failed() && flag.Lookup(update).Value.String() == "true" {
		if err := os.WriteFile(filepath.Join("testdata", golden), []byte(transcript.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	Compare(t, golden, transcript.String(), s.Reword...)
}
