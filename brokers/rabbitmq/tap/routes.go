package tap

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/brokers/wire/amqp"
	"github.com/mqlab/mqlab/internal/message"
)

// routes holds what a program has declared and bound, on all of its connections.
type routes struct {
	mu        sync.Mutex
	queues    map[string]amqp.Method // the queue.declare, by queue
	exchanges map[string]amqp.Method // likewise
	bindings  map[binding]amqp.Table // with their arguments
}

// binding leads from an exchange to a queue, or else to another exchange.
type binding struct{ from, key, queue, exchange string }

func newRoutes() *routes {
	return &routes{queues: map[string]amqp.Method{}, exchanges: map[string]amqp.Method{}, bindings: map[binding]amqp.Table{}}
}

// note takes a command of the program. lastQueue stands for an empty name.
func (r *routes) note(m amqp.Method, lastQueue string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	toQueue := binding{from: m.Exchange, key: m.RoutingKey, queue: cmp.Or(m.Queue, lastQueue)}
	toExchange := binding{from: m.Source, key: m.RoutingKey, exchange: m.Exchange}
	switch {
	case m.Passive:
	case m.ID == amqp.QueueDeclare:
		r.queues[m.Queue] = m
	case m.ID == amqp.ExchangeDeclare:
		r.exchanges[m.Exchange] = m
	case m.ID == amqp.QueueBind:
		r.bindings[toQueue] = m.Arguments
	case m.ID == amqp.ExchangeBind:
		r.bindings[toExchange] = m.Arguments
	case m.ID == amqp.QueueUnbind:
		delete(r.bindings, toQueue)
	case m.ID == amqp.ExchangeUnbind:
		delete(r.bindings, toExchange)
	}
}

// queue returns the declaration of a queue, or zero.
func (r *routes) queue(name string) amqp.Method {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.queues[name]
}

const delayedExchange = "x-delayed-message"

// delays reports whether an exchange is one for delayed messages.
func (r *routes) delays(exchange string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.exchanges[exchange].Type == delayedExchange
}

// isTransient reports whether a restart of the broker removes a publish. A queue that ends with its listener does not count
// if a durable queue gets the message too.
func (r *routes) isTransient(m *amqp.Command) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	inMemory := m.Message.DeliveryMode != persistent
	if q, known := r.queues[m.RoutingKey]; known && m.Exchange == "" {
		kind, _ := q.Arguments.Text("x-queue-type")
		storesAll := kind == "quorum" || kind == "stream"
		return !isDurable(q) || inMemory && !storesAll
	}
	reached := r.reached(m, m.Exchange, map[string]bool{})
	isForgetful := func(q amqp.Method) bool { return !q.Durable && !q.Exclusive && !q.AutoDelete }
	return inMemory || slices.ContainsFunc(reached, isForgetful) || reached != nil && !slices.ContainsFunc(reached, isDurable)
}

func isDurable(q amqp.Method) bool { return q.Durable && !q.Exclusive }

// reached returns the queues to which an exchange passes a publish. One that the program has only bound counts as durable.
func (r *routes) reached(m *amqp.Command, exchange string, visited map[string]bool) (queues []amqp.Method) {
	if exchange == "" || visited[exchange] {
		return nil
	}
	visited[exchange] = true
	var routed bool
	for b, arguments := range r.bindings {
		if b.from != exchange || !r.passes(b, arguments, m) {
			continue
		}
		routed = true
		switch q, declared := r.queues[b.queue]; {
		case b.exchange != "":
			queues = append(queues, r.reached(m, b.exchange, visited)...)
		case declared:
			queues = append(queues, q)
		case !message.Generated(b.queue): // no other service can wait for its events in a server-named queue
			queues = append(queues, amqp.Method{Durable: true})
		}
	}
	if alternate, _ := r.exchanges[exchange].Arguments.Text("alternate-exchange"); !routed {
		return r.reached(m, alternate, visited)
	}
	return queues
}

// passes takes an exchange that the program has not declared for a direct one, which routes the least.
func (r *routes) passes(b binding, arguments amqp.Table, m *amqp.Command) bool {
	kind := r.exchanges[b.from].Type
	if builtIn, is := strings.CutPrefix(b.from, "amq."); is {
		kind = builtIn
	} else if kind == delayedExchange {
		kind, _ = r.exchanges[b.from].Arguments.Text("x-delayed-type")
	}
	if kind == "headers" || kind == "match" {
		return matches(arguments, m.Message.Headers)
	}
	return amqp.Routes(cmp.Or(kind, "direct"), b.key, m.RoutingKey)
}

// matches reports whether the headers of a message suit the arguments of a binding.
func matches(arguments, headers amqp.Table) bool {
	var wanted, found int
	for _, field := range arguments {
		if strings.HasPrefix(field.Name, "x-") {
			continue
		}
		wanted++
		if value, has := headers.Get(field.Name); has && (field.Value == nil || reflect.DeepEqual(value, field.Value)) {
			found++
		}
	}
	if mode, _ := arguments.Text("x-match"); strings.HasPrefix(mode, "any") {
		return found > 0
	}
	return found == wanted
}
