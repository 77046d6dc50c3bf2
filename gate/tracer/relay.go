//go:build linux && (amd64 || arm64)

package tracer

import (
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// sizeofAutobound is the size of an abstract address that the kernel has chosen: the family, a
// zero byte and five digits; see unix(7).
const sizeofAutobound = 8

// relay leads a connection through Options.Relay. b is the address in the call.
func (l *loop) relay(c *call, s *socket, b []byte) {
	switch {
	case l.options.Relay == nil:
	case s.relay != "":
		l.leadTo(c, s.relay, b)
	default:
		var way string
		server := s.peer
		l.before[c.thread] = func() {
			s.relay = way
			l.leadTo(c, way, b)
		}
		l.hold(c.thread, func() { way = l.options.Relay(server) })
	}
}

// leadTo replaces the address b of a connect() with the address of a relay.
func (l *loop) leadTo(c *call, way string, b []byte) {
	if to, err := netip.ParseAddrPort(way); err == nil {
		l.redirect(c, c.arg(1), b, to)
		return
	}
	if way == "" {
		return
	}
	*argument(&c.regs, 2) = sizeofAutobound
	_ = unix.PtraceSetRegs(c.thread, &c.regs)
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		*argument(r, 2) = c.arg(2)
		_ = unix.PtraceSetRegs(c.thread, r)
	}
	l.replace(c, c.arg(1), b, slices.Concat(b[:2], []byte{0}, []byte(way[1:])))
}
