//go:build linux && (amd64 || arm64)

package tracer

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

// patience is how long a DNS server may take before a name counts as unknown. Resolvers
// wait for at least twice as long.
const patience = time.Second

// names is a DNS server for the program. It forwards each question to the server that the
// program has asked, and invents an address for a name that this server does not know, so
// that the program connects to a broker whose name exists in production only.
type names struct {
	ctx    context.Context
	stop   context.CancelFunc
	tasks  sync.WaitGroup
	always func(name string) bool // see Options.Invent
	mayAsk func(name string) bool // see confine.Rules
	conf   func() []byte          // returns the resolver's configuration
	env    []string               // the program's environment
	open   atomic.Int32           // the number of questions that have been read but not answered

	mu       sync.Mutex
	servers  map[upstream]netip.AddrPort // the local address for each of the program's servers
	byPort   map[uint16]netip.AddrPort   // the program's server behind a local UDP port
	invented map[string]netip.Addr
	byAddr   map[netip.Addr]string
	answered map[netip.Addr]string // the latest name for each address in an answer
	due      time.Time             // when the latest question must have been answered; zero after an answer
}

// upstream is a DNS server that the program has asked.
type upstream struct {
	protocol string
	addr     netip.AddrPort
}

func newNames(always func(string) bool, env ...string) *names {
	ctx, stop := context.WithCancel(context.Background())
	return &names{always: always, env: env, conf: resolvConf, ctx: ctx, stop: stop,
		servers: map[upstream]netip.AddrPort{}, byPort: map[uint16]netip.AddrPort{},
		invented: map[string]netip.Addr{}, byAddr: map[netip.Addr]string{}, answered: map[netip.Addr]string{}}
}

// close stops all servers and waits for their goroutines.
func (n *names) close() {
	n.stop()
	n.tasks.Wait()
}

// expect notes when an answer is due, or with the zero time that it has been sent.
func (n *names) expect(due time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.due = due
}

// owes reports whether the program has asked a question since the latest answer, or one is still open.
func (n *names) owes() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return time.Now().Before(n.due) || n.open.Load() > 0
}

// name returns the host name behind an address. invented is empty unless the address is invented.
func (n *names) name(addr netip.Addr) (invented, host string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.byAddr[addr], cmp.Or(n.byAddr[addr], n.answered[addr])
}

// remember records the addresses in the answer for a host.
func (n *names) remember(host string, answer []byte) {
	var m dnsmessage.Message
	_ = m.Unpack(answer) // a damaged answer has no records
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, record := range m.Answers {
		switch body := record.Body.(type) {
		case *dnsmessage.AResource:
			n.answered[netip.AddrFrom4(body.A)] = host
		case *dnsmessage.AAAAResource:
			n.answered[netip.AddrFrom16(body.AAAA).Unmap()] = host
		}
	}
}

// asked returns the program's server behind a local UDP port.
func (n *names) asked(port uint16) netip.AddrPort {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.byPort[port]
}

// server returns the local address that forwards to one of the program's servers.
func (n *names) server(protocol string, addr netip.AddrPort) (netip.AddrPort, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	u := upstream{protocol, addr}
	if local, ok := n.servers[u]; ok {
		return local, nil
	}
	listen := n.listenUDP
	if protocol == "tcp" {
		listen = n.listenTCP
	}
	local, err := listen(u)
	if err == nil {
		n.servers[u] = local
	}
	return local, err
}

var loopback = net.IPv4(127, 0, 0, 1)

func (n *names) listenUDP(u upstream) (netip.AddrPort, error) {
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: loopback})
	if err != nil {
		return netip.AddrPort{}, err
	}
	local := conn.LocalAddr().(*net.UDPAddr).AddrPort()
	n.byPort[local.Port()] = u.addr
	n.tasks.Go(func() {
		defer n.closing(conn)()
		for {
			question := make([]byte, 4096)
			size, client, err := conn.ReadFromUDPAddrPort(question)
			if err != nil && n.ctx.Err() != nil {
				return
			}
			n.open.Add(1)
			n.tasks.Go(func() {
				defer n.open.Add(-1)
				if answer := n.answer(u, question[:size]); answer != nil {
					_, _ = conn.WriteToUDPAddrPort(answer, client)
				}
			})
		}
	})
	return local, nil
}

func (n *names) listenTCP(u upstream) (netip.AddrPort, error) {
	listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: loopback})
	if err != nil {
		return netip.AddrPort{}, err
	}
	n.tasks.Go(func() {
		defer n.closing(listener)()
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			n.tasks.Go(func() { n.serveTCP(u, conn) })
		}
	})
	return listener.Addr().(*net.TCPAddr).AddrPort(), nil
}

