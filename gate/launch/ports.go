package launch

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/internal/freeport"
)

// ports knows which instance has bound a TCP port. In production each instance has its own host.
type ports struct {
	mu     sync.Mutex
	owners map[uint16]*instance
}

// claim returns port, or a free port if another running instance or an outsider has bound port.
func (p *ports) claim(by *instance, port uint16, outsider func() bool) uint16 {
	freeport.Reserve(int(port))
	p.mu.Lock()
	defer p.mu.Unlock()
	owner := p.owners[port]
	if owner == by {
		return port
	}
	if vacant := owner == nil || owner.ended(); vacant && !outsider() {
		if p.owners == nil {
			p.owners = map[uint16]*instance{}
		}
		p.owners[port] = by
		return port
	}
	free, err := process.FreePorts(1)
	if err != nil {
		return port // the program reports that its port is in use
	}
	return uint16(free[0])
}

// yields reports whether a process outside the sandbox listens on a port, and closes the way there. With SO_REUSEPORT,
// the user's own instance of the program would otherwise get some of the test's requests.
func (f *Fence) yields(ctx context.Context, port uint16) bool {
	if !f.sandboxed() {
		return false
	}
	address := listener(loopback(port).String())
	if !f.Sandbox.MovesPorts() {
		conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", address)
		if err != nil {
			return false
		}
		_ = conn.Close() // nothing was written
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.own, address)
	return true
}
