// Package network decides where the connections in a sandbox end. Each address that a program tries gets a listener of
// mqlab. If the client turns out to look for a database, a private server stands behind that listener from then on.
// Any other address is refused. The real server never gets the connection.
package network

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/observe/decrypt"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/database"
	"github.com/mqlab/mqlab/sandbox/project"
	"github.com/mqlab/mqlab/sandbox/registry"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// Config describes a network.
type Config struct {
	Logins   *database.Logins
	Declared []scenario.Server // the databases of --server, which take all hosts on their ports
	Registry string            // the URL of the schema registry to copy; may be empty
	Clock    func() *tracer.Clock
	// Reached names the neighbours of a container that have no database, and so get their connections.
	Reached []string

	// These functions are called from any goroutine.

	Note    func(subject, text string)
	Refused func(address, advice string)
	Fail    func(error)
	Login   func(*url.URL) // see database.Owner
}

// Network is the private side of a sandbox's connections.
type Network struct {
	Config
	authority *wire.Authority
	keys      decrypt.Keys
	ctx       context.Context // ends with Close
	stop      context.CancelFunc
	tasks     sync.WaitGroup
	users     sync.Map // the IDs under which programs have connected
	setbacks  atomic.Int32

	mu        sync.Mutex
	endpoints map[string]*endpoint // by each address that leads there
	preparing int
	prepared  *sync.Cond
}

// sharedAuthority serves all sandboxes, so that their programs can have the same trust store, which is slow to encode.
var sharedAuthority = sync.OnceValues(wire.NewAuthority)

// New returns a network without servers. The caller must call Close.
func New(ctx context.Context, c Config) (n *Network, err error) {
	n = &Network{Config: c, endpoints: map[string]*endpoint{}}
	if n.authority, err = sharedAuthority(); err != nil {
		return nil, err
	}
	n.prepared = sync.NewCond(&n.mu)
	n.ctx, n.stop = context.WithCancel(connect.Through(ctx, nil))
	n.Connecting(os.Geteuid())
	return n, nil
}

// Route implements launch.Sandbox.
func (n *Network) Route(address string, port uint16) tracer.Route {
	if database.IsPrivateSocket(address) {
		return tracer.Route{}
	}
	if s, reached := n.reaches(address, port); reached && s.Local {
		return tracer.Route{}
	} else if reached { // its IP address differs from test to test
		return tracer.Route{Server: s.Address(port)}
	}
	if n.find(address) == nil && needsNoMention(address) {
		return tracer.Route{Refuse: true}
	}
	if collector().MatchString(address) {
		n.Note("telemetry", fmt.Sprintf("%s is refused; if it does a part of the work, add --mock %[1]s", address))
		return tracer.Route{Refuse: true}
	}
	e, err := n.endpointFor(address, port)
	if err != nil {
		n.Fail(err)
		return tracer.Route{Refuse: true}
	}
	if e.refused.Load() {
		e.refuse()
		return tracer.Route{Refuse: true}
	}
	target := database.Target(e.address)
	if isSocket(address) {
		target = address
	}
	return tracer.Route{To: e.listener.Addr().(*net.TCPAddr).AddrPort(), Server: target}
}

// neighbour returns the container that has an address, if mqlab runs in one too.
func (n *Network) neighbour(address string) (project.Service, bool) {
	if in := project.InsideOf(n.ctx); in != nil {
		return in.Neighbour(n.ctx, address)
	}
	return project.Service{}, false
}

// reaches returns the neighbour that gets a connection. At localhost, only the port tells the services apart.
func (n *Network) reaches(address string, port uint16) (s project.Service, reached bool) {
	if _, declared := n.declared(port); declared || n.Reached == nil || n.find(address) != nil {
		return s, false
	}
	s, found := n.neighbour(address)
	if s.Local {
		isUsual := func(kind scenario.ProbeKind) bool { return database.UsualPort(kind) == port }
		return s, !slices.ContainsFunc(database.Kinds(), isUsual)
	}
	return s, found && slices.Contains(n.Reached, s.Name)
}

func (n *Network) declared(port uint16) (scenario.Server, bool) {
	if i := slices.IndexFunc(n.Declared, func(s scenario.Server) bool { return s.Port == int(port) }); i >= 0 {
		return n.Declared[i], true
	}
	return scenario.Server{}, false
}

func (n *Network) find(address string) *endpoint {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.endpoints[address]
}

func (n *Network) endpointFor(address string, port uint16) (*endpoint, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if e := n.endpoints[address]; e != nil {
		return e, nil
	}
	name, original := identity(n.ctx, address, port)
	if _, declared := n.declared(port); declared {
		name = local(port)
	} else if s, found := n.neighbour(address); found && !s.Local { // a service may have several names
		name, original = s.Address(port), s.Address(port)
	}
	e := n.endpoints[name]
	if e == nil {
		e = &endpoint{network: n, address: name, original: original, port: port}
		if err := e.listen(); err != nil {
			return nil, fmt.Errorf("open a port instead of %s: %w", address, err)
		}
		e.expect(address)
	}
	own := local(e.listener.Addr().(*net.TCPAddr).AddrPort().Port()) // a client may connect to its peer again, to cancel a query
	for _, alias := range []string{address, name, database.Target(name), own} {
		n.endpoints[alias] = e
	}
	return e, nil
}

// Greet implements launch.Sandbox.
func (n *Network) Greet(address string, first []byte) bool {
	e := n.find(address)
	if e == nil || e.server.Load() != nil {
		return true
	}
	if registry.Addressed(first) {
		e.becomeRegistry()
	}
	if e.registry.Load() != nil {
		return true
	}
	kind, err := database.KindOf(first)
	if err != nil {
		e.quiet.Store(telemetryRequest().Match(first))
		e.refuse()
	} else if kind != "" {
		e.become(kind)
	}
	return err == nil
}

// Server returns the private server for an address, or nil.
func (n *Network) Server(address string) *database.Server {
	if e := n.find(address); e != nil {
		return e.server.Load()
	}
	return nil
}

// Serves implements launch.Sandbox.
func (n *Network) Serves(address string) bool {
	return n.Server(address) != nil || n.IsRegistry(address)
}

// Authority implements launch.Sandbox.
func (n *Network) Authority() *wire.Authority { return n.authority }

// Follow is the function of confine.Rules.
func (n *Network) Follow(server, _ string) *decrypt.Stream {
	if n.find(server) == nil {
		return nil
	}
	return n.keys.Follow()
}

// Connecting is the function of confine.Rules. Only such users may connect to the private servers.
func (n *Network) Connecting(uid int) { n.users.Store(uid, true) }

// served returns the endpoints that have a server.
func (n *Network) served() (all []*endpoint) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for name, e := range n.endpoints {
		if name == e.address && e.server.Load() != nil {
			all = append(all, e)
		}
	}
	return all
}

// Servers returns the private servers in the order of their addresses.
func (n *Network) Servers() (all []*database.Server) {
	for _, e := range n.served() {
		all = append(all, e.server.Load())
	}
	slices.SortFunc(all, func(a, b *database.Server) int { return cmp.Compare(a.Address, b.Address) })
	return all
}

// Check returns an error if a server has ended by itself.
func (n *Network) Check() (err error) {
	for _, e := range n.served() {
		err = cmp.Or(err, e.server.Load().Check())
	}
	return err
}

// Close ends all connections and servers, and removes their data.
func (n *Network) Close() (err error) {
	n.stop()
	n.tasks.Wait()
	for _, e := range n.served() {
		err = errors.Join(err, e.server.Load().Close())
	}
	return err
}
