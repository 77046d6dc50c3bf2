package launch

import (
	"context"

	"github.com/mqlab/mqlab/observe/tracer"
)

// Guide makes a helper command, such as a probe, follow the leads. The fence refuses none of the
// command's connections, except in a sandbox. Call the returned function after the command has ended.
func (f *Fence) Guide(ctx context.Context, t *tracer.Options) (done func()) {
	return f.site().guide(ctx, t)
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
