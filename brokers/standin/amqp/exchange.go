package amqp

import (
	"reflect"
	"slices"
	"strings"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

type exchange struct {
	name       string
	kind       string // direct, fanout, topic, headers
	delays     bool
	durable    bool
	autoDelete bool
	internal   bool
	bindings   []binding
}

type binding struct {
	q    *queue
	key  string
	args wire.Table // sorted by name
}

// predeclared returns the exchanges that every vhost has.
func predeclared() map[string]*exchange {
	all := map[string]*exchange{"": {kind: "direct", durable: true}}
	for _, kind := range []string{"direct", "fanout", "topic", "headers"} {
		all["amq."+kind] = &exchange{name: "amq." + kind, kind: kind, durable: true}
	}
	all["amq.match"] = &exchange{name: "amq.match", kind: "headers", durable: true}
	return all
}

func (b *broker) lookupExchange(name string) (*exchange, error) {
	x := b.exchanges[name]
	switch {
	case x == nil:
		return nil, notFound("exchange", name)
	case x.kind == "headers":
		return nil, notServed(headersExchange)
	}
	return x, nil
}

// newBinding returns the binding named by queue.bind or queue.unbind.
func newBinding(q *queue, m *wire.Command) binding {
	slices.SortStableFunc(m.Arguments, func(a, b wire.Field) int { return strings.Compare(a.Name, b.Name) })
	return binding{q, m.RoutingKey, m.Arguments}
}

func (bd binding) same(o binding) bool {
	return bd.q == o.q && bd.key == o.key && reflect.DeepEqual(bd.args, o.args)
}

// unbind removes the bindings that match gone. An auto-delete exchange is deleted with
// its last binding.
func (b *broker) unbind(x *exchange, gone func(binding) bool) {
	before := len(x.bindings)
	x.bindings = slices.DeleteFunc(x.bindings, gone)
	lastRemoved := before > 0 && len(x.bindings) == 0
	if x.autoDelete && lastRemoved {
		delete(b.exchanges, x.name)
	}
}

// route lists the queues for a message, each once. The default exchange is bound
// to every queue by the queue's name.
func (b *broker) route(x *exchange, key string) []*queue {
	if x.name == "" {
		if q := b.queues[key]; q != nil {
			return []*queue{q}
		}
		return nil
	}
	var to []*queue
	for _, bd := range x.bindings {
		if wire.Routes(x.kind, bd.key, key) && !slices.Contains(to, bd.q) {
			to = append(to, bd.q)
		}
	}
	return to
}
