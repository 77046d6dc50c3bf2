package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/brokers/standin/amqp"
	"github.com/mqlab/mqlab/brokers/standin/kafka"
	"github.com/mqlab/mqlab/brokers/standin/remoting"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/samples"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/internal/short"
)

// The simulated Pulsar has no readers.
func TestRecordOnSimulatedBrokers(t *testing.T) {
	short.Skip(t)
	for name, server := range map[string]interface {
		io.Closer
		URL() string
	}{
		"rabbitmq": orPanic(amqp.Open(t.Context(), standin.Options{})),
		"kafka":    orPanic(kafka.Open(t.Context(), standin.Options{})),
		"rocketmq": orPanic(remoting.Open(t.Context(), standin.Options{})),
	} {
		t.Run(name, func(t *testing.T) {
			recordBesideConsumer(t, orPanic(products.DriverOf(name)), brokertest.Address(t, server.URL()))
		})
		panicOn(server.Close())
	}
}

func TestRecordOnRealBrokers(t *testing.T) {
	for _, d := range products.Drivers() {
		t.Run(d.Name(), func(t *testing.T) { recordBesideConsumer(t, d, brokertest.RealBroker(t, d)) })
	}
}

func sampleFor(d brokers.Driver, name string, body []byte) message.Sample {
	if _, routes := d.(brokers.Exchanger); routes {
		return message.Routed(message.Route{Exchange: "amq.topic", RoutingKey: name}, map[string]any{"type": "order", "timestamp": 1 << 40},
			map[string]any{"n": int16(2), "raw": []byte{0}, "table": map[string]any{"a": []any{1, "b"}}}, body)
	}
	s := message.New(name, []byte("key ü"), body)
	s.Headers = []message.Field{{Name: "UNIQ_KEY", Value: "0A0B"}, {Name: "kind", Value: "order"}}
	if _, tags := d.(brokers.Tagger); tags {
		s.Tag = "paid"
	}
	return s
}

// recordBesideConsumer checks that the consumer gets every message, and that the file has them exactly.
func recordBesideConsumer(t *testing.T, d brokers.Driver, at brokers.Address) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	dest := brokers.Named(d, "record-"+strings.ToLower(rand.Text()))
	panicOn(d.Prepare(ctx, at, dest))
	defer d.Remove(ctx, at, dest) //nolint:errcheck // the test is over
	every := make([]byte, 256)
	for i := range every {
		every[i] = byte(i)
	}
	want := []message.Sample{sampleFor(d, dest.Name(), every), sampleFor(d, dest.Name(), []byte("{\"a\": \"it's {n}\"}\r\n"))}
	if x, routes := d.(brokers.Exchanger); routes {
		panicOn(x.Bind(ctx, at, dest.Queue, want[0].Route))
	}
	consumer := orPanic(d.OpenConsumer(ctx, at, dest, brokers.ConsumerOptions{Consumer: "c", Pod: "c"}))
	defer consumer.Close(ctx) //nolint:errcheck // as above
	producer := orPanic(d.OpenProducer(ctx, at, dest, brokers.ProducerOptions{}))
	defer producer.Close(ctx) //nolint:errcheck // as above

	recorded := startRecording(ctx, t, "--broker", at.URL().String(), "--"+dest.Kind(), dest.Name(), "--count", "2")
	for _, s := range want {
		orPanic(producer.Send(ctx, brokers.Message{Body: s.RawBody(), Route: s.Route, Sample: &s}))
		delivery := orPanic(consumer.Receive(ctx))
		if got := delivery.Message().Body; !bytes.Equal(got, s.RawBody()) {
			t.Errorf("the consumer got %q", got)
		}
		panicOn(delivery.Ack(ctx))
	}
	if diff := cmp.Diff(samples.File{Broker: d.Name(), Messages: want}, recorded()); diff != "" {
		t.Errorf("sent (-) and recorded (+):\n%s", diff)
	}
}

// startRecording returns when mqlab listens.
func startRecording(ctx context.Context, t *testing.T, flags ...string) (wait func() samples.File) {
	path := filepath.Join(t.TempDir(), "sample.yaml")
	cmd := exec.CommandContext(ctx, orPanic(os.Executable()), slices.Concat([]string{"record", "--output", path}, flags)...)
	cmd.Env = append(os.Environ(), envMain+"=1")
	said := bufio.NewReader(orPanic(cmd.StderrPipe()))
	panicOn(cmd.Start())
	for output := ""; !strings.Contains(output, "waiting for"); {
		line, err := said.ReadString('\n')
		if output += line; err != nil {
			t.Fatal(output, cmd.Wait())
		}
	}
	return func() samples.File {
		t.Logf("%s", orPanic(io.ReadAll(said)))
		if err := cmd.Wait(); err != nil {
			t.Fatal(err)
		}
		return orPanic(samples.Read(path))
	}
}
