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
	case l.options.Relay == nil, s.relay != "":
		l.leadTo(c, s, b)
	default:
		var way string
		server := s.peer
		l.before[c.thread] = func() {
			s.relay = way
			l.leadTo(c, s, b)
		}
		l.dialing.Add(1)
		l.hold(c.thread, func() {
			defer l.dialing.Add(-1)
			way = l.options.Relay(server)
		})
	}
}

// leadTo replaces the address b of a connect() with the address of a socket's relay. A led
// connection never goes to b, even without a relay.
func (l *loop) leadTo(c *call, s *socket, b []byte) {
	switch to, err := netip.ParseAddrPort(s.relay); {
	case err == nil:
		l.redirect(c, c.arg(1), b, to)
	case s.relay != "":
		l.redirectUnix(c, s.relay, b)
	case !s.lead.IsValid():
	case unixPath(b) != "":
		c.fail(unix.ECONNREFUSED)
	default:
		l.redirect(c, c.arg(1), b, s.lead)
	}
}

// redirectUnix replaces the address b with an abstract address until the call returns.
func (l *loop) redirectUnix(c *call, way string, b []byte) {
	*argument(&c.regs, 2) = sizeofAutobound
	_ = unix.PtraceSetRegs(c.thread, &c.regs)
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		*argument(r, 2) = c.arg(2)
		_ = unix.PtraceSetRegs(c.thread, r)
	}
	l.replace(c, c.arg(1), b, slices.Concat(b[:2], []byte{0}, []byte(way[1:])))
}
