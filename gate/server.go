package gate

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

// helloTimeout bounds how long an unknown connection may stay silent.
const helloTimeout = 5 * time.Second

// Server is the runner's side of the gate. The server admits expected processes and forwards their
// arrivals. Closing the server makes every role exit.
type Server struct {
	ln     net.Listener
	end    context.CancelFunc // closes every connection
	mu     sync.Mutex
	guests map[string]*Guest // by secret, until the guest connects
	wg     sync.WaitGroup
}

// Listen opens the gate on a free port of 127.0.0.1.
func Listen(ctx context.Context) (*Server, error) {
	var lc net.ListenConfig
	ln, err := lc.Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("open the gate: %w", err)
	}
	open, end := context.WithCancel(context.WithoutCancel(ctx))
	s := &Server{ln: ln, end: end, guests: map[string]*Guest{}}
	s.wg.Go(func() { s.accept(open) })
	return s, nil
}

// Guest is an expected process. A single goroutine calls its callbacks.
type Guest struct {
	Step string        // empty: accept any step name
	Stop []Checkpoint  // where the process has to wait
	Turn chan struct{} // if not nil, the welcome waits until the channel is closed
	Came func(Arrival) // the process reached a checkpoint
	Gone func()        // its connection ended; called once, only after a hello

	mu   sync.Mutex
	conn net.Conn
	held map[int]bool // arrivals without a decision
}

// Expect creates a secret for a process and returns the variables to pass to that process.
func (s *Server) Expect(g *Guest) (env []string) {
	key := rand.Text()
	g.held = map[int]bool{}
	s.mu.Lock()
	s.guests[key] = g
	s.mu.Unlock()
	return []string{EnvAddress + "=tcp:" + s.ln.Addr().String(), EnvKey + "=" + key}
}

// Forget stops expecting a process that ended without a hello.
func (s *Server) Forget(g *Guest) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k, x := range s.guests {
		if x == g {
			delete(s.guests, k)
		}
	}
}

// Close shuts down the gate. Every connected process loses its connection and must exit.
func (s *Server) Close() error {
	s.end()
	err := s.ln.Close()
	s.wg.Wait()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

func (s *Server) accept(open context.Context) {
	for {
		c, err := s.ln.Accept()
		if err != nil {
			return
		}
		s.wg.Go(func() { s.serve(open, c) })
	}
}

func (s *Server) serve(open context.Context, c net.Conn) {
	defer c.Close()                                       //nolint:errcheck // the peer is gone or refused
	defer context.AfterFunc(open, func() { c.Close() })() //nolint:errcheck // closing only unblocks the reader
	lines := bufio.NewScanner(c)
	lines.Buffer(nil, maxLine)
	g := s.greet(open, c, lines)
	if g == nil {
		return
	}
	defer func() {
		g.mu.Lock()
		g.conn = nil
		g.mu.Unlock()
		g.Gone()
	}()
	for {
		w, ok := receive(lines)
		if !ok || w.Arrive == nil {
			return // EOF or a protocol error: the role loses its gate and exits
		}
		g.mu.Lock()
		g.held[w.Arrive.N] = true
		g.mu.Unlock()
		g.Came(*w.Arrive)
	}
}

// greet performs the handshake and returns the guest, or nil.
func (s *Server) greet(open context.Context, c net.Conn, lines *bufio.Scanner) *Guest {
	if c.SetReadDeadline(time.Now().Add(helloTimeout)) != nil {
		return nil
	}
	w, ok := receive(lines)
	if !ok || w.Hello == nil {
		return nil
	}
	g := s.redeem(w.Hello.Key)
	expected := g != nil && (g.Step == "" || g.Step == w.Hello.Step)
	if !expected || c.SetReadDeadline(time.Time{}) != nil {
		return nil
	}
	if g.Turn != nil {
		select {
		case <-g.Turn:
		case <-open.Done():
			return nil
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if send(c, wire{Welcome: &welcome{Stop: g.Stop}}) != nil {
		return nil
	}
	g.conn = c
	return g
}

// redeem returns the guest for a secret and invalidates the secret.
func (s *Server) redeem(key string) *Guest {
	s.mu.Lock()
	defer s.mu.Unlock()
	var found *Guest
	var secret string
	for k, g := range s.guests {
		if subtle.ConstantTimeCompare([]byte(k), []byte(key)) == 1 {
			found, secret = g, k
		}
	}
	delete(s.guests, secret)
	return found
}

// Decide answers an arrival. Decide fails if the arrival was already answered or the process has
// disconnected.
func (g *Guest) Decide(n int, do Decision) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.conn == nil {
		return fmt.Errorf("decide arrival %d of %s: the process has left the gate", n, g.Step)
	}
	if !g.held[n] {
		return fmt.Errorf("decide arrival %d of %s: the arrival is not waiting", n, g.Step)
	}
	delete(g.held, n)
	if err := send(g.conn, wire{Decide: &decide{N: n, Do: do}}); err != nil {
		return fmt.Errorf("decide arrival %d of %s: %w", n, g.Step, err)
	}
	return nil
}

// Cut asks the process to break all its connections except the gate's.
func (g *Guest) Cut() error { return g.tell(doCut) }

// Finish asks the process to exit gracefully after its current message.
func (g *Guest) Finish() error { return g.tell(doFinish) }

func (g *Guest) tell(do string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.conn == nil {
		return fmt.Errorf("%s %s: the process has left the gate", do, g.Step)
	}
	if err := send(g.conn, wire{Do: do}); err != nil {
		return fmt.Errorf("%s %s: %w", do, g.Step, err)
	}
	return nil
}

// send writes a line with a deadline, because a frozen peer must not block the runner.
func send(c net.Conn, w wire) error {
	b, err := json.Marshal(w)
	if err != nil {
		return err
	}
	if err := c.SetWriteDeadline(time.Now().Add(helloTimeout)); err != nil {
		return err
	}
	_, err = c.Write(append(b, '\n'))
	return err
}

// receive reads a line. ok is false at EOF and for invalid JSON.
func receive(lines *bufio.Scanner) (w wire, ok bool) {
	ok = lines.Scan() && json.Unmarshal(lines.Bytes(), &w) == nil
	return w, ok
}
