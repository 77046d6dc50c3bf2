package sources

import (
	"slices"
	"sync"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
)

// This file finds the routes to a program's subscriptions, and supplies the exchanges, queues and topics that
// other services would have declared.

// Topology holds what a test has learned, so that all its brokers get the same messages and resources. The zero value
// is ready for concurrent use.
type Topology struct {
	mu       sync.Mutex
	routes   map[string][]message.Route // by queue or topic
	supplied sync.Map                   // a set of wire.Resource
	declared sync.Map                   // likewise, by the program
	withheld sync.Map                   // likewise, not to be supplied
	reached  sync.Map                   // a set of queues
	bypassed sync.Map                   // likewise
}

// Learn keeps the first routes that are reported for a queue or topic.
func (m *Topology) Learn(name string, routes []message.Route) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.routes == nil {
		m.routes = map[string][]message.Route{}
	}
	if _, known := m.routes[name]; !known {
		m.routes[name] = routes
	}
}

// Routes returns the bindings of a queue, or the tags of a subscription.
func (m *Topology) Routes(name string) (routes []message.Route, known bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	routes, known = m.routes[name]
	return routes, known
}

// Reached notes that an exchange has taken a message for a queue.
func (m *Topology) Reached(queue string) { m.reached.Store(queue, true) }

// WasReached reports whether Reached has been called.
func (m *Topology) WasReached(queue string) bool {
	_, reached := m.reached.Load(queue)
	return reached
}

// Bypass notes that a queue has got a sample without the sample's own exchange.
func (m *Topology) Bypass(queue string) { m.bypassed.Store(queue, true) }

// WasBypassed reports whether Bypass has been called.
func (m *Topology) WasBypassed(queue string) bool {
	_, bypassed := m.bypassed.Load(queue)
	return bypassed
}

// Declared reports whether the program has declared an exchange.
func (m *Topology) Declared(exchange string) bool {
	_, declared := m.declared.Load(wire.Resource{Kind: wire.Exchange, Name: exchange})
	return declared
}

// Withhold leaves an exchange missing on later brokers, until undo is called. undo is nil unless mqlab has created
// that exchange unasked.
func (m *Topology) Withhold(exchange string) (undo func()) {
	r := wire.Resource{Kind: wire.Exchange, Name: exchange}
	if _, supplied := m.supplied.LoadAndDelete(r); !supplied {
		return nil
	}
	m.withheld.Store(r, true)
	return func() {
		m.withheld.Delete(r)
		m.supplied.Store(r, true)
	}
}

// Supplied lists the resources that mqlab has created unasked, such as `exchange tracking`.
func (m *Topology) Supplied() (names []string) {
	for key := range m.supplied.Range {
		r := key.(wire.Resource)
		names = append(names, r.Kind+" "+r.Name)
	}
	slices.Sort(names)
	return names
}
