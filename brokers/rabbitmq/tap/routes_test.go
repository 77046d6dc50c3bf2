package tap

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers/wire/amqp"
)

func TestAnEventIsFollowedToItsQueues(t *testing.T) {
	r := newRoutes()
	for _, m := range []amqp.Method{
		{ID: amqp.ExchangeDeclare, Exchange: "shop", Type: "topic", Arguments: amqp.Fields("alternate-exchange", "amq.fanout")},
		{ID: amqp.QueueDeclare, Queue: "durable", Durable: true},
		{ID: amqp.QueueDeclare, Queue: "transient"},
		{ID: amqp.QueueDeclare, Queue: "listener", Exclusive: true},
		{ID: amqp.QueueBind, Exchange: "shop", RoutingKey: "order.*", Queue: "durable"},
		{ID: amqp.QueueBind, Exchange: "shop", RoutingKey: "*.paid", Queue: "transient"},
		{ID: amqp.QueueBind, Exchange: "shop", RoutingKey: "*.seen", Queue: "listener"},
		{ID: amqp.QueueBind, Exchange: "shop", RoutingKey: "order.left", Queue: "transient"},
		{ID: amqp.QueueUnbind, Exchange: "shop", RoutingKey: "order.left", Queue: "transient"},
		{ID: amqp.ExchangeBind, Source: "shop", RoutingKey: "order.sent", Exchange: "amq.headers"},
		{ID: amqp.QueueBind, Exchange: "amq.headers", Arguments: amqp.Fields("by", "mail"), Queue: "transient"},
		{ID: amqp.QueueBind, Exchange: "amq.fanout", Queue: "transient"},
	} {
		r.note(m, "")
	}
	for key, want := range map[string]bool{
		"order.new": false, "order.seen": false, "order.left": false, "order.paid": true, "cart.seen": true, "order.sent": true, "other": true,
	} {
		publish := &amqp.Command{Method: amqp.Method{Exchange: "shop", RoutingKey: key}}
		publish.Message.DeliveryMode, publish.Message.Headers = persistent, amqp.Fields("by", "mail")
		if got := r.isTransient(publish); got != want {
			t.Errorf("%s: transient is %t", key, got)
		}
	}
}

func TestTheLeaseIsTheTimeoutOfTheQueue(t *testing.T) {
	tap := &tap{routes: newRoutes()}
	tap.routes.note(amqp.Method{ID: amqp.QueueDeclare, Queue: "quick", Arguments: amqp.Fields("x-consumer-timeout", int32(60000))}, "")
	for queue, want := range map[string]time.Duration{"quick": time.Minute, "other": consumerTimeout} {
		if got := tap.subscription(amqp.Method{Queue: queue}).Lease; got != want {
			t.Errorf("%s: the lease is %s", queue, got)
		}
	}
}
