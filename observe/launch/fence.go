package launch

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/tracer"
)

// lookupTimeout bounds the search for the addresses of an allowed host.
const lookupTimeout = 2 * time.Second

// Fence leads programs to mqlab's servers, and can keep the programs away from all other servers.
// The zero value leads nowhere and refuses nothing. A nil Fence is the same, but cannot be changed.
type Fence struct {
	// Closed refuses every TCP connection and every Unix socket that the fence does not know. The
	// broker's proxy, mocks, DNS and the programs' own listeners stay open. Set Closed before a program starts.
	Closed bool
	// Broker is the proxy for the commands of Escort. It may be nil.
	Broker *Launcher
	// Sandbox confines every program and helper command, and may be nil. It requires Closed, and a Broker behind this fence.
	Sandbox Sandbox
	// Listening gets each address that a program in the sandbox binds. It may be nil.
	Listening func(address string)

	moved  movedPorts
	visits atomic.Int64

	mu      sync.Mutex
	leads   map[uint16]uint16
	served  map[string]bool // the addresses that servers have bound
	own     map[string]bool // the addresses that programs have bound
	exact   map[string]bool // the addresses of served and own, as the kernel has them
	relays  map[string]bool // a client may connect to its peer's address again, for example to cancel a query
	allowed map[string]bool
	refused map[string]bool
}

func (f *Fence) note(set *map[string]bool, address string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if *set == nil {
		*set = map[string]bool{}
	}
	(*set)[address] = true
}

func (f *Fence) has(set *map[string]bool, address string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return (*set)[address]
}

// Lead makes every connection to a port end at 127.0.0.1:to, whatever its host. The usual Unix socket
// of that port's server is led too. If both ports are equal, connections to this machine stay as they are.
func (f *Fence) Lead(port, to uint16) {
	f.Serve(loopback(to).String())
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.leads == nil {
		f.leads = map[uint16]uint16{}
	}
	f.leads[port] = to
}

// Serve records an address on which one of mqlab's servers listens: IP:PORT or the path of a Unix socket.
func (f *Fence) Serve(address string) {
	f.note(&f.served, listener(address))
	f.note(&f.exact, address)
}

// Listener returns the address at which the program that has asked for HOST:PORT really listens.
func (f *Fence) Listener(address string) string {
	to, _ := netip.ParseAddrPort(address) // invalid for a name, of which a dialer tries each address
	if actual, narrowed := f.narrowed(to); narrowed {
		return actual.String()
	}
	return address
}

// narrowed returns 127.0.0.1:PORT for another address of this machine, if only the former has a listener. In a sandbox,
// that listener may have asked for all addresses.
func (f *Fence) narrowed(to netip.AddrPort) (netip.AddrPort, bool) {
	actual := loopback(to.Port())
	if f == nil || !isLocal(to.Addr()) || f.has(&f.exact, to.String()) || !f.has(&f.exact, actual.String()) {
		return to, false
	}
	return actual, true
}

// Leads reports whether a server listens on another port than programs expect.
func (f *Fence) Leads() bool {
	if always := f.site().needsTracer(); always || f == nil {
		return always
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for port, to := range f.leads {
		if port != to {
			return true
		}
	}
	return false
}

// Allow permits connections to HOST:PORT or to the path of a Unix socket. It may wait for DNS.
func (f *Fence) Allow(address string) {
	f.note(&f.allowed, canonical(address))
	host, port, err := net.SplitHostPort(address)
	if err != nil || isSocket(address) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
	defer cancel()
	found, _ := net.DefaultResolver.LookupHost(ctx, host) // the program's own question to DNS counts too
	for _, ip := range found {
		f.note(&f.allowed, canonical(net.JoinHostPort(ip, port)))
	}
}

// Refused returns the addresses that programs were kept from, in the form for Allow.
func (f *Fence) Refused() []string {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Sorted(maps.Keys(f.refused))
}

// Serves reports whether the target of a moment is one of mqlab's servers.
func (f *Fence) Serves(target string) bool {
	return f.runs(target) || f.site().serves(target)
}

// runs reports whether a target is a server of Lead or Serve.
func (f *Fence) runs(target string) bool {
	_, led := f.lead(target)
	return led || f != nil && f.has(&f.served, canonical(target))
}

// Visits counts the connections that programs and commands in a sandbox have made to the servers of Lead and Serve.
func (f *Fence) Visits() int64 { return f.visits.Load() }

// Sealed reports whether programs can reach only mqlab's servers.
func (f *Fence) Sealed() bool {
	f.mu.Lock()
	allowed := slices.Collect(maps.Keys(f.allowed))
	f.mu.Unlock()
	return f.Closed && !slices.ContainsFunc(allowed, func(address string) bool { return !f.Serves(address) })
}

// Way returns the TCP address to dial instead of HOST:PORT or of a socket's path, or "" if the address stays.
func (f *Fence) Way(address string) string {
	if to, led := f.lead(address); led {
		return to.String()
	}
	return f.site().way(address)
}

func (f *Fence) lead(address string) (to netip.AddrPort, led bool) {
	if f == nil {
		return to, false
	}
	port, name := portOf(address), canonical(address)
	f.mu.Lock()
	defer f.mu.Unlock()
	way := f.leads[port]
	return loopback(way), way != 0 && (way != port || !f.served[name])
}

// View returns the files as the programs behind the fence see them.
func (f *Fence) View() confine.View { return f.site().view() }

// Knows reports whether an address is allowed, or belongs to one of the programs or to a server of Lead or Serve.
func (f *Fence) Knows(address string) bool {
	return f.runs(address) || f.has(&f.allowed, canonical(address)) || f.owns(destinationOf(address))
}

// permits reports whether the fence knows a destination.
func (f *Fence) permits(to tracer.Destination) bool {
	address := addressOf(to)
	served := f.Serves(address) || f.Serves(nameOf(to))
	allowed := f.has(&f.allowed, canonical(address)) || f.has(&f.allowed, nameOf(to))
	return served || allowed || f.owns(to) || f.Moved(address)
}

// owns reports whether the program itself has listened at a destination.
func (f *Fence) owns(to tracer.Destination) bool {
	local := to.Path != "" || isLocal(to.Addr.Addr())
	return local && f.has(&f.own, listener(addressOf(to)))
}

// bars reports whether a destination is refused, and records the refusal.
func (f *Fence) bars(to tracer.Destination) bool {
	if !f.Closed || f.permits(to) || to.Path != "" && harmless(to.Path) {
		return false
	}
	if !f.has(&f.relays, canonical(addressOf(to))) {
		f.note(&f.refused, nameOf(to))
	}
	return true
}
