package network

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/mqlab/mqlab/internal/freeport"
	"github.com/mqlab/mqlab/sandbox/database"
	"github.com/mqlab/mqlab/sandbox/registry"
	"github.com/mqlab/mqlab/scenario"
)

// endpoint listens instead of a server.
type endpoint struct {
	network           *Network
	address, original string // see identity
	port              uint16
	listener          net.Listener

	server   atomic.Pointer[database.Server]   // nil unless a client has looked for a database
	registry atomic.Pointer[registry.Registry] // likewise for a schema registry
	refused  atomic.Bool
	quiet    atomic.Bool // the clients send telemetry
	silent   atomic.Bool // the clients wait for a greeting
	early    atomic.Bool // the clients connect long before they speak, and need no greeting
	trusted  atomic.Bool // a client has accepted the certificate
}

func (e *endpoint) listen() (err error) {
	n := e.network
	if e.listener, err = freeport.Listen(n.ctx); err == nil {
		n.tasks.Go(func() { database.Accept(n.ctx, e.listener, e.serve) })
	}
	return err
}

// expect decides early, if a URL of the test or the port tells the protocol.
func (e *endpoint) expect(address string) {
	n := e.network
	// A client of PostgreSQL speaks at once, so it needs no hint from a variable, which may be outdated.
	hints := slices.DeleteFunc(n.Logins.URLs(), func(u database.URL) bool { return u.Kind == scenario.ProbePostgres })
	for _, u := range slices.Concat((&database.Logins{Probes: n.Logins.Probes}).URLs(), hints) {
		if u.Server() == address || u.Server() == e.address {
			e.become(u.Kind)
		}
	}
	for _, kind := range database.Kinds() {
		if database.UsualPort(kind) == e.port {
			e.become(kind)
		}
	}
	e.refused.Store(e.server.Load() == nil && isMockPort(e.port))
}

// become puts a server behind the endpoint, unless it has one.
func (e *endpoint) become(kind scenario.ProbeKind) {
	e.server.CompareAndSwap(nil, e.newServer(kind))
	e.refused.Store(false)
}

// newServer makes no copy of a product that --server names, whatever the port.
func (e *endpoint) newServer(kind scenario.ProbeKind) *database.Server {
	n := e.network
	c := database.Config{Kind: kind, Address: e.address, Original: e.original, Logins: n.Logins, Owner: owner{n}}
	if s, declared := n.declared(database.UsualPort(kind)); declared {
		c.Original, c.Declared, c.Settings = "", true, strings.Fields(s.Settings)
	}
	return database.New(c)
}

func (e *endpoint) refuse() {
	if e.refused.Store(true); !e.quiet.Load() {
		e.network.Refused(e.address, advice(e.address, e.port, e.silent.Load()))
	}
}

func (e *endpoint) serve(c *database.Client) {
	n := e.network
	switch uid, err := peerUser(c.Conn); {
	case err != nil:
		n.Fail(fmt.Errorf("find the user behind a connection to a private server: %w", err))
		return
	case uid == departed: // its last requests count, and it can read no answer
	default:
		if _, known := n.users.Load(uid); !known {
			return
		}
	}
	c.Secure, c.SetBack = e.secure, func() { n.setbacks.Add(1) }
	if e.hear(c); e.server.Load() != nil || e.identify(c) {
		e.server.Load().Serve(n.ctx, c)
	} else if r := e.registry.Load(); r != nil {
		r.Serve(n.ctx, c)
	}
}

// hear waits for a client that speaks first. Its bytes count for more than the URL or the port that expect has seen.
func (e *endpoint) hear(c *database.Client) {
	expected := e.server.Load()
	switch {
	case expected == nil && e.early.Load(), e.registry.Load() != nil:
		c.FirstBytes()
	case expected == nil, expected.Kind == scenario.ProbeMySQL, expected.Used():
	default:
		if kind, _ := database.KindOf(c.FirstBytes()); kind != "" && kind != expected.Kind && !expected.Used() {
			e.server.CompareAndSwap(expected, e.newServer(kind))
		}
	}
}

// identify reports whether the connection can go on to a server.
func (e *endpoint) identify(c *database.Client) bool {
	n := e.network
	defer owner{n}.Preparing()(nil)
	kind, err := c.Identify(n.ctx, n.Clock().Idle)
	switch {
	case kind != "":
		e.become(kind)
	case e.registry.Load() != nil, !c.Greeted() && registry.Addressed(c.FirstBytes()):
		e.becomeRegistry()
		return false
	case errors.Is(err, database.ErrNotListening):
		e.early.Store(true)
		n.Refused(e.address, "its client was silent; a database stands in if the next one asks for it, or else "+advice(e.address, e.port, false))
	case errors.Is(err, database.ErrOther) && e.server.Load() == nil && n.ctx.Err() == nil:
		e.silent.Store(c.Greeted())
		e.refuse()
	}
	return err == nil
}

// secure ends a client's TLS. A client that pins its CA sends an alert, or hangs up without a word.
func (e *endpoint) secure(ctx context.Context, client net.Conn) (net.Conn, error) {
	n := e.network
	conn, err := n.keys.Accept(ctx, client, func(serverName string) (*tls.Certificate, error) {
		return n.authority.Issue(append(e.hosts(), serverName)...)
	})
	if err == nil {
		conn, err = database.AwaitData(conn)
	}
	server := e.server.Load()
	if err == nil {
		e.trusted.Store(true)
	} else if server != nil && !e.trusted.Load() && ctx.Err() == nil {
		const cure = "does not accept mqlab's certificate for %s; pass ${broker.ca} as its CA file, or ${broker.truststore} as its " +
			"Java trust store (password changeit), as in --env 'PGSSLROOTCERT=${broker.ca}', " +
			"or turn off its TLS, as in --env PGSSLMODE=disable"
		if strings.Contains(err.Error(), "tls: ") {
			n.Fail(fmt.Errorf("the program "+cure+": %w", e.address, err))
		} else {
			n.Note(string(server.Kind), fmt.Sprintf("a client has hung up during TLS, so perhaps it "+cure, e.address))
		}
	}
	return conn, err
}

// hosts returns the names under which programs know the endpoint.
func (e *endpoint) hosts() (hosts []string) {
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	for address, other := range e.network.endpoints {
		if host, _, err := net.SplitHostPort(address); other == e && err == nil {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// departed is the user of a client that has closed its socket.
const departed = -1
