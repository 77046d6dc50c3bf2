package launch

import (
	"cmp"
	"context"
	"maps"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/decrypt"
	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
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

// inSandbox is the site of a fence that has a Sandbox.
type inSandbox struct{ fence *Fence }

func (inSandbox) needsTracer() bool               { return true }
func (s inSandbox) view() confine.View            { return s.fence.Sandbox.View() }
func (s inSandbox) serves(address string) bool    { return s.fence.Sandbox.Serves(canonical(address)) }
func (s inSandbox) setbacks() int                 { return s.fence.Sandbox.Setbacks() }
func (s inSandbox) shareAuthority(t *trust) error { return t.adopt(s.fence.Sandbox.Authority()) }
func (s inSandbox) sharedMocks() []*mocked        { return s.fence.Broker.mocked }
func (s inSandbox) book(*Launcher) *mock.Book     { return s.fence.Sandbox.Book() }

func (s inSandbox) answers(to tracer.Destination) bool {
	if s.fence.permits(to) {
		return true
	}
	r := s.route(to)
	return !r.Refuse && !r.To.IsValid()
}

func (s inSandbox) undecided(to tracer.Destination) bool {
	return !s.fence.permits(to) && s.route(to).To.IsValid()
}

// way leads a refused address to port 0, on which no socket can listen.
func (s inSandbox) way(address string) string {
	f := s.fence
	if port, moved := f.movedTo(address); moved {
		host, _, _ := net.SplitHostPort(address) // movedTo has read it
		return f.Listener(net.JoinHostPort(host, strconv.Itoa(int(port))))
	}
	if f.Knows(address) {
		if actual := f.Listener(address); actual != address {
			return actual
		}
		return ""
	}
	r := f.Sandbox.Route(canonical(address), portOf(address))
	if !r.Refuse && !r.To.IsValid() {
		return ""
	}
	return loopback(r.To.Port()).String()
}

func (s inSandbox) enclose(l *Launcher, t *tracer.Options, i *instance) {
	f, toBroker, greetsBroker := s.fence, t.Route, t.Greet
	f.Sandbox.Confine(t)
	i.relay.Way = f.Way
	t.Rules.MaySend, t.Rules.MovedPort = f.Knows, f.moved.running
	if follow := t.Rules.Follow; follow != nil {
		t.Rules.Follow = func(server, connection string) *decrypt.Stream {
			stream, _ := i.streams.LoadOrStore(connection, follow(server, connection))
			return stream.(*decrypt.Stream)
		}
	}
	t.Bound = func(address string) {
		f.note(&f.own, listener(address))
		f.note(&f.exact, address)
		if f.Listening != nil {
			f.Listening(listener(address))
		}
	}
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
		return s.route(to)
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

func (s inSandbox) route(to tracer.Destination) tracer.Route {
	f := s.fence
	address := addressOf(to)
	if f.runs(address) || f.runs(nameOf(to)) {
		f.visits.Add(1)
	}
	actual, narrowed := f.narrowed(to.Addr)
	switch port, moved := f.movedTo(address); {
	case moved:
		return tracer.Route{To: loopback(port), Server: loopback(to.Addr.Port()).String()}
	case to.Path != "" && f.has(&f.allowed, nameOf(to)):
		return tracer.Route{Server: nameOf(to)} // as the relay knows it
	case narrowed && f.Knows(address):
		return cmp.Or(f.route(to), tracer.Route{To: actual, Server: address})
	case f.Knows(address), f.has(&f.allowed, nameOf(to)):
		return f.route(to)
	case f.has(&f.relays, canonical(address)):
		return tracer.Route{Refuse: true}
	default:
		return f.Sandbox.Route(nameOf(to), portOf(address))
	}
}

// guide gives the command the broker and the mocks of the fence's launcher.
func (s inSandbox) guide(ctx context.Context, t *tracer.Options) (done func()) {
	l := s.fence.Broker
	i, bound := l.newInstance(ctx, Options{}), t.Bound
	// Without the CA file or a mock, the command is confined all the same, and reports its own error.
	if escorted := t.Route != nil; !escorted {
		if command, env, err := l.trusting(&l.trust, t.Command, t.Env); err == nil {
			t.Command, t.Env = command, env
		}
	}
	t.Route, t.Greet = l.route, l.greet
	if s.enclose(l, t, i); bound != nil {
		t.Bound = bound
	}
	_ = l.serveMocks(ctx, t, i, Options{})
	return i.close
}

// hiddenSockets returns all allowed sockets, because an overlay hides them.
func (s inSandbox) hiddenSockets() []string {
	f := s.fence
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.DeleteFunc(slices.Collect(maps.Keys(f.allowed)), func(address string) bool { return !isSocket(address) })
}

// yields looks for a listener outside the sandbox. With SO_REUSEPORT, the user's own instance of the program would
// otherwise get some of the test's requests.
func (s inSandbox) yields(ctx context.Context, port uint16) bool {
	f := s.fence
	address := listener(loopback(port).String())
	if !f.Sandbox.MovesPorts() {
		conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", address)
		if err != nil {
			return false
		}
		_ = conn.Close() // nothing was written
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.own, address)
	return true
}
