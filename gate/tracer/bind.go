//go:build linux && (amd64 || arm64)

package tracer

import (
	"cmp"
	"net/netip"

	"golang.org/x/sys/unix"
)

// bind gives the program the TCP port that Options.Bind has chosen.
func (l *loop) bind(c *call) {
	defer l.tellBound(c, c.boundAddress) // runs before the program's own address is restored
	b := c.read(c.arg(1), min(c.arg(2), unix.SizeofSockaddrAny))
	addr, ok := parse(b)
	if !ok || addr.Port() == 0 || c.protocol() != "tcp" {
		return
	}
	if l.options.Rules != nil {
		l.reusePort(c)
	}
	if l.options.Bind == nil {
		return
	}
	port, known := l.moved[addr.Port()] // workers and address families share a port
	if !known {
		port = l.options.Bind(addr.Port())
	}
	if l.bound[c.opened(0)] = addr.Port(); port != addr.Port() {
		l.moved[addr.Port()] = port
		l.replace(c, c.arg(1), b[:4], []byte{b[0], b[1], byte(port >> 8), byte(port)})
	}
}

// reusePort sets SO_REUSEADDR. Otherwise the closed connections of an earlier experiment would block the port for a
// minute of real time.
func (l *loop) reusePort(c *call) {
	if socket, err := copyDescriptor(l.threads[c.thread], int(int32(c.arg(0)))); err == nil { // or else the program reports it
		_ = unix.SetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1)
		_ = unix.Close(socket)
	}
}

// listen calls Options.Listen when a socket has begun to accept connections.
func (l *loop) listen(c *call) {
	asked, known := l.bound[c.opened(0)]
	if !known && c.overTCP() { // no caller can know a port that the kernel has chosen
		l.pairing[c.thread] = true
		l.tellBound(c, c.chosenAddress)
		return
	}
	if l.options.Listen == nil {
		return
	}
	port := cmp.Or(l.moved[asked], asked)
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		if *result(r) == 0 {
			l.hold(c.thread, func() { l.options.Listen(asked, port) })
		}
	}
}

// followBind leads the program's connection to a listener, and reports whether that listener has got another port.
func (l *loop) followBind(c *call, to netip.AddrPort, b []byte) bool {
	port, moved := l.movedListener(to)
	if moved {
		l.replace(c, c.arg(1), b[:4], []byte{b[0], b[1], byte(port >> 8), byte(port)})
	}
	return moved
}

// movedListener returns the port that the listener at an address has got instead. The program's own comes first.
func (l *loop) movedListener(to netip.AddrPort) (port uint16, moved bool) {
	port, moved = l.moved[to.Port()]
	if rules := l.options.Rules; !moved && rules != nil && rules.MovedPort != nil {
		port, moved = rules.MovedPort(to.Port())
	}
	local := to.Addr().IsLoopback() || to.Addr().IsUnspecified()
	return port, moved && local
}
