// Package relay stands between a program and a server such as its database. The relay copies
// bytes, until it is asked to lose an answer, to replace a request, or to keep a server away.
package relay

import (
	"cmp"
	"context"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// dialTimeout bounds the wait of a thread that connects. After that time the thread connects directly.
const dialTimeout = 2 * time.Second

// nowhere is as long as an abstract address that the kernel chooses, but the kernel uses only hexadecimal digits.
const nowhere = "@never"

// Relay serves the connections of one program. Each connection has an address of its own.
type Relay struct {
	// Way returns the TCP address to dial instead of a server, or "". A Unix socket that has such a
	// way is relayed even if it is not listed. Set Way before Open; it may be nil.
	Way func(server string) string
	// Tamper may overwrite each piece of the program's data, and returns true if the answer is to be
	// lost. With Tamper, every server is relayed. Set Tamper before Open; it may be nil.
	Tamper func(request []byte) (loseAnswer bool)
	// Away reports whether a server is to refuse a new connection. Set Away before Open; it may be nil.
	Away func(server string) bool

	servers []string
	ctx     context.Context // ends after the program
	stop    context.CancelFunc
	tasks   sync.WaitGroup

	mu    sync.Mutex
	links map[string]*link // by address
}

// New returns a relay for servers. Each server is IP:PORT, or the path of a Unix socket.
func New(ctx context.Context, servers []string) *Relay {
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	return &Relay{servers: slices.Clone(servers), ctx: ctx, stop: stop, links: map[string]*link{}}
}

// Open connects to a server and returns the address that leads there, for a single connection.
// The result is empty for a server that is not listed or cannot be reached. The program then
// connects directly and gets the true error.
func (r *Relay) Open(server string) string {
	network, local := "tcp", "127.0.0.1:0"
	if strings.HasPrefix(server, "/") || strings.HasPrefix(server, "@") {
		network, local = "unix", "" // the kernel chooses an abstract address
	}
	if r.Away != nil && r.Away(server) {
		return cmp.Or(local, nowhere) // no socket can listen on port 0
	}
	wanted, over, to := slices.Contains(r.servers, server) || r.Tamper != nil, network, server
	if r.Way != nil {
		if way := r.Way(server); way != "" {
			wanted, over, to = wanted || network == "unix", "tcp", way
		}
	}
	if !wanted {
		return ""
	}
	upstream, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(r.ctx, over, to)
	if err != nil {
		return ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	ln, err := new(net.ListenConfig).Listen(r.ctx, network, local)
	if err != nil {
		_ = upstream.Close()
		return ""
	}
	l := &link{name: server, server: upstream.(stream), tamper: r.Tamper}
	if r.ctx.Err() != nil {
		_, _ = upstream.Close(), ln.Close()
		return ""
	}
	r.links[ln.Addr().String()] = l
	r.tasks.Go(func() { r.serve(ln, l) })
	return ln.Addr().String()
}

// serve keeps the listener until the connection ends, so that no other link gets the address.
func (r *Relay) serve(ln net.Listener, l *link) {
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.links, ln.Addr().String())
		_, _ = ln.Close(), l.server.Close()
	}()
	// A program may connect, send and die before Accept returns.
	defer context.AfterFunc(r.ctx, func() {
		_ = ln.(interface{ SetDeadline(time.Time) error }).SetDeadline(time.Now().Add(lastBytes))
	})()
	if program, err := ln.Accept(); err == nil {
		l.run(r.ctx, program.(stream))
	}
}

// Disconnect breaks all connections to a server, and returns their number.
func (r *Relay) Disconnect(server string) (count int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, l := range r.links {
		if l.name == server {
			reset(l.server)
			count++
		}
	}
	return count
}

// LoseAnswer lets the next request on a connection arrive, drops the answer and breaks the
// connection. The result is false if the relay has no connection with that address.
func (r *Relay) LoseAnswer(address string) bool { return r.arm(address, loseNext) }

// requestLine matches the beginning of a request in HTTP/1.
var requestLine = regexp.MustCompile(`^[A-Z]+ \S+ HTTP/1\.[01]\r\n`)

// Unavailable answers the next request on a connection with a 503. The result is false unless
// next, the bytes that the program is about to send, begin an HTTP request.
func (r *Relay) Unavailable(address string, next []byte) bool {
	return requestLine.Match(next) && r.arm(address, refuseNext)
}

func (r *Relay) arm(address string, fault int32) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := r.links[address]
	return l != nil && l.fault.CompareAndSwap(none, fault)
}

// Close passes on the last bytes of the program, which must have ended, and ends all connections.
func (r *Relay) Close() {
	r.mu.Lock()
	r.stop()
	r.mu.Unlock()
	r.tasks.Wait()
}
