package launch

import (
	"maps"
	"slices"

	"github.com/mqlab/mqlab/observe/tracer"
)

// Spare keeps Guess away from the ports of some addresses, such as the databases of the probes.
func (r *router) Spare(addresses ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, address := range addresses {
		r.spared[portOf(address)] = true
	}
}

// Guess leads the ports on which the program has found no server to the proxy, if the program has never
// reached the proxy. Guess reports whether there was such a port.
func (r *router) Guess() (found bool) {
	r.mu.Lock()
	tried := maps.Clone(r.tried)
	maps.DeleteFunc(tried, func(port uint16, _ []tracer.Destination) bool { return !r.guessable(port) })
	r.mu.Unlock()
	for port, addresses := range tried {
		if r.undecided != nil && slices.ContainsFunc(addresses, r.undecided) {
			continue
		}
		served := slices.ContainsFunc(addresses, r.answers)
		r.mu.Lock()
		delete(r.tried, port)
		guess := !served && r.guessable(port)
		if r.spared[port] = served; guess {
			r.ports[port], found = guessed, true
		}
		r.mu.Unlock()
		if guess && r.Guessed != nil {
			r.Guessed(port)
		}
	}
	return found
}

// guessable needs the lock.
func (r *router) guessable(port uint16) bool {
	return !r.found && r.ports[port] == unanswered && !r.spared[port]
}

// answers and undecided ask the fence anew each time, because it is set after Open.
func (l *Launcher) answers(to tracer.Destination) bool   { return l.Fence.site().answers(to) }
func (l *Launcher) undecided(to tracer.Destination) bool { return l.Fence.site().undecided(to) }