func (n *names) serveTCP(u upstream, conn net.Conn) {
	defer n.closing(conn)()
	for {
		question, err := readFrame(conn)
		if err != nil {
			return
		}
		n.open.Add(1)
		err = writeFrame(conn, n.answer(u, question))
		n.open.Add(-1)
		if err != nil {
			return
		}
	}
}

// closing closes c at the end of the program, or when the returned function is called.
func (n *names) closing(c io.Closer) func() {
	stop := context.AfterFunc(n.ctx, func() { _ = c.Close() })
	return func() {
		if stop() {
			_ = c.Close()
		}
	}
}

// answer returns the answer to a question, or nil for a message that is none.
func (n *names) answer(u upstream, message []byte) []byte {
	defer n.expect(time.Time{})
	q, ok := parseQuery(message)
	if !ok {
		return nil
	}
	host, all := q.host(), n.candidates(q.host())
	if i := slices.IndexFunc(all, func(name string) bool { return n.always != nil && n.always(name) }); i >= 0 {
		host = all[i]
	} else if n.mayAsk != nil && !slices.ContainsFunc(all, n.mayAsk) {
		host = all[len(all)-1]
	} else if answer, by := n.ask(u, message, q.id); answer != nil && (known(answer) || n.searchFinds(by, host)) {
		n.remember(host, answer)
		return answer
	}
	if n.ctx.Err() != nil {
		return nil
	}
	if q.question.Type != dnsmessage.TypeA {
		return q.answer(netip.Addr{})
	}
	return q.answer(n.invent(host))
}

// forward sends a question to the program's server.
func (n *names) forward(u upstream, question []byte, id uint16) ([]byte, error) {
	ctx, cancel := context.WithTimeout(n.ctx, patience)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, u.protocol, u.addr.String())
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	if u.protocol == "tcp" {
		if err := writeFrame(conn, question); err != nil {
			return nil, err
		}
		return readFrame(conn)
	}
	if _, err := conn.Write(question); err != nil {
		return nil, err
	}
	answer := make([]byte, 64<<10)
	for {
		size, err := conn.Read(answer)
		if err != nil {
			return nil, err
		}
		if header, err := new(dnsmessage.Parser).Start(answer[:size]); err == nil && header.ID == id {
			return answer[:size], nil
		}
	}
}

// invent returns the address that stands for an unknown name: always the same for a name.
func (n *names) invent(name string) netip.Addr {
	n.mu.Lock()
	defer n.mu.Unlock()
	addr, ok := n.invented[name]
	if !ok {
		number := len(n.invented) + 1
		addr = netip.AddrFrom4([4]byte{127, 84, byte(number >> 8), byte(number)})
		n.invented[name], n.byAddr[addr] = addr, name
	}
	return addr
}

// known reports whether a server has an answer, even if the answer is empty.
func known(answer []byte) bool {
	unknown := []dnsmessage.RCode{dnsmessage.RCodeServerFailure, dnsmessage.RCodeNameError, dnsmessage.RCodeRefused}
	header, err := new(dnsmessage.Parser).Start(answer)
	return err == nil && !slices.Contains(unknown, header.RCode)
}

// query is the ID and the first question of a DNS message.
type query struct {
	id       uint16
	question dnsmessage.Question
}

// parseQuery reports false for a message that asks for no host.
func parseQuery(message []byte) (q query, ok bool) {
	var parser dnsmessage.Parser
	header, err := parser.Start(message)
	if err == nil {
		q.id = header.ID
		q.question, err = parser.Question()
	}
	return q, err == nil && q.host() != ""
}

func (q query) host() string {
	return strings.ToLower(strings.TrimSuffix(q.question.Name.String(), "."))
}

// answer returns a response with an IPv4 address, or without an address if addr is the zero value.
func (q query) answer(addr netip.Addr) []byte {
	m := dnsmessage.Message{
		Header:    dnsmessage.Header{ID: q.id, Response: true, RecursionDesired: true, RecursionAvailable: true},
		Questions: []dnsmessage.Question{q.question},
	}
	if addr.IsValid() {
		m.Answers = []dnsmessage.Resource{{
			Header: dnsmessage.ResourceHeader{Name: q.question.Name, Class: dnsmessage.ClassINET, TTL: 60},
			Body:   &dnsmessage.AResource{A: addr.As4()},
		}}
	}
	packed, _ := m.Pack() // a name that was parsed can be packed
	return packed
}

func readFrame(r io.Reader) ([]byte, error) {
	var size [2]byte
	if _, err := io.ReadFull(r, size[:]); err != nil {
		return nil, err
	}
	m := make([]byte, binary.BigEndian.Uint16(size[:]))
	_, err := io.ReadFull(r, m)
	return m, err
}

func writeFrame(w io.Writer, m []byte) error {
	if m == nil {
		return errors.New("no message")
	}
	_, err := w.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(m))), m...))
	return err
}
