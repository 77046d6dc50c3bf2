package launch

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
)

// use is the purpose of a port.
type use int

const (
	unanswered use = iota // the program has connected and sent nothing, perhaps because no server listens
	guessed               // leads to the proxy until the first bytes show the protocol
	forBroker
	forOthers
	denied  // another service of a broker, such as the management API
	foreign // a broker that the proxy does not stand before
)

// router decides where the connections of traced programs lead.
type router struct {
	protocol  wire.Protocol
	others    foreigners
	proxy     func() []int // the proxy's ports; the first port leads to the broker's address
	answers   func(tracer.Destination) bool
	undecided func(tracer.Destination) bool // Guess leaves these addresses for later; may be nil
	// Guessed is called with each port that Guess leads to the proxy. It may be nil.
	Guessed func(port uint16)

	mu      sync.Mutex
	ports   map[uint16]use
	tried   map[uint16][]tracer.Destination // the unanswered ports that Guess has not checked
	spared  map[uint16]bool
	routed  int    // connections that were led to the proxy
	found   bool   // one of them is known to be for the broker
	used    uint16 // see UsedPort
	learned int
	sought  int
	hosts   map[string]bool // the names and addresses under which programs look for the broker
}

func newRouter(p wire.Protocol, proxy func() []int) *router {
	return &router{protocol: p, others: foreignersOf(p), proxy: proxy, hosts: map[string]bool{},
		tried: map[uint16][]tracer.Destination{}, spared: map[uint16]bool{},
		ports: map[uint16]use{uint16(p.Port): forBroker, uint16(p.Secure): forBroker}}
}

func (r *router) route(to tracer.Destination) tracer.Route {
	r.mu.Lock()
	defer r.mu.Unlock()
	port := to.Addr.Port()
	if slices.Contains(r.protocol.Beside, int(port)) {
		r.ports[port] = denied
		return tracer.Route{Refuse: true}
	}
	own := r.proxy()
	way := own[0]
	if slices.Contains(own, int(port)) {
		r.ports[port], way = forBroker, int(port)
	}
	if other, is := r.others.listen(port); is && r.ports[port] != forBroker {
		r.refuse(port, other)
	}
	switch r.ports[port] {
	case foreign:
		return tracer.Route{Refuse: true}
	case forBroker, guessed:
		r.routed++
		if r.ports[port] == forBroker {
			r.find(port)
		}
		r.hosts[to.Addr.Addr().String()], r.hosts[to.Name] = true, true
		short, _, _ := strings.Cut(to.Name, ".") // without the resolver's search domain
		r.hosts[short] = true
		return tracer.Route{To: loopback(uint16(way))}
	case unanswered:
		if !slices.Contains(r.tried[port], to) {
			r.tried[port] = append(r.tried[port], to)
		}
	}
	return tracer.Route{}
}

// greet refuses the broker's protocol on every connection that does not lead to the proxy.
func (r *router) greet(to tracer.Destination, data []byte) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	port := to.Addr.Port()
	greets := r.protocol.Greets(data) || r.unfollowed(port, data) || r.encrypted(port, data)
	switch other, isForeign := r.others.greeted(port, data); {
	case greets:
		r.ports[port] = forBroker
		if to.Routed {
			r.find(port)
		}
	case r.ports[port] == forBroker && !r.protocol.Absent():
		return true // the proxy explains why it cannot follow
	case isForeign:
		r.refuse(port, other)
		return false
	case to.Routed && len(data) <= tracer.Preamble:
		return true // too early to tell
	default:
		r.ports[port] = forOthers
	}
	if greets != to.Routed {
		r.learned++
	}
	return greets == to.Routed
}

// find notes that the program has found its broker, and takes back the guesses about other ports.
func (r *router) find(port uint16) {
	if isProxys := slices.Contains(r.proxy(), int(port)); !r.found && !isProxys {
		r.used = port
	}
	r.found = true
	maps.DeleteFunc(r.ports, func(_ uint16, u use) bool { return u == guessed })
}

func (r *router) refuse(port uint16, other wire.Protocol) {
	if r.ports[port] = foreign; r.sought == 0 && other.Tap != nil {
		r.sought = other.Port
	}
}

// UsedPort returns the port at which the program has first found its broker. It is 0 if mqlab has given it the address.
func (r *router) UsedPort() uint16 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.used
}

// Sought returns the usual port of the first other product that the program has tried to reach, or 0.
func (r *router) Sought() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sought
}

// unfollowed reports whether the program tries the broker's second protocol. A program that has
// found its broker is talking to another service.
func (r *router) unfollowed(port uint16, data []byte) bool {
	searching := !r.found || r.ports[port] == guessed
	return searching && r.protocol.Unfollowed != nil && r.protocol.Unfollowed(int(port), data)
}

// encrypted reports whether a TLS handshake is probably meant for the broker.
func (r *router) encrypted(port uint16, data []byte) bool {
	const https = 443
	unclaimed := r.ports[port] == guessed && port != https
	return wire.IsTLS(data) && (unclaimed || slices.Contains(r.protocol.OftenSecure, int(port)))
}

func (r *router) brokerHosts() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Sorted(maps.Keys(r.hosts))
}

func (r *router) learn() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.learned++
}

// Learned counts the discoveries that call for a new start of the program: a connection has led
// to the wrong server, or the program needs mqlab's CA file.
func (r *router) Learned() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.learned
}

// Denied returns the ports of the broker's other services that the program has tried.
func (r *router) Denied() []uint16 { return r.portsFor(denied) }

// Foreign returns the ports on which the program has tried to reach another broker or protocol.
func (r *router) Foreign() []uint16 { return r.portsFor(foreign) }

func (r *router) portsFor(u use) []uint16 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.ports)), func(port uint16) bool { return r.ports[port] != u })
}

// Learned counts the discoveries that call for a new start of the program: a connection has led to the wrong server
// or has waited too long for the sandbox, or the program needs mqlab's CA file.
func (l *Launcher) Learned() int { return l.Fence.site().setbacks() + l.router.Learned() }

// BrokerPorts returns the ports at which the programs have looked for their broker, without those of the proxy.
func (l *Launcher) BrokerPorts() (ports []uint16) {
	own := l.Ports()
	l.mu.Lock()
	defer l.mu.Unlock()
	for port, use := range l.ports {
		if use == forBroker && !slices.Contains(own, int(port)) {
			ports = append(ports, port)
		}
	}
	return ports
}

// ExpectBrokerAt takes the BrokerPorts of an earlier launcher.
func (l *Launcher) ExpectBrokerAt(ports []uint16) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, port := range ports {
		l.ports[port] = forBroker
	}
}
