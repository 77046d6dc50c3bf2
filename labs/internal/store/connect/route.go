package connect

import (
	"context"
	"net"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/mqlab/mqlab/gate/launch"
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
	lead := func(host *string, port *uint16) {
		_, address := pgconn.NetworkAddress(*host, *port)
		if to, err := net.ResolveTCPAddr("tcp", r.fence.Way(address)); err == nil && to.Port != 0 {
			*host, *port = to.IP.String(), uint16(to.Port)
		}
	}
	lead(&c.Host, &c.Port)
	for _, other := range c.Fallbacks {
		lead(&other.Host, &other.Port)
	}
}
