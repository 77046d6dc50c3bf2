package launch

import (
	"context"
	"net"
	"time"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/relay"
	"github.com/mqlab/mqlab/observe/tracer"
)

// knockTimeout is the time after which an address counts as unreachable.
const knockTimeout = time.Second

// unconfined is the site of programs that use the files and the network of this machine. The fence may be nil.
type unconfined struct{ fence *Fence }

func (unconfined) needsTracer() bool                   { return false }
func (unconfined) view() confine.View                  { return confine.View{} }
func (unconfined) serves(string) bool                  { return false }
func (unconfined) way(string) string                   { return "" }
func (unconfined) hiddenSockets() []string             { return nil }
func (unconfined) yields(context.Context, uint16) bool { return false }
func (unconfined) undecided(tracer.Destination) bool   { return false }
func (unconfined) setbacks() int                       { return 0 }
func (unconfined) shareAuthority(*trust) error         { return nil }
func (unconfined) sharedMocks() []*mocked              { return nil }
func (unconfined) book(l *Launcher) *mock.Book         { return &l.book }

func (p unconfined) enclose(l *Launcher, t *tracer.Options, i *instance) {
	f, route, greet := p.fence, t.Route, t.Greet
	if f == nil {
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
		return !to.Routed && settled(to) || greet(to, data)
	}
}

func (p unconfined) guide(ctx context.Context, t *tracer.Options) (done func()) {
	f, r := p.fence, relay.New(ctx, nil)
	r.Way, t.Relay = f.Way, r.Open
	route, greet := t.Route, t.Greet // of Escort
	escorted := func(to tracer.Destination) bool { return route != nil && to.Path == "" && !f.Serves(addressOf(to)) }
	t.Route = func(to tracer.Destination) tracer.Route {
		if escorted(to) {
			return route(to)
		}
		return f.route(to)
	}
	t.RouteSocket = t.Route
	t.Greet = func(to tracer.Destination, data []byte) bool { return !escorted(to) || greet(to, data) }
	return r.Close
}

// answers tries the same address, unless it is the program's own. Most clients connect without blocking, so the
// tracer does not see the result.
func (p unconfined) answers(to tracer.Destination) bool {
	f := p.fence
	if to.Name != "" || f != nil && f.Closed && !f.permits(to) {
		return false
	}
	if f != nil && f.owns(to) {
		return true // the program might accept our connection instead of its own
	}
	conn, err := (&net.Dialer{Timeout: knockTimeout}).DialContext(context.Background(), "tcp", to.Addr.String())
	if err == nil {
		conn.Close() //nolint:errcheck // nothing was written
	}
	return err == nil
}
