package launch

import (
	"context"

	"github.com/mqlab/mqlab/gate/relay"
	"github.com/mqlab/mqlab/gate/tracer"
)

// Guide makes a helper command, such as a probe, follow the leads. The fence refuses none of the
// command's connections, except in a sandbox. Call the returned function after the command has ended.
func (f *Fence) Guide(ctx context.Context, t *tracer.Options) (done func()) {
	if f.sandboxed() {
		return f.guideInside(ctx, t)
	}
	r := relay.New(ctx, nil)
	r.Way, t.Relay = f.Way, r.Open
	route, greet := t.Route, t.Greet // of Escort
	escorted := func(to tracer.Destination) bool { return route != nil && to.Path == "" && !f.Serves(addressOf(to)) }
	t.Route = func(to tracer.Destination) tracer.Route {
		if escorted(to) {
			return route(to)
		}
		return f.longWay(f.route(to))
	}
	t.RouteSocket = t.Route
	t.Greet = func(to tracer.Destination, data []byte) bool { return !escorted(to) || greet(to, data) }
	return r.Close
}

// route returns the route to one of mqlab's servers, or the zero value.
func (f *Fence) route(to tracer.Destination) tracer.Route {
	way, led := f.lead(addressOf(to))
	switch {
	case !led:
		return tracer.Route{}
	case to.Path != "":
		return tracer.Route{To: way, Server: to.Path}
	}
	// A host may have many addresses, but a moment needs the same target in every run.
	return tracer.Route{To: way, Server: loopback(to.Addr.Port()).String()}
}

// enclose puts a program behind the launcher's fence.
func (l *Launcher) enclose(t *tracer.Options, i *instance) {
	f, route, greet := l.Fence, t.Route, t.Greet
	if f == nil {
		return
	}
	if f.sandboxed() {
		l.confine(t, i)
		return
	}
	// The router must not take such a connection for a search for the broker.
	settled := func(to tracer.Destination) bool {
		return f.Serves(addressOf(to)) || l.protocol.Absent() && f.Closed && f.permits(to)
	}
	i.relay.Way = f.Way
	t.Relay = func(server string) string {
		address := i.relay.Open(server)
		f.note(&f.relays, canonical(address))
		return address
	}
	t.Bound = func(address string) { f.note(&f.own, listener(address)) }
	t.Route = func(to tracer.Destination) (r tracer.Route) {
		if settled(to) {
			return f.route(to)
		}
		if to.Path == "" {
			r = route(to)
		}
		r.Refuse = !r.To.IsValid() && f.bars(to) || r.Refuse
		return r
	}
	t.RouteSocket = t.Route
	t.Greet = func(to tracer.Destination, data []byte) bool {
		if f.diverts(to, data) {
			l.learn()
			return false
		}
		return !to.Routed && settled(to) || greet(to, data)
	}
}
