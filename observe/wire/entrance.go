package wire

import (
	"cmp"
	"context"
	"fmt"
	"net"

	"github.com/mqlab/mqlab/internal/freeport"
)

// Entrance is a set of ports that only a single instance of the program uses. The connections
// through these ports report to a watcher of their own.
type Entrance struct {
	proxy *Proxy
	watch Watcher
	ended func() bool             // may be nil
	ways  map[string]net.Listener // by server; guarded by the proxy's lock
}

// Entrance returns a new entrance. Close the entrance before the proxy.
func (x *Proxy) Entrance(w Watcher) *Entrance {
	return &Entrance{proxy: x, watch: w, ways: map[string]net.Listener{}}
}

// Follow tells the proxy how to learn that the instance has ended. Until then, Bury and Closed
// leave the instance alone. Call Follow before Port. ended must not block.
func (e *Entrance) Follow(ended func() bool) { e.ended = ended }

// Port returns the entrance's port that leads to the same server as another port of the proxy.
func (e *Entrance) Port(ctx context.Context, other int) (int, error) {
	x := e.proxy
	x.mu.Lock()
	defer x.mu.Unlock()
	server := cmp.Or(x.entrances[other], x.broker.Host)
	for address, ln := range x.ways {
		if portOf(ln) == other {
			server = address
		}
	}
	if e.ways[server] == nil {
		ln, err := freeport.Listen(ctx)
		if err != nil {
			return 0, fmt.Errorf("open a proxy before %s: %w", server, err)
		}
		e.ways[server], x.entrances[portOf(ln)] = ln, server
		x.wg.Go(func() { x.accept(ctx, ln, server, e.watch, e) })
	}
	return portOf(e.ways[server]), nil
}

// Close stops accepting connections. The instance must have ended.
func (e *Entrance) Close() {
	e.proxy.mu.Lock()
	defer e.proxy.mu.Unlock()
	for _, ln := range e.ways {
		delete(e.proxy.entrances, portOf(ln))
		ln.Close() //nolint:errcheck // nothing is written to a listener
	}
}

func portOf(ln net.Listener) int { return ln.Addr().(*net.TCPAddr).Port }
