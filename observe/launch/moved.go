package launch

import (
	"net/netip"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/observe/tracer"
)

// movedPorts knows the ports that programs have got instead of those that they have asked for.
type movedPorts struct {
	mu      sync.Mutex
	holders map[uint16][]portHolder // by the usual port, the oldest first
}

type portHolder struct {
	instance *instance
	port     uint16
}

func (m *movedPorts) add(usual uint16, h portHolder) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.holders == nil {
		m.holders = map[uint16][]portHolder{}
	}
	m.holders[usual] = append(slices.DeleteFunc(m.holders[usual], portHolder.ended), h)
}

func (m *movedPorts) forget(usual uint16) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.holders, usual)
}

func (h portHolder) ended() bool { return h.instance.ended() }

// find returns the port of the oldest running instance, which would have had the usual port. While no instance runs,
// that is 0, on which no socket can listen.
func (m *movedPorts) find(usual uint16) (port uint16, moved bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	holders, moved := m.holders[usual]
	for _, h := range holders {
		if !h.ended() {
			return h.port, true
		}
	}
	return 0, moved
}

// running is find, but only for an instance that runs.
func (m *movedPorts) running(usual uint16) (port uint16, moved bool) {
	port, _ = m.find(usual)
	return port, port != 0
}

// Moved reports whether a program has asked to listen at an address, and has got another port. All connections follow
// it there, so only one that came before its listener can have been refused.
func (f *Fence) Moved(address string) bool {
	_, moved := f.movedTo(address)
	return moved
}

// movedTo is movedPorts.find for an address.
func (f *Fence) movedTo(address string) (port uint16, moved bool) {
	if to := destinationOf(address).Addr; to.IsValid() && isLocal(to.Addr()) {
		return f.moved.find(to.Port())
	}
	return 0, false
}

// leadToInstance lets a function choose the instance for the connections of a command. lead may be nil.
func (f *Fence) leadToInstance(t *tracer.Options, lead func(asked uint16) (port uint16, ours bool)) {
	if lead == nil {
		return
	}
	if t.Rules != nil {
		t.Rules.MovedPort = nil // it would choose the oldest
	}
	route := t.Route
	t.Route = func(to tracer.Destination) tracer.Route {
		if to.Name != "" || !isLocal(to.Addr.Addr()) {
			return route(to)
		}
		port, ours := lead(to.Addr.Port())
		if !ours {
			return route(to)
		}
		actual, _ := f.narrowed(netip.AddrPortFrom(to.Addr.Addr(), port))
		return tracer.Route{To: actual, Server: loopback(to.Addr.Port()).String()}
	}
}

// bind returns the port that an instance gets for the port that it asks for.
func (l *Launcher) bind(i *instance, asked uint16, yields func() bool) uint16 {
	var yielded bool
	port := l.bound.claim(i, asked, func() bool {
		yielded = yields()
		return yielded
	})
	if port == asked && l.Fence != nil { // an outsider may have left it
		l.Fence.moved.forget(asked)
	} else if yielded {
		l.Fence.moved.add(asked, portHolder{i, port})
	}
	return port
}
