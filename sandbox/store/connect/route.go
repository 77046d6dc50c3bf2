package connect

import (
	"context"
	"crypto/tls"
	"net"
	"net/netip"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/scenario"
)

// Route is the way to the servers of a test. The zero value is the direct way.
type Route struct{ fence *launch.Fence }

type routeKey struct{}

// Through returns a context in which connections follow the leads of a fence, which may be nil.
func Through(ctx context.Context, fence *launch.Fence) context.Context {
	return context.WithValue(ctx, routeKey{}, Route{fence})
}

// RouteOf returns the route that Through has put into a context.
func RouteOf(ctx context.Context) Route {
	r, _ := ctx.Value(routeKey{}).(Route)
	return r
}

// lead returns the network and the address to dial.
func (r Route) lead(network, address string) (string, string) {
	if way := r.fence.Way(address); way != "" {
		return "tcp", way
	}
	return network, address
}

// DialContext is the dialer for MongoDB's client and for HTTP.
func (r Route) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	network, address = r.lead(network, address)
	return new(net.Dialer).DialContext(ctx, network, address)
}

// leadPostgres changes the addresses before the client looks up their names.
func (r Route) leadPostgres(c *pgx.ConnConfig) {
	lead := func(host *string, port *uint16, security **tls.Config) {
		_, address := pgconn.NetworkAddress(*host, *port)
		if to, err := netip.ParseAddrPort(r.fence.Way(address)); err == nil {
			*host, *port = to.Addr().String(), to.Port()
		}
		if r.skipsTLS(address) {
			*security = nil
		}
	}
	lead(&c.Host, &c.Port, &c.TLSConfig)
	for _, other := range c.Fallbacks {
		lead(&other.Host, &other.Port, &other.TLSConfig)
	}
}

// View returns the files as the tested program sees them.
func (r Route) View() confine.View { return r.fence.View() }

// Private returns mqlab's own login for a database on a server of a sandbox.
func (r Route) Private(server, database string) (scenario.Probe, bool) {
	type owner interface {
		Login(server, database string) (scenario.Probe, bool)
	}
	if r.fence != nil {
		if sandbox, ok := r.fence.Sandbox.(owner); ok {
			return sandbox.Login(server, database)
		}
	}
	return scenario.Probe{}, false
}

// skipsTLS reports whether an address leads to a private server, which has no certificate that the user's CA has signed.
func (r Route) skipsTLS(address string) bool {
	return r.fence != nil && r.fence.Sandbox != nil && r.fence.Way(address) != ""
}
