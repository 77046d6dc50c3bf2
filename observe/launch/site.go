package launch

import (
	"context"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/tracer"
)

// site is where the programs behind a fence run: on this machine, as a step of a lab does, or in a sandbox. It holds all that differs between the two.
type site interface {
	// enclose puts a tested program behind the fence.
	enclose(l *Launcher, t *tracer.Options, i *instance)
	// guide is Fence.Guide.
	guide(ctx context.Context, t *tracer.Options) (done func())
	// needsTracer reports whether a helper command must never run without the tracer.
	needsTracer() bool
	view() confine.View

	// serves and way are Fence.Serves and Fence.Way for an address without a lead.
	serves(address string) bool
	way(address string) string
	// hiddenSockets returns the allowed Unix sockets that only the relay can reach.
	hiddenSockets() []string
	// yields reports whether a program must leave a port to an outsider, and closes the way there.
	yields(ctx context.Context, port uint16) bool

	// answers reports whether a program's connect has succeeded.
	answers(to tracer.Destination) bool
	// undecided reports whether the site is still waiting to hear which server the clients of an address expect.
	undecided(to tracer.Destination) bool
	// setbacks counts the connections that have failed only because their server was not ready.
	setbacks() int

	// shareAuthority gives a launcher the certificate authority of the site, if there is any.
	shareAuthority(t *trust) error
	// sharedMocks returns the mocks for a launcher that has none.
	sharedMocks() []*mocked
	// book returns the book for the requests of a launcher's tested program.
	book(l *Launcher) *mock.Book
}

// site works on a nil fence too.
func (f *Fence) site() site {
	if f != nil && f.Sandbox != nil {
		return inSandbox{f}
	}
	return unconfined{f}
}
