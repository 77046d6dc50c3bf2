// Package topology finds the routes to a program's subscriptions, and supplies the exchanges, queues and topics that
// other services would have declared.
package topology

import (
	"slices"
	"sync"

	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/internal/message"
)

// Memory holds what a test has learned, so that all its brokers get the same messages and resources. The zero value
// is ready for concurrent use.
type Memory struct {
	mu       sync.Mutex
	routes   map[string][]message.Route // by queue or topic
	supplied sync.Map                   // a set of wire.Resource
	declared sync.Map                   // likewise, by the program
	reached  sync.Map                   // a set of queues
}

// Learn keeps the first routes that are reported for a queue or topic.
func (m *Memory) Learn(name string, routes []message.Route) {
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
func (m *Memory) Routes(name string) (routes []message.Route, known bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	routes, known = m.routes[name]
	return routes, known
}

// Reached notes that an exchange has taken a message for a queue.
func (m *Memory) Reached(queue string) { m.reached.Store(queue, true) }

// WasReached reports whether Reached has been called.
func (m *Memory) WasReached(queue string) bool {
	_, reached := m.reached.Load(queue)
	return reached
}

// Supplied lists the resources that mqlab has created unasked, such as `exchange tracking`.
func (m *Memory) Supplied() (names []string) {
	for key := range m.supplied.Range {
		r := key.(wire.Resource)
		names = append(names, r.Kind+" "+r.Name)
	}
	slices.Sort(names)
	return names
}
