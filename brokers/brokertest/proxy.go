package brokertest

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"sync"
	"testing"

	"github.com/mqlab/mqlab/brokers"
)

// Cut starts a proxy in front of the address's host. The proxy uses TLS towards the
// client if the address asks for TLS, but never towards the broker.
//
// For a broker that advertises its address to clients, pass rewrite. Given the host:port
// of broker and proxy, rewrite returns old, new pairs of equal length to replace in the
// broker's responses. Both ports have the same number of digits.
func Cut(t *testing.T, at brokers.Address, rewrite func(broker, proxy string) [][2][]byte) (through brokers.Address, cut func()) {
	t.Helper()
	p, err := newProxy(at.URL().Host)
	if err != nil {
		t.Fatal(err)
	}
	if rewrite != nil {
		p.rewrite = rewrite(p.target, p.ln.Addr().String())
	}
	if at.URL().Query().Has("tls") {
		p.ln = tls.NewListener(p.ln, &tls.Config{Certificates: []tls.Certificate{certificate()}})
	}
	p.wg.Go(p.accept)
	t.Cleanup(p.close)
	return moved(t, at, p.ln.Addr().String()), p.close
}

// newProxy listens on a port whose number has as many digits as the target's.
func newProxy(target string) (*proxy, error) {
	var held []net.Listener
	defer func() {
		for _, ln := range held {
			ln.Close() //nolint:errcheck // they were never used
		}
	}()
	for range 50 {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		if len(ln.Addr().String()) == len(target) {
			return &proxy{ln: ln, target: target}, nil
		}
		held = append(held, ln)
	}
	return nil, fmt.Errorf("no free port has as many digits as that of %s", target)
}

// cut uses Subject.Cut, or a plain proxy by default.
func (sc *scene) cut(at brokers.Address) (through brokers.Address, cut func()) {
	sc.Helper()
	if sc.s.Cut != nil {
		return sc.s.Cut(sc.T, at)
	}
	return Cut(sc.T, at, nil)
}

// moved returns at with another host and port.
func moved(t *testing.T, at brokers.Address, hostPort string) brokers.Address {
	t.Helper()
	u := at.URL()
	u.Host = hostPort
	return Address(t, u.String())
}

// proxy forwards TCP connections to target.
type proxy struct {
	ln     net.Listener
	target string
	// rewrite lists replacements for the broker's responses.
	rewrite [][2][]byte
	wg      sync.WaitGroup

	mu     sync.Mutex
	conns  []net.Conn
	closed bool
}

func (p *proxy) accept() {
	for {
		near, err := p.ln.Accept()
		if err != nil {
			return
		}
		far, err := net.Dial("tcp", p.target)
		if err != nil {
			near.Close() //nolint:errcheck // the client sees EOF
			continue
		}
		if !p.keep(near, far) {
			return
		}
		p.wg.Go(func() { pass(rewriter{near, p.rewrite}, far); end(near, far) })
		p.wg.Go(func() { pass(far, near); end(near, far) })
	}
}

// keep tracks the connections, or closes them and returns false if the proxy is closed.
func (p *proxy) keep(conns ...net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns = append(p.conns, conns...)
	if p.closed {
		p.end()
	}
	return !p.closed
}

func pass(to io.Writer, from io.Reader) {
	io.Copy(to, from) //nolint:errcheck // an error and EOF both end the connection
}

// end closes both sides as soon as either direction finishes.
func end(conns ...net.Conn) {
	for _, c := range conns {
		c.Close() //nolint:errcheck // may already be closed
	}
}

// rewriter replaces addresses in the broker's responses. Every response with an address
// fits in a single read.
type rewriter struct {
	to    io.Writer
	pairs [][2][]byte
}

func (r rewriter) Write(b []byte) (int, error) {
	out := b
	for _, p := range r.pairs {
		out = bytes.ReplaceAll(out, p[0], p[1])
	}
	return r.to.Write(out)
}

// close resets all connections, so neither side can shut down gracefully. close is idempotent.
func (p *proxy) close() {
	p.ln.Close() //nolint:errcheck // a second close is an error
	p.mu.Lock()
	p.closed = true
	p.end()
	p.mu.Unlock()
	p.wg.Wait()
}

func (p *proxy) end() {
	for _, c := range p.conns {
		if tcp, ok := c.(*net.TCPConn); ok {
			tcp.SetLinger(0) //nolint:errcheck // may already be closed
		}
		c.Close() //nolint:errcheck // as above
	}
}
