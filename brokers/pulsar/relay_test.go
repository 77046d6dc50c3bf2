package pulsar_test

import (
	"bytes"
	"io"
	"net"
	"sync"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// relay forwards frames to a broker and hides the broker's address. Unlike the suite's
// proxy, a relay accepts connections after a cut, can go silent and can drop frames.
type relay struct {
	ln     net.Listener
	target string
	wg     sync.WaitGroup

	mu     sync.Mutex
	conns  []net.Conn
	silent chan struct{} // closed at the end of a silence; nil if there is none
	losing string        // drop frames that contain this text
	times  int           // frames still to drop
}

func newRelay(t *testing.T, at brokers.Address) (*relay, brokers.Address) {
	t.Helper()
	u := at.URL()
	r := &relay{target: u.Host}
	for { // the address must have the same length as the address it replaces
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		if r.ln = ln; len(ln.Addr().String()) == len(r.target) {
			break
		}
		ln.Close() //nolint:errcheck // never used
	}
	r.wg.Go(r.accept)
	t.Cleanup(func() {
		r.ln.Close() //nolint:errcheck // test cleanup
		r.speak()
		r.cut()
		r.wg.Wait()
	})
	u.Host = r.ln.Addr().String()
	through, err := brokers.ParseAddress(u.String())
	if err != nil {
		t.Fatal(err)
	}
	return r, through
}

func (r *relay) accept() {
	for {
		near, err := r.ln.Accept()
		if err != nil {
			return
		}
		far, err := net.Dial("tcp", r.target)
		if err != nil {
			near.Close() //nolint:errcheck // the client sees EOF
			continue
		}
		r.mu.Lock()
		r.conns = append(r.conns, near, far)
		r.mu.Unlock()
		r.wg.Go(func() { r.pass(near, far) })
		r.wg.Go(func() { r.pass(far, near) })
	}
}

func (r *relay) pass(to io.WriteCloser, from io.ReadCloser) {
	defer to.Close()   //nolint:errcheck // closing either side closes both
	defer from.Close() //nolint:errcheck // as above
	for {
		f, err := wire.Read(from)
		r.mu.Lock()
		silent, lost := r.silent, r.times > 0 && bytes.Contains(f.Raw, []byte(r.losing))
		if lost {
			r.times--
		}
		r.mu.Unlock()
		if silent != nil {
			<-silent
		}
		if err != nil {
			return
		}
		if lost {
			continue
		}
		if _, err := to.Write(bytes.ReplaceAll(f.Raw, []byte(r.target), []byte(r.ln.Addr().String()))); err != nil {
			return
		}
	}
}

// cut breaks all connections but keeps listening.
func (r *relay) cut() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.conns {
		c.Close() //nolint:errcheck // may already be closed
	}
	r.conns = nil
}

// lose drops the next frames that contain a text.
func (r *relay) lose(times int, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.times, r.losing = times, text
}

// hush blocks all traffic, including new connections.
func (r *relay) hush() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.silent = make(chan struct{})
}

func (r *relay) speak() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.silent != nil {
		close(r.silent)
		r.silent = nil
	}
}
