package launch

import (
	"sync"

	"github.com/mqlab/mqlab/internal/freeport"
	"github.com/mqlab/mqlab/internal/process"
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
