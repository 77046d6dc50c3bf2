package tap_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	client "github.com/apache/pulsar-client-go/pulsar"
	"github.com/apache/pulsar-client-go/pulsar/log"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/pulsar"
	"github.com/mqlab/mqlab/brokers/pulsar/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	server "github.com/mqlab/mqlab/brokers/standin/pulsar"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/observe/wire/wiretest"
)

// The tap follows a client: each message of a batch, acks and redeliveries. The consumer names
// a namespace that the broker does not have.
func TestTap(t *testing.T) {
	for name, codec := range map[string]client.CompressionType{"none": client.NoCompression, "LZ4": client.LZ4, "zlib": client.ZLib, "ZSTD": client.ZSTD, "Snappy": client.SNAPPY} {
		t.Run(name, func(t *testing.T) { follow(t, codec) })
	}
}

func follow(t *testing.T, codec client.CompressionType) {
	t.Helper()
	s, err := server.Open(t.Context(), standin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // the test is over
	at, err := brokers.ParseAddress(s.URL())
	if err != nil {
		t.Fatal(err)
	}
	if err := (pulsar.Driver{}).Prepare(t.Context(), at, brokers.Destination{Topic: "orders", Group: "ledger"}); err != nil {
		t.Fatal(err)
	}
	d := &wiretest.Diary{}
	p, err := wire.ListenAt(context.WithoutCancel(t.Context()), 0, tap.Protocol(), at.URL(), d)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	c, err := client.NewClient(client.ClientOptions{URL: fmt.Sprintf("pulsar://127.0.0.1:%d", p.Port()), Logger: log.DefaultNopLogger(), MetricsRegisterer: prometheus.NewRegistry()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	consumer, err := c.Subscribe(client.ConsumerOptions{Topic: "persistent://acme/prod/orders", SubscriptionName: "ledger", Type: client.Shared, NackRedeliveryDelay: time.Millisecond, NackPrecisionBit: new(int64), AckWithResponse: true})
	if err != nil {
		t.Fatal(err)
	}
	d.Told(t, "subscribed to orders by ledger")
	producer, err := c.CreateProducer(client.ProducerOptions{Topic: "orders", CompressionType: codec, BatchingMaxPublishDelay: time.Minute, BatchingMaxMessages: 9})
	if err != nil {
		t.Fatal(err)
	}
	for _, body := range []string{"a", "b", "c"} {
		producer.SendAsync(t.Context(), &client.ProducerMessage{Payload: []byte(body)}, func(client.MessageID, *client.ProducerMessage, error) {})
	}
	if err := producer.FlushWithCtx(t.Context()); err != nil {
		t.Fatal(err)
	}
	var got []client.Message
	for range 3 {
		m, err := consumer.Receive(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, m)
	}
	for _, body := range []string{"a", "b", "c"} {
		d.Told(t, "published "+body)
		d.Told(t, "delivered "+body+" redelivered=")
	}
	for _, m := range got {
		if err := consumer.Ack(m); err != nil {
			t.Fatal(err)
		}
	}
	d.Told(t, "acknowledged [a b c]")
	producer.SendAsync(t.Context(), &client.ProducerMessage{Payload: []byte("d")}, func(client.MessageID, *client.ProducerMessage, error) {})
	if err := producer.FlushWithCtx(t.Context()); err != nil {
		t.Fatal(err)
	}
	m, err := consumer.Receive(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	consumer.Nack(m)
	d.Told(t, "given back [d] again=true")
	if m, err = consumer.Receive(t.Context()); err != nil || string(m.Payload()) != "d" {
		t.Fatalf("it did not come again: %v", err)
	}
	d.Told(t, "delivered d redelivered=true")
	if slices.ContainsFunc(d.Lines(), func(l string) bool { return strings.HasPrefix(l, "refused") }) {
		t.Errorf("%q", d.Lines())
	}
}
