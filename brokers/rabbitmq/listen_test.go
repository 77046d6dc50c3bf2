package rabbitmq

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
)

func TestOnlyExistingBindingsAreCopied(t *testing.T) {
	broker := topology{
		exchanges: []exchange{
			{Name: "events", Type: "topic"}, {Name: "unbound", Type: "topic"}, {Name: "forwards", Type: "topic"}, {Name: "live", Type: "fanout"},
			{Name: "hashed", Type: "x-consistent-hash"}, {Name: "later", Type: "x-delayed-message", Arguments: map[string]any{"x-delayed-type": "direct"}},
		},
		queues: []queue{{Name: "paid"}, {Name: "shard"}, {Name: "plain"}, {Name: "screen", AutoDelete: true}},
		bindings: []binding{
			{Destination: "plain", Kind: "queue", RoutingKey: "plain"},
			{Source: "events", Destination: "paid", Kind: "queue", RoutingKey: "order.paid"},
			{Source: "events", Destination: "screen", Kind: "queue", RoutingKey: "#"},
			{Source: "later", Destination: "paid", Kind: "queue", RoutingKey: "retry"},
			{Source: "live", Destination: "screen", Kind: "queue"},
			{Source: "hashed", Destination: "shard", Kind: "queue", RoutingKey: "1"},
			{Source: "forwards", Destination: "live", Kind: "exchange", RoutingKey: "#"},
		},
	}
	for _, c := range []struct{ exchange, queue, keys, refusal string }{
		{exchange: "events", keys: "order.paid"},
		{queue: "paid", keys: "order.paid retry"},
		{exchange: "unbound", refusal: "no binding"},
		{exchange: "forwards", refusal: "no binding"},
		{queue: "plain", refusal: "no binding"},
		{exchange: "live", refusal: "ends with its consumer"},
		{exchange: "hashed", refusal: "share its messages out"},
		{queue: "shard", refusal: "share its messages out"},
		{exchange: "missing", refusal: brokers.ErrNotFound.Error()},
	} {
		bindings, err := broker.copiable(brokers.Listening{Queue: c.queue, Route: message.Route{Exchange: c.exchange}})
		var keys []string
		for _, b := range bindings {
			keys = append(keys, b.RoutingKey)
		}
		if strings.Join(keys, " ") != c.keys || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%+v: got the keys %q and the error %v", c, keys, err)
		}
	}
}

func TestKeyPattern(t *testing.T) {
	for pattern, want := range map[string]bool{"": true, "#": true, "order.*": true, "order.paid.#": true, "order.paid": true, "order": false, "*": false, "order.p": false} {
		if got := keyPattern(pattern).MatchString(".order.paid"); got != want {
			t.Errorf("%q matches order.paid: %v, want %v", pattern, got, want)
		}
	}
}
