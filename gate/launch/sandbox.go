package launch

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/mock"
	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/internal/confine"
	"github.com/mqlab/mqlab/internal/decrypt"
	"github.com/mqlab/mqlab/internal/operation"
)

// Sandbox is the private world behind a closed fence. Only mqlab implements it, so it may get further methods.
type Sandbox interface {
	// Confine gives a command its rules, and adapts its arguments and variables.
	Confine(t *tracer.Options)
	View() confine.View
	// Route takes each HOST:PORT or socket that the fence does not know. port is that of the address, or that of the
	// server which usually has such a socket. Route must not block.
	Route(address string, port uint16) tracer.Route
	// Greet reports whether a connection may go on after its first bytes.
	Greet(address string, first []byte) bool
	// Serves reports whether a private database stands in for an address.
	Serves(address string) bool
	// Setbacks counts the connections that have failed only because their server was not ready. It waits for the
	// servers that are starting.
	Setbacks() int
	// MovesPorts reports whether the program must leave its usual ports alone.
	MovesPorts() bool
	// Authority signs all certificates. Book gets the requests of the tested program to its mocks.
	Authority() *wire.Authority
	Book() *mock.Book
}

func (f *Fence) sandboxed() bool { return f != nil && f.Sandbox != nil }

// View returns the files as the programs behind the fence see them.
func (f *Fence) View() confine.View {
	if !f.sandboxed() {
		return confine.View{}
	}
	return f.Sandbox.View()
}

// Knows reports whether an address is allowed, or belongs to one of the programs or to a server of Lead or Serve.
func (f *Fence) Knows(address string) bool {
	return f.runs(address) || f.has(&f.allowed, canonical(address)) || f.owns(destinationOf(address))
}

func destinationOf(address string) tracer.Destination {
	if isSocket(address) {
		return tracer.Destination{Path: address}
	}
	addr, _ := netip.ParseAddrPort(strings.Replace(canonical(address), "localhost:", "127.0.0.1:", 1)) // a name is not local
	return tracer.Destination{Addr: addr}
}

// sandboxWay is Way in a sandbox. A refused address leads to port 0, on which no socket can listen.
func (f *Fence) sandboxWay(address string) string {
	if f.Knows(address) {
		return ""
	}
	r := f.Sandbox.Route(canonical(address), portOf(address))
	if !r.Refuse && !r.To.IsValid() {
		return ""
	}
	return loopback(r.To.Port()).String()
}

// confine is enclose for a sandbox.
func (l *Launcher) confine(t *tracer.Options, i *instance) {
	f, toBroker, greetsBroker := l.Fence, t.Route, t.Greet
	f.Sandbox.Confine(t)
	i.relay.Way = f.Way
	t.Rules.MaySend = f.Knows
	if follow := t.Rules.Follow; follow != nil {
		t.Rules.Follow = func(server, connection string) *decrypt.Stream {
			stream, _ := i.streams.LoadOrStore(connection, follow(server, connection))
			return stream.(*decrypt.Stream)
		}
	}
	t.Bound = func(address string) { f.note(&f.own, listener(address)) }
	t.Relay = func(server string) string {
		if inside := isSocket(server) && f.Way(server) == ""; inside && !f.has(&f.allowed, canonical(server)) {
			return "" // for mqlab, the same path may be the user's socket
		}
		address := i.relay.Open(server)
		f.note(&f.relays, canonical(address))
		return address
	}
	t.Route = func(to tracer.Destination) tracer.Route {
		if l.maySeekBroker(to) {
			if r := toBroker(to); r != (tracer.Route{}) {
				return r
			}
		}
		return f.sandboxRoute(to)
	}
	t.RouteSocket = t.Route
	t.Greet = func(to tracer.Destination, data []byte) bool {
		// Only the sandbox can look into TLS. The router must not conclude that the port has no broker.
		hidden := wire.IsTLS(data) && !slices.Contains(l.protocol.OftenSecure, int(to.Addr.Port()))
		if asksRouter := to.Routed || l.maySeekBroker(to) && !hidden; asksRouter && !greetsBroker(to, data) {
			return false
		}
		return to.Routed || f.permits(to) || f.Sandbox.Greet(nameOf(to), data)
	}
}

