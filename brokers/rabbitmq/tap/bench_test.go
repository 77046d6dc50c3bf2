package tap_test

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"os"
	"runtime"
	"slices"
	"testing"
	"time"

	client "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers/rabbitmq/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/brokers/standin/amqp"
	"github.com/mqlab/mqlab/observe/wire"
)

// both runs a benchmark directly on the broker and through the proxy. The broker is
// the one that MQLAB_TEST_BROKER_RABBITMQ names, or the stand-in.
func both(b *testing.B, run func(b *testing.B, ch *client.Channel)) {
	for _, way := range []string{"direct", "proxy"} {
		b.Run(way, func(b *testing.B) {
			s := must[*amqp.Server](b)(amqp.Open(b.Context(), standin.Options{}))
			defer s.Close() //nolint:errcheck // it is over
			at := must[*url.URL](b)(url.Parse(cmp.Or(os.Getenv("MQLAB_TEST_BROKER_RABBITMQ"), s.URL())))
			if way == "proxy" {
				p := must[*wire.Proxy](b)(wire.ListenAt(context.WithoutCancel(b.Context()), 0, tap.Protocol(), at, wire.Unwatched{}))
				defer p.Close()
				at = &url.URL{Scheme: "amqp", User: at.User, Host: fmt.Sprint("127.0.0.1:", p.Port())}
			}
			c := must[*client.Connection](b)(client.Dial(at.String()))
			defer c.Close() //nolint:errcheck // as above
			ch := must[*client.Channel](b)(c.Channel())
			must[client.Queue](b)(ch.QueueDeclare("orders", false, false, true, false, nil))
			run(b, ch)
		})
	}
}

func send(b *testing.B, ch *client.Channel) {
	if err := ch.PublishWithContext(b.Context(), "", "orders", false, false, client.Publishing{Body: make([]byte, 1024)}); err != nil {
		b.Fatal(err)
	}
}

// A message of 1 KB to the broker and back, one after the other.
func BenchmarkRoundTrip(b *testing.B) {
	both(b, func(b *testing.B, ch *client.Channel) {
		messages := must[<-chan client.Delivery](b)(ch.Consume("orders", "", false, false, false, false, nil))
		var took []time.Duration
		for b.Loop() {
			start := time.Now()
			send(b, ch)
			m := <-messages
			took = append(took, time.Since(start))
			if err := m.Ack(false); err != nil {
				b.Fatal(err)
			}
		}
		slices.Sort(took)
		b.ReportMetric(float64(took[len(took)/2].Microseconds()), "p50-us")
		b.ReportMetric(float64(took[len(took)*99/100].Microseconds()), "p99-us")
	})
}

// Messages of 1 KB that wait already, with 100 in hand. What the program keeps in
// memory must not grow with them.
func BenchmarkThroughput(b *testing.B) {
	both(b, func(b *testing.B, ch *client.Channel) {
		for range b.N {
			send(b, ch)
		}
		if err := ch.Qos(100, 0, false); err != nil {
			b.Fatal(err)
		}
		b.ResetTimer()
		messages := must[<-chan client.Delivery](b)(ch.Consume("orders", "", false, false, false, false, nil))
		for range b.N {
			m := <-messages
			if err := m.Ack(false); err != nil {
				b.Fatal(err)
			}
		}
		b.StopTimer()
		var now runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&now)
		b.ReportMetric(float64(now.HeapAlloc)/1e6, "MB-left")
		b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "messages/s")
	})
}
