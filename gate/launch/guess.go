package launch

import (
	"context"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/tracer"
)

// knockTimeout is the time after which an address counts as unreachable.
const knockTimeout = time.Second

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

// undecided reports whether the sandbox is still waiting to hear which server the clients of an address expect.
func (l *Launcher) undecided(to tracer.Destination) bool {
	f := l.Fence
	return f.sandboxed() && !f.permits(to) && f.sandboxRoute(to).To.IsValid()
}

// answers reports whether the program's connect has succeeded. Most clients connect without blocking, so the
// tracer does not see the result, and mqlab has to try the same address, unless it is the program's own.
func (l *Launcher) answers(to tracer.Destination) bool {
	if l.Fence.sandboxed() {
		return l.Fence.permits(to) || l.Fence.sandboxRoute(to) == tracer.Route{}
	}
	if to.Name != "" || l.Fence != nil && l.Fence.Closed && !l.Fence.permits(to) {
		return false
	}
	if l.Fence != nil && l.Fence.owns(to) {
		return true // the program might accept our connection in place of its own
	}
	conn, err := (&net.Dialer{Timeout: knockTimeout}).DialContext(context.Background(), "tcp", to.Addr.String())
	if err == nil {
		conn.Close() //nolint:errcheck // nothing was written
	}
	return err == nil
}