func (l *Launcher) maySeekBroker(to tracer.Destination) bool {
	f := l.Fence
	if to.Path != "" || f.Serves(addressOf(to)) || f.Serves(nameOf(to)) {
		return false
	}
	return !l.protocol.Absent() || !f.permits(to)
}

func (f *Fence) sandboxRoute(to tracer.Destination) tracer.Route {
	switch address := addressOf(to); {
	case to.Path != "" && f.has(&f.allowed, nameOf(to)):
		return tracer.Route{Server: nameOf(to)} // as the relay knows it
	case f.Knows(address), f.has(&f.allowed, nameOf(to)):
		return f.route(to)
	case f.has(&f.relays, canonical(address)):
		return tracer.Route{Refuse: true}
	default:
		return f.Sandbox.Route(nameOf(to), portOf(address))
	}
}

// guideInside is Guide in a sandbox. The command gets the broker and the mocks of the fence's launcher.
func (f *Fence) guideInside(ctx context.Context, t *tracer.Options) (done func()) {
	l := f.Broker
	i, bound := l.newInstance(ctx, Options{}), t.Bound
	// Without the CA file or a mock, the command is confined all the same, and reports its own error.
	if escorted := t.Route != nil; !escorted {
		if command, env, err := l.trusting(t.Command, t.Env); err == nil {
			t.Command, t.Env = command, env
		}
	}
	t.Route, t.Greet = l.route, l.greet
	if l.confine(t, i); bound != nil {
		t.Bound = bound
	}
	_ = l.serveMocks(ctx, t, i, Options{})
	return i.close
}

// trusting returns the command and the environment with which a program trusts mqlab's certificates.
func (l *Launcher) trusting(command, env []string) (_, _ []string, err error) {
	if l.Fence.sandboxed() {
		if err := l.trust.adopt(l.Fence.Sandbox.Authority()); err != nil {
			return nil, nil, err
		}
	}
	return l.trust.apply(command, env)
}

// Learned counts the discoveries that call for a new start of the program: a connection has led to the wrong server
// or has waited too long for the sandbox, or the program needs mqlab's CA file.
func (l *Launcher) Learned() int {
	if l.Fence.sandboxed() {
		return l.Fence.Sandbox.Setbacks() + l.router.Learned()
	}
	return l.router.Learned()
}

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

// mockBook returns the book of the tested program.
func (l *Launcher) mockBook() *mock.Book {
	if l.Fence.sandboxed() {
		return l.Fence.Sandbox.Book()
	}
	return &l.book
}

// stream returns the reader of a connection's TLS, or nil.
func (i *instance) stream(connection string) *decrypt.Stream {
	found, _ := i.streams.Load(connection)
	s, _ := found.(*decrypt.Stream)
	return s
}

// substitute replaces a request in the relay, or else where its TLS ends.
func (i *instance) substitute(c tracer.Change, s operation.Substitute) bool {
	stream := i.stream(c.Connection)
	switch encrypted := stream.Encrypted(); {
	case encrypted == nil:
		return i.relay.Substitute(c.Relay, c.Data, s)
	case s.Request == nil && s.Answer == nil:
		return i.relay.Substitute(c.Relay, encrypted, s)
	}
	return stream.Substitute(s)
}

func (f *Fence) allowedSockets() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.DeleteFunc(slices.Collect(maps.Keys(f.allowed)), func(address string) bool { return !isSocket(address) })
}

// mocks returns the launcher's own mocks, or else those that all commands in a sandbox share.
func (l *Launcher) mocks() []*mocked {
	if l.mocked == nil && l.Fence.sandboxed() {
		return l.Fence.Broker.mocked
	}
	return l.mocked
}
