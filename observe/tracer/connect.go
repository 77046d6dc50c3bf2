//go:build linux && (amd64 || arm64)

package tracer

import (
	"cmp"
	"encoding/binary"
	"errors"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/decrypt"
)

// socket is a connection that the program has made itself. Any other TCP connection was accepted.
type socket struct {
	peer        string // empty: data sent here is no change
	destination Destination
	fresh       bool // this TCP connection has not carried a whole greeting yet
	greeting    []byte
	used        bool            // the program has sent data, or has tried to read some
	lead        netip.AddrPort  // the true address of the peer, if Route.Server has named the peer
	resolver    bool            // leads to the DNS server of this package
	paired      bool            // may lead to the program itself, as a substitute for socketpair()
	datagrams   bool            // uses UDP
	route       string          // see Route.To
	relay       string          // see Options.Relay
	tls         *decrypt.Stream // nil unless the connection ends in a sandbox
}

// network handles the calls that concern a connection. The result is true if the call
// cannot be a change.
func (l *loop) network(c *call) bool {
	switch c.number() {
	case unix.SYS_CONNECT:
		l.connect(c)
		return true
	case unix.SYS_BIND:
		l.bind(c)
		return true
	case unix.SYS_LISTEN:
		l.listen(c)
		return true
	case unix.SYS_RECVFROM:
		l.receive(c, c.arg(4))
		l.received(c, c.arg(3))
		return true
	case unix.SYS_RECVMSG:
		l.receive(c, c.word(c.arg(1)))
		l.received(c, c.arg(2))
		return true
	case unix.SYS_READ, unix.SYS_READV, unix.SYS_PREAD64:
		l.received(c, 0)
		return true
	}
	if c.opensFast() {
		c.fail(unix.EOPNOTSUPP) // as on a system without TCP Fast Open, where clients call connect()
		return true
	}
	l.ask(c)
	s := l.sockets[c.opened(0)]
	if s != nil && s.resolver {
		l.names.expect(time.Now().Add(patience))
	}
	if s != nil {
		s.used = true
		l.greetings.end(c.opened(0))
	}
	return l.greet(c, s)
}

// opensFast reports whether a call would open a TCP connection without connect(), and so without a route.
func (c *call) opensFast() bool {
	var flags uint64
	switch c.number() {
	case unix.SYS_SENDTO, unix.SYS_SENDMMSG:
		flags = c.arg(3)
	case unix.SYS_SENDMSG:
		flags = c.arg(2)
	}
	return flags&unix.MSG_FASTOPEN != 0 && c.protocol() == "tcp"
}

func (l *loop) connect(c *call) {
	b := c.read(c.arg(1), min(c.arg(2), unix.SizeofSockaddrAny))
	name := c.opened(0)
	if _, err := os.Stat(c.descriptor(0)); errors.Is(err, os.ErrPermission) && c.alive() {
		l.refuse(errors.New("the program has changed its user, and mqlab may not inspect its calls; start the program as that user, or add the capability: docker run --cap-add SYS_PTRACE"))
		c.fail(unix.ECONNREFUSED)
		return
	}
	if unixPath(b) != "" {
		l.connectUnix(c, name, b)
		return
	}
	addr, ok := parse(b)
	if !ok {
		return
	}
	protocol := c.protocol()
	if protocol == "tcp" && addr.Port() != 53 {
		l.route(c, name, addr, b)
		return
	}
	s := l.open(name, addr.String())
	if s.destination.Addr, s.datagrams = addr, protocol == "udp"; addr.Port() == 53 {
		l.resolve(c, s, c.arg(1), b, protocol)
	}
}

// open registers a connection. A program may repeat connect() to learn the result of its first call.
func (l *loop) open(name, peer string) *socket {
	s := &socket{peer: peer, tls: l.follow(peer, name)}
	if earlier := l.sockets[name]; earlier != nil && earlier.peer == peer {
		s.relay = earlier.relay
	}
	l.sockets[name] = s
	return s
}

// nameServices answer questions about names over a Unix socket. Unless they are refused,
// names that they do not know never reach the DNS server of this package.
var nameServices = []string{"/run/systemd/resolve/io.systemd.Resolve", "/var/run/nscd/socket", "/run/nscd/socket"}

