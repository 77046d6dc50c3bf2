package probe

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/url"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/redis/go-redis/v9"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// passage is the way from a probe to the servers of a test. The zero value is the direct way.
type passage struct {
	connect.Route
	fence *launch.Fence
	clock *tracer.Clock
	env   []string
}

type passageKey struct{}

// Through returns a context in which probes and seeds follow the leads of a fence. A command gets the
// additional variables env. It runs on the clock if the fence has leads. All three may be nil.
func Through(ctx context.Context, fence *launch.Fence, clock *tracer.Clock, env []string) context.Context {
	ctx = connect.Through(ctx, fence)
	return context.WithValue(ctx, passageKey{}, passage{connect.RouteOf(ctx), fence, clock, env})
}

func passageOf(ctx context.Context) passage {
	p, _ := ctx.Value(passageKey{}).(passage)
	return p
}

func viewOf(ctx context.Context) confine.View { return passageOf(ctx).fence.View() }

func (p passage) httpClient() *http.Client {
	if p.fence == nil {
		return http.DefaultClient
	}
	proxy := func(r *http.Request) (*url.URL, error) {
		if p.fence.Way(httpAddress(r.URL)) != "" {
			return nil, nil
		}
		return http.ProxyFromEnvironment(r)
	}
	return &http.Client{Transport: &http.Transport{Proxy: proxy, DialContext: p.DialContext, DisableKeepAlives: true}}
}

func httpAddress(u *url.URL) string {
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme]))
}

// Addresses returns the servers of a probe, each as HOST:PORT or as the path of a socket. A command,
// a file and a wrong address have none.
func Addresses(p scenario.Probe) (all []string) {
	switch p.Kind {
	case scenario.ProbePostgres:
		return postgresAddresses(p.Target)
	case scenario.ProbeRedis:
		if o, err := redis.ParseURL(p.Target); err == nil {
			all = append(all, o.Addr)
		}
	case scenario.ProbeMySQL, scenario.ProbeHTTP:
		if u, err := url.Parse(p.Target); err == nil && p.Kind == scenario.ProbeHTTP {
			all = append(all, httpAddress(u))
		} else if err == nil {
			_, address := connect.MySQLAddress(u)
			all = append(all, address)
		}
	case scenario.ProbeMongo:
		for _, host := range options.Client().ApplyURI(p.Target).Hosts {
			if _, _, err := net.SplitHostPort(host); err != nil && host[0] != '/' {
				host += ":27017"
			}
			all = append(all, host)
		}
	}
	return all
}

// Servers returns the addresses of all probes of a test.
func Servers(t *scenario.Test) (all []string) {
	for _, text := range t.Probes() {
		p, _ := scenario.ParseProbe(text) // a wrong probe has no address
		all = append(all, Addresses(p)...)
	}
	return all
}

func postgresAddresses(target string) (all []string) {
	c, err := pgconn.ParseConfig(target)
	if err != nil {
		return nil
	}
	for _, server := range append(c.Fallbacks, &pgconn.FallbackConfig{Host: c.Host, Port: c.Port}) {
		_, address := pgconn.NetworkAddress(server.Host, server.Port)
		all = append(all, address)
	}
	return distinct(all)
}
