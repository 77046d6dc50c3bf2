package launch

import (
	"context"
	"net"
	"sync"
)

// ports knows which instance has bound a TCP port. In production each instance has its own host.
type ports struct {
	mu     sync.Mutex
	owners map[uint16]*instance
}

// claim returns port, or a free port if another running instance has bound port.
func (p *ports) claim(ctx context.Context, by *instance, port uint16) uint16 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if owner := p.owners[port]; owner == nil || owner == by || owner.ended() {
		if p.owners == nil {
			p.owners = map[uint16]*instance{}
		}
		p.owners[port] = by
		return port
	}
	free, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return port // the program reports that its port is in use
	}
	defer free.Close() //nolint:errcheck // nothing is written to a listener
	return free.Addr().(*net.TCPAddr).AddrPort().Port()
}
