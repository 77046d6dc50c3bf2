//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"net/netip"
	"os"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/tracer/internal/image"
)

// bind gives the program the TCP port that Options.Bind has chosen, and keeps a confined program on the loopback interface.
func (l *loop) bind(c *call) {
	defer l.tellBound(c, c.boundAddress) // runs before the program's own address is restored
	b := c.read(c.arg(1), min(c.arg(2), unix.SizeofSockaddrAny))
	addr, ok := parse(b)
	if !ok || c.protocol() != "tcp" { // no datagram leaves a sandbox
		return
	}
	given := netip.AddrPortFrom(l.hostFor(c, addr.Addr()), l.portFor(c, addr.Port()))
	if given != addr {
		l.redirect(c, c.arg(1), b, given)
	}
}

// portFor returns the port that a socket gets for the port that it asks for.
func (l *loop) portFor(c *call, asked uint16) uint16 {
	if asked == 0 {
		return 0
	}
	if l.options.Rules != nil {
		l.reusePort(c)
	}
	if l.options.Bind == nil {
		return asked
	}
	port, known := l.moved[asked] // workers and address families share a port
	if !known {
		port = l.options.Bind(asked)
	}
	if l.bound[c.opened(0)] = asked; port != asked {
		l.moved[asked] = port
	}
	return port
}

// hostFor returns the address that a socket gets for the address that it asks for. A confined program may serve copied
// data, so other machines must not reach it. A socket for both families can have only one address, and gets 127.0.0.1.
func (l *loop) hostFor(c *call, asked netip.Addr) netip.Addr {
	switch rules := l.options.Rules; {
	case rules == nil, rules.OwnNetwork, asked.IsLoopback():
		return asked
	case asked.Is4(), asked.IsUnspecified() && !l.onlyIPv6(c):
		return netip.AddrFrom4([4]byte{127, 0, 0, 1})
	}
	return netip.IPv6Loopback()
}

// noteFamilies remembers a socket's IPV6_V6ONLY. An ordinary container forbids the calls that could ask the socket.
func (l *loop) noteFamilies(c *call) {
	if value := c.read(c.arg(3), 4); c.arg(2) == unix.IPV6_V6ONLY && len(value) == 4 {
		l.ipv6Only[c.opened(0)] = binary.NativeEndian.Uint32(value) != 0
	}
}

func (l *loop) onlyIPv6(c *call) bool {
	if only, set := l.ipv6Only[c.opened(0)]; set {
		return only
	}
	usual, _ := os.ReadFile("/proc/sys/net/ipv6/bindv6only") // 0 if the file is missing
	return bytes.HasPrefix(usual, []byte("1"))
}

// reusePort sets SO_REUSEADDR. Otherwise the closed connections of an earlier experiment would block the port for a
// minute of real time.
func (l *loop) reusePort(c *call) {
	if socket, err := image.CopyDescriptor(l.threads[c.thread], int(int32(c.arg(0)))); err == nil { // or else the program reports it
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