func (l *loop) connectUnix(c *call, name string, b []byte) {
	path := unixPath(b)
	if slices.Contains(nameServices, path) {
		c.fail(unix.ECONNREFUSED)
		return
	}
	var r Route
	if l.options.RouteSocket != nil {
		r = l.options.RouteSocket(Destination{Path: c.absolute(path)})
	}
	s := l.open(name, cmp.Or(r.Server, path))
	s.lead = r.To
	relative := s.peer[0] != '/' && s.peer[0] != '@'
	switch relayable := l.options.Relay != nil && !relative && len(b) >= sizeofAutobound; {
	case r.Refuse, s.lead.IsValid() && !relayable:
		c.fail(unix.ECONNREFUSED)
	case relayable:
		l.relay(c, s, b)
	}
}

// route asks Options.Route where a TCP connection leads.
func (l *loop) route(c *call, name string, addr netip.AddrPort, b []byte) {
	to := Destination{Addr: addr}
	to.Name, to.Host = l.names.name(addr.Addr())
	actual := to
	if port, moved := l.movedListener(addr); moved && l.options.Rules != nil { // a sandbox refuses the usual port
		actual.Addr = netip.AddrPortFrom(addr.Addr(), port)
	}
	r := l.options.Route(actual)
	s := l.open(name, cmp.Or(r.Server, addr.String()))
	s.destination, s.fresh, s.paired = to, true, l.pairing[c.thread] && addr.Addr().IsLoopback()
	delete(l.pairing, c.thread)
	switch {
	case r.Refuse, !r.To.IsValid() && s.destination.Name != "":
		c.fail(unix.ECONNREFUSED)
	case r.Server != "":
		s.lead = r.To
		l.relay(c, s, b)
	case r.To.IsValid():
		s.peer, s.destination.Routed, s.route = "", true, r.To.String()
		l.clients[l.threads[c.thread]] = true
		l.redirect(c, c.arg(1), b, r.To)
	case !l.followBind(c, s.destination.Addr, b):
		l.relay(c, s, b)
	}
}

// redirect replaces an address in the program's memory until the call returns.
func (l *loop) redirect(c *call, at uint64, b []byte, to netip.AddrPort) {
	changed := slices.Clone(b)
	put(changed, to)
	l.replace(c, at, b, changed)
}

// replace changes the bytes b in the program's memory until the call returns.
func (l *loop) replace(c *call, at uint64, b, changed []byte) {
	c.write(at, changed)
	earlier := l.after[c.thread]
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		c.write(at, b)
		if earlier != nil {
			earlier(r)
		}
	}
}

// resolve redirects DNS questions to the server of this package.
func (l *loop) resolve(c *call, s *socket, at uint64, b []byte, protocol string) {
	to, err := l.names.server(protocol, s.destination.Addr)
	if err != nil {
		return
	}
	s.peer, s.resolver = "", true
	l.redirect(c, at, b, to)
}

// ask handles questions to a DNS server that are sent without connect().
func (l *loop) ask(c *call) {
	for _, at := range c.addresses() {
		b := c.read(at, unix.SizeofSockaddrInet6)
		if addr, ok := parse(b); ok && addr.Port() == 53 {
			s := &socket{destination: Destination{Addr: addr}}
			l.sockets[c.opened(0)] = s
			l.resolve(c, s, at, b, "udp")
		}
	}
}

// addresses returns where the receivers of datagrams stand in the program's memory.
func (c *call) addresses() []uint64 {
	var all []uint64
	switch c.number() {
	case unix.SYS_SENDTO:
		all = append(all, c.arg(4))
	case unix.SYS_SENDMSG:
		all = append(all, c.word(c.arg(1)))
	case unix.SYS_SENDMMSG:
		for i := range min(c.arg(2), maxMessages) {
			all = append(all, c.word(c.arg(1)+i*sizeofMmsghdr))
		}
	}
	return slices.DeleteFunc(all, func(at uint64) bool { return at == 0 })
}

// receive makes an answer appear to come from the DNS server that the program has asked. at
// is where the kernel stores the sender.
func (l *loop) receive(c *call, at uint64) {
	if at == 0 {
		return
	}
	if s := l.sockets[c.opened(0)]; s == nil || !s.resolver {
		return
	}
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		if int64(*result(r)) < 0 {
			return
		}
		b := c.read(at, unix.SizeofSockaddrInet6)
		if from, ok := parse(b); ok {
			if asked := l.names.asked(from.Port()); asked.IsValid() {
				put(b, asked)
				c.write(at, b)
			}
		}
	}
}

