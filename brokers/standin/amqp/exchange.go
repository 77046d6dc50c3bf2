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
		fits := x.kind == "fanout" || x.kind == "direct" && bd.key == key || x.kind == "topic" && topicMatch(words(bd.key), words(key))
		if fits && !slices.Contains(to, bd.q) {
			to = append(to, bd.q)
		}
	}
	return to
}

// words splits a topic as RabbitMQ does: an empty key has no word at all.
func words(key string) []string {
	if key == "" {
		return nil
	}
	return strings.Split(key, ".")
}

// topicMatch runs in O(len(pattern) * len(key)), so a pattern full of # cannot stall the
// broker. Like a shell glob, the match backtracks only to the last #.
func topicMatch(pattern, key []string) bool {
	p, k := 0, 0
	hash, from := -1, 0
	for k < len(key) {
		wordMatches := p < len(pattern) && (pattern[p] == "*" || pattern[p] == key[k])
		switch {
		case p < len(pattern) && pattern[p] == "#":
			hash, from = p, k
			p++
		case wordMatches:
			p++
			k++
		case hash >= 0:
			from++
			p, k = hash+1, from
		default:
			return false
		}
	}
	return !slices.ContainsFunc(pattern[p:], func(w string) bool { return w != "#" })
}
