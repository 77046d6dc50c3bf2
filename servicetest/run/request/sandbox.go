package request

import (
	"context"
	"net/netip"
	"sync"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
)

// sandboxOf returns the fence of a guide whose requests must stay in a sandbox, or nil.
func sandboxOf(g Guide) *launch.Fence {
	if fenced, ok := g.(interface{ Fence() *launch.Fence }); ok && fenced.Fence().Sandbox != nil {
		return fenced.Fence()
	}
	return nil
}

// confineCommand puts a command into the guide's sandbox, if there is any. The service may open its port only while
// the guide waits, so the decision about a local port comes after that wait.
func confineCommand(ctx context.Context, t *tracer.Options, g Guide) (done func()) {
	f := sandboxOf(g)
	if f == nil {
		return func() {}
	}
	t.Route = nil
	done = f.Guide(ctx, t)
	t.Rules.MovedPort = nil // the guide chooses the instance
	relay, greet := t.Relay, t.Greet
	var followed sync.Map // the ports that have led to the service, which may listen on another
	t.Greet = func(to tracer.Destination, first []byte) bool {
		if _, toService := followed.Load(to.Addr.Port()); toService && to.Addr.Addr().IsLoopback() {
			return true
		}
		return greet(to, first)
	}
	t.Relay = func(server string) string {
		if to, err := netip.ParseAddrPort(server); err == nil && !f.Serves(server) {
			if service := netip.AddrPortFrom(to.Addr(), g.Connect(to)).String(); f.Knows(service) {
				followed.Store(to.Port(), true)
				return service
			}
		}
		return relay(server)
	}
	return done
}
