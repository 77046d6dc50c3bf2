package launch

import "github.com/mqlab/mqlab/gate/tracer"

// detour is a second way to one of mqlab's servers.
type detour struct {
	to     uint16
	needed func(greeting []byte) bool
}

// diverts reports whether a greeting needs a detour that was not in use.
func (f *Fence) diverts(to tracer.Destination, greeting []byte) bool {
	f.mu.Lock()
	d, found := f.detours[f.leads[to.Addr.Port()]]
	f.mu.Unlock()
	if !found || !d.needed(greeting) {
		return false
	}
	f.Lead(to.Addr.Port(), d.to)
	return true
}

// longWay returns a route with its detour. A helper command gets no second attempt, and no delay matters to it.
func (f *Fence) longWay(r tracer.Route) tracer.Route {
	if !r.To.IsValid() {
		return r
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if d, found := f.detours[r.To.Port()]; found {
		r.To = loopback(d.to)
	}
	return r
}