// greet breaks a connection whose first bytes Options.Greet refuses.
func (l *loop) greet(c *call, s *socket) bool {
	if s == nil || !s.fresh {
		return false
	}
	data := c.data()
	if len(data) == 0 {
		return false
	}
	data = slices.Concat(s.greeting, data)
	if s.fresh = len(data) <= Preamble; s.fresh {
		s.greeting = data
	}
	if l.options.Greet(s.destination, data) {
		return false
	}
	l.shutdown(c, unix.ECONNRESET)
	return true
}

// shutdown replaces the call with shutdown(2). The program sees an error.
func (l *loop) shutdown(c *call, failure unix.Errno) {
	*argument(&c.regs, 1) = unix.SHUT_RDWR
	c.become(unix.SYS_SHUTDOWN)
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		*argument(r, 1), *result(r) = c.arg(1), uint64(-int64(failure))
		_ = unix.PtraceSetRegs(c.thread, r)
	}
}

// peer returns where a call sends its data, or "" if that is no change.
func (l *loop) peer(c *call, name string) string {
	s := l.sockets[name]
	if s != nil && s.resolver {
		return ""
	}
	for _, at := range c.addresses() {
		b := c.read(at, unix.SizeofSockaddrAny)
		if path := unixPath(b); path != "" {
			return path
		}
		if addr, ok := parse(b); ok {
			return addr.String()
		}
	}
	if s == nil {
		return ""
	}
	return s.peer
}

// protocol returns tcp or udp for the socket in the first argument.
func (c *call) protocol() string {
	if strings.HasPrefix(c.protocolName(), "UDP") {
		return "udp"
	}
	return "tcp"
}

// overTCP reports whether the socket in the first argument is known to use TCP.
func (c *call) overTCP() bool { return strings.Contains(c.protocolName(), "TCP") } // or MPTCP

func (c *call) protocolName() string {
	b := make([]byte, 32)
	n, err := unix.Getxattr(c.descriptor(0), "system.sockprotoname", b)
	if err != nil {
		return ""
	}
	return string(b[:n])
}

// unixPath returns the path in the address of a Unix socket. The path of an abstract socket
// starts with @.
func unixPath(b []byte) string {
	if len(b) < 3 || binary.NativeEndian.Uint16(b) != unix.AF_UNIX {
		return ""
	}
	if b[2] == 0 {
		return "@" + strings.TrimRight(string(b[3:]), "\x00")
	}
	path, _, _ := strings.Cut(string(b[2:]), "\x00")
	return path
}

// parse reads a struct sockaddr_in or sockaddr_in6.
func parse(b []byte) (netip.AddrPort, bool) {
	if len(b) < unix.SizeofSockaddrInet4 {
		return netip.AddrPort{}, false
	}
	port := binary.BigEndian.Uint16(b[2:])
	switch family := binary.NativeEndian.Uint16(b); {
	case family == unix.AF_INET:
		return netip.AddrPortFrom(netip.AddrFrom4([4]byte(b[4:8])), port), true
	case family == unix.AF_INET6 && len(b) >= unix.SizeofSockaddrInet6:
		addr := netip.AddrFrom16([16]byte(b[8:24])).Unmap()
		if zone := binary.NativeEndian.Uint32(b[24:]); zone != 0 {
			addr = addr.WithZone(strconv.Itoa(int(zone)))
		}
		return netip.AddrPortFrom(addr, port), true
	}
	return netip.AddrPort{}, false
}

// put writes an address into a struct sockaddr_in or sockaddr_in6. IPv6 sockets reach IPv4
// addresses as ::ffff:127.0.0.1.
func put(b []byte, to netip.AddrPort) {
	binary.BigEndian.PutUint16(b[2:], to.Port())
	if binary.NativeEndian.Uint16(b) == unix.AF_INET {
		addr := to.Addr().As4()
		copy(b[4:], addr[:])
		return
	}
	addr := to.Addr().As16()
	copy(b[8:], addr[:])
	zone, _ := strconv.Atoi(to.Addr().Zone())
	binary.NativeEndian.PutUint32(b[24:], uint32(zone))
}
