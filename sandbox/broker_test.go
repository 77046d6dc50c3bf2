//go:build linux

package sandbox

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/kafka"
	kafkatap "github.com/mqlab/mqlab/brokers/kafka/tap"
	"github.com/mqlab/mqlab/brokers/pulsar"
	pulsartap "github.com/mqlab/mqlab/brokers/pulsar/tap"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	rabbitmqtap "github.com/mqlab/mqlab/brokers/rabbitmq/tap"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	rocketmqtap "github.com/mqlab/mqlab/brokers/rocketmq/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/brokers/standin/amqp"
	fakekafka "github.com/mqlab/mqlab/brokers/standin/kafka"
	fakepulsar "github.com/mqlab/mqlab/brokers/standin/pulsar"
	"github.com/mqlab/mqlab/brokers/standin/remoting"
	pulsarwire "github.com/mqlab/mqlab/brokers/wire/pulsar"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

type simulated struct {
	brokers.None
	server  standin.Server
	address brokers.Address
}

func (s simulated) Origin() brokers.Origin { return brokers.Origin{Address: s.address} }
func (s simulated) Release() error         { return s.server.Close() }

func TestRestoreOfBrokerAndMocks(t *testing.T) {
	const client = `/usr/bin/python3 -Bc 'import pika; c = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1")).channel(); c.confirm_delivery(); %s'`
	const declare = `c.queue_declare("pay", arguments={"x-message-ttl": 600000})`
	service := freeAddress(t)
	c := configOf(scenario.Test{Mocks: []string{service}, Setup: fmt.Sprintf(client, `c.exchange_declare("shop"); `+declare+`; c.queue_bind("pay", "shop", "paid")`)})
	c.Brokers = simulate(rabbitmq.Driver{}, amqp.Open, rabbitmqtap.Protocol)
	w := openWorld(t, c)
	saved := w.save()
	publish := "exec: " + fmt.Sprintf(client, `c.basic_publish("shop", "paid", "x"); print(`+declare+`.method.message_count)`)
	w.expect(publish, "1")
	w.expect(publish, "2")
	program, err := w.Fence.Broker.Start(t.Context(), launch.Options{
		Command: []string{"curl", "--noproxy", "*", "-d", "amount=1", service + "/charge"}, Output: io.Discard, Change: func(moment.Moment, []byte) {},
	})
	must(t, err)
	<-program.Done()
	w.expectChanges(service + " -0 +1")

	w.another(saved).expect(publish, "1")
	must(t, w.Restore(t.Context(), saved))
	w.expect(publish, "1")
	w.expectChanges()
}

func simulate[S standin.Server](d brokers.Driver, open func(context.Context, standin.Options) (S, error), protocol func() wire.Protocol) *Brokers {
	return &Brokers{Driver: d, Start: func(ctx context.Context) (brokers.Control, wire.Protocol, error) {
		server, err := open(ctx, standin.Options{})
		if err != nil {
			return nil, wire.Protocol{}, err
		}
		address, err := brokers.ParseAddress(server.URL())
		return simulated{server: server, address: address}, protocol(), err
	}}
}

func TestRestoreOfTopics(t *testing.T) {
	for _, b := range []*Brokers{
		simulate(kafka.Driver{}, fakekafka.Open, kafkatap.Protocol),
		simulate(rocketmq.Driver{}, remoting.Open, rocketmqtap.Protocol),
		simulate(pulsar.Driver{}, fakepulsar.Open, pulsartap.Protocol),
	} {
		t.Run(b.Driver.Name(), func(t *testing.T) {
			c := configOf(scenario.Test{})
			c.Brokers = b
			w := openWorld(t, c)
			declare := func(topic string) {
				if d, ok := b.Driver.(brokers.Partitioner); ok {
					proxy, err := brokers.ParseAddress(fmt.Sprintf("%s://127.0.0.1:%d", b.Driver.Scheme(), w.Fence.Broker.Port()))
					must(t, errors.Join(err, d.PreparePartitions(t.Context(), proxy, brokers.Destination{Topic: topic}, 1)))
					return
				}
				// The driver of Pulsar declares through the admin API, which has no proxy.
				subscribe := pulsarwire.Body{}.Text(1, "persistent://public/default/"+topic).Text(2, topic+"-group")
				_, err := w.broker.protocol.Record().Write(pulsarwire.Append(nil, pulsarwire.Subscribe, subscribe, nil))
				must(t, err)
			}
			declare("saved")
			saved := w.save()
			declare("later")
			must(t, w.Restore(t.Context(), saved))
			control, _ := w.Broker()
			inspector, err := b.Driver.OpenInspector(t.Context(), control.Origin().Address)
			must(t, err)
			for topic, want := range map[string]error{"saved": nil, "later": brokers.ErrNotFound} {
				if _, err := inspector.State(t.Context(), brokers.Destination{Topic: topic}); !errors.Is(err, want) {
					t.Errorf("%s: got %v", topic, err)
				}
			}
			must(t, inspector.Close())
		})
	}
}
