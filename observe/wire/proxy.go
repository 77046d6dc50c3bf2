package wire

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/internal/freeport"
)

// The pause between two checks for unread bytes grows from drainEvery to longestDrainPause.
const drainEvery, longestDrainPause = 50 * time.Microsecond, time.Millisecond

// leaveTimeout bounds the wait for a broker to confirm the end of a connection.
const leaveTimeout = 5 * time.Second

// noticeTimeout bounds the wait for a program to answer the notice of a shutdown.
const noticeTimeout = time.Second

// Proxy stands between one program and its broker.
type Proxy struct {
	ln     net.Listener // forwards to the broker's address
	proto  Protocol
	broker *url.URL
	watch  Watcher

	accepted atomic.Int64 // connections so far
	forsaken atomic.Int64 // calls to Forsake
	away     atomic.Bool
	draining chan struct{} // holds a token while a call to Drained is polling

	wg    sync.WaitGroup
	mu    sync.Mutex
	conns map[net.Conn]side       // both sides of every connection
	ways  map[string]net.Listener // forward to the broker's other servers, by address
	// entrances holds the server behind each port of an Entrance.
	entrances map[int]string
}

// side is one half of a connection through the proxy.
type side struct {
	by      Caller
	broker  bool
	tap     Tap          // nil until the broker has been reached
	stalled *atomic.Bool // see Stall; may be nil
	warned  bool         // of a shutdown, so the connection ends by itself
}

// ListenAt opens the proxy on 127.0.0.1. It takes the given port if that port is free and not 0, and otherwise any free port.
func ListenAt(ctx context.Context, port int, p Protocol, broker *url.URL, w Watcher) (_ *Proxy, err error) {
	var ln net.Listener
	if port != 0 {
		ln, err = new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	}
	if ln == nil {
		ln, err = freeport.Listen(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("open a proxy before the broker: %w", err)
	}
	if broker.Port() == "" {
		usual := p.Port
		if Encrypted(broker) {
			usual = cmp.Or(p.Secure, p.Port)
		}
		broker.Host = net.JoinHostPort(broker.Hostname(), strconv.Itoa(usual))
	}
	x := &Proxy{ln: ln, proto: p, broker: broker, watch: w, draining: make(chan struct{}, 1),
		conns: map[net.Conn]side{}, ways: map[string]net.Listener{}, entrances: map[int]string{}}
	x.wg.Go(func() { x.accept(ctx, ln, broker.Host, w, nil) })
	return x, nil
}

// Port returns the port that forwards to the broker's address.
func (x *Proxy) Port() int { return portOf(x.ln) }

// Ports returns all ports of the proxy, beginning with Port.
func (x *Proxy) Ports() []int {
	ports := []int{x.Port()}
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, ln := range x.ways {
		ports = append(ports, portOf(ln))
	}
	// A client may connect again to the peer address of a connection.
	return slices.AppendSeq(ports, maps.Keys(x.entrances))
}

// through returns the local port that forwards to server.
func (x *Proxy) through(ctx context.Context, server string) (int, error) {
	if server == x.broker.Host {
		return x.Port(), nil
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	ln := x.ways[server]
	if ln == nil {
		var err error
		if ln, err = freeport.Listen(ctx); err != nil {
			return 0, fmt.Errorf("open a proxy before %s: %w", server, err)
		}
		x.ways[server] = ln
		x.wg.Go(func() { x.accept(ctx, ln, server, x.watch, nil) })
	}
	return portOf(ln), nil
}

// accept serves the connections of a listener. e is nil for a port that all instances share.
func (x *Proxy) accept(ctx context.Context, ln net.Listener, server string, w Watcher, e *Entrance) {
	for {
		c, err := ln.Accept()
		if err != nil {
			return // the listener was closed
		}
		x.accepted.Add(1)
		followed, err := follow(c)
		if err != nil {
			c.Close() //nolint:errcheck // nothing was read
			continue
		}
		by := Caller{proxy: x, entrance: e, forsaken: x.forsaken.Load()}
		x.mu.Lock()
		x.conns[followed] = side{by: by}
		x.mu.Unlock()
		x.wg.Go(func() { x.serve(ctx, followed, server, w, by) })
	}
}

// serve follows a connection. When either side ends, serve ends the other side, so the broker
// notices a crash as it would without the proxy.
func (x *Proxy) serve(ctx context.Context, program net.Conn, server string, w Watcher, by Caller) {
	defer x.end(program)
	if x.proto.Absent() { // the program's first bytes show which broker it looks for
		io.Copy(io.Discard, program) //nolint:errcheck // ends with the connection
	}
	if x.away.Load() || x.proto.Absent() {
		return
	}
	upstream, err := Dial(ctx, x.broker, server)
	if err != nil {
		return // the program sees a closed connection
	}
	broker := socket(upstream)
	defer x.end(broker)
	proxy := ctx // other ways outlive this connection
	t := x.proto.Tap(w, x.broker, func(server string) (int, error) { return x.through(proxy, server) })
	stalled := new(atomic.Bool)
	x.mu.Lock()
	x.conns[program], x.conns[broker] = side{by: by, tap: t, stalled: stalled}, side{by: by, broker: true}
	x.mu.Unlock()
	if by.Forsaken() { // Forsake may have missed the broker's side, which was still being dialled
		return
	}
	ctx = context.WithValue(ctx, callerKey{}, by)
	ctx = context.WithValue(ctx, protocolKey{}, &x.proto)
	ctx, over := context.WithCancel(context.WithValue(ctx, stallKey{}, stalled))
	defer over()
	from, to, err := x.admit(ctx, t, program, upstream)
	if err != nil {
		x.refuse(err)
		return
	}
	var back sync.WaitGroup
	back.Go(func() {
		x.refuse(t.FromBroker(ctx, upstream, lenient{to}))
		if by.Forsaken() {
			<-ctx.Done()
		}
		x.end(program)
		over()
	})
	x.refuse(t.FromProgram(ctx, from, x.recorded(upstream)))
	x.end(program)
	over()
	if broker.SetDeadline(time.Now().Add(leaveTimeout)) != nil || !leave(t, upstream) {
		x.end(broker)
	}
	back.Wait()
}

func (x *Proxy) recorded(broker io.Writer) io.Writer {
	if x.proto.Record == nil {
		return broker
	}
	return io.MultiWriter(x.proto.Record(), broker)
}

// admit completes the program's TLS handshake and login, and returns the rest of the connection.
func (x *Proxy) admit(ctx context.Context, t Tap, program, broker net.Conn) (from io.Reader, to io.Writer, err error) {
	plain, err := Decrypted(program, x.proto.Certifier, "h2") // a gRPC client must get far enough to be recognized
	door, logsIn := t.(Doorkeeper)
	if err != nil || !logsIn {
		return plain, plain, err
	}
	unread, err := door.LogIn(ctx, plain, broker, x.proto.Login)
	return io.MultiReader(bytes.NewReader(unread), plain), plain, err
}

// leave ends a connection in order, and reports whether the broker will confirm the end.
func leave(t Tap, broker net.Conn) bool {
	if leaver, ok := t.(Leaver); ok {
		return leaver.Leave(broker)
	}
	return socket(broker).CloseWrite() == nil
}

// lenient writes to a program that may have gone. The tap still reads the program's last
// commands and the broker's responses to them.
type lenient struct{ program io.Writer }

func (l lenient) Write(b []byte) (int, error) {
	l.program.Write(b) //nolint:errcheck // FromProgram notices the end
	return len(b), nil
}

// refuse reports an Error to the watcher.
func (x *Proxy) refuse(err error) {
	var wrong *Error
	if errors.As(err, &wrong) {
		x.watch.Refused(err)
	}
}

// Error explains why a tap cannot follow a connection.
type Error struct{ Why string }

func (e *Error) Error() string { return e.Why }

// Ended reports whether an error means the end of a connection, and not unreadable data.
func Ended(err error) bool {
	_, network := errors.AsType[net.Error](err) // includes a bare errno
	return network || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

func (x *Proxy) end(c net.Conn) {
	x.mu.Lock()
	delete(x.conns, c)
	x.mu.Unlock()
	c.Close() //nolint:errcheck // the connection may be closed already
}

// Bury removes the instances that are gone from their groups, and describes the result; see
// Caller.Gone. The description is empty if these instances were in no group.
func (x *Proxy) Bury(ctx context.Context) (done string, err error) {
	if x.proto.Offsets != nil {
		x.proto.Offsets.bury()
	}
	if x.proto.Bury == nil {
		return "", nil
	}
	return x.proto.Bury(ctx, x.broker)
}

// Drained returns when the tap has handled everything that the program has sent on any of
// its connections. The callers take turns, because dozens of polling threads would starve the taps that they wait for.
func (x *Proxy) Drained(ctx context.Context) error {
	if x.drained() {
		return nil
	}
	select {
	case x.draining <- struct{}{}:
		defer func() { <-x.draining }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for pause := drainEvery; !x.drained(); pause = min(pause+pause/2, longestDrainPause) {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
	}
	return nil
}

type stallKey struct{}

// Stall lets a watcher hold a command as a slow network would: Drained ignores the connection
// until resume is called. Stall has no effect unless the proxy has passed ctx to the watcher.
func Stall(ctx context.Context) (resume func()) {
	stalled, ok := ctx.Value(stallKey{}).(*atomic.Bool)
	if !ok {
		return func() {}
	}
	stalled.Store(true)
	return func() { stalled.Store(false) }
}

func (x *Proxy) drained() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	var awaited []*inbound
	for c, s := range x.conns {
		stalled := s.stalled != nil && s.stalled.Load()
		if in, ok := c.(*inbound); ok && !stalled {
			awaited = append(awaited, in)
		}
	}
	return drained(awaited)
}

// Closed returns when no program is connected, apart from the running instances with an Entrance.
func (x *Proxy) Closed(ctx context.Context) error {
	for x.connected() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Millisecond):
		}
	}
	return nil
}

func (x *Proxy) connected() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, s := range x.conns {
		if s.by.Ended() {
			return true
		}
	}
	return false
}

// Forsake breaks the broker's side of the program's connections, as a broker does after a
// timeout, and returns their number. The program keeps the data that is on its way, and
// notices the end at its next write.
func (x *Proxy) Forsake() int {
	x.forsaken.Add(1)
	return x.endAll(func(s side) bool { return s.broker })
}

// Cut breaks both sides of the program's connections and returns their number.
func (x *Proxy) Cut() int { return x.endAll(func(side) bool { return true }) / 2 }

// Sever breaks the program's side of the connections on which the program consumes. The broker
// still carries out the commands that were passed on.
func (x *Proxy) Sever() int {
	return x.endAll(func(s side) bool {
		b, ok := s.tap.(Bystander)
		return s.breakable() && (!ok || !b.Uninvolved())
	})
}

// Away makes the broker seem to be down, or up again. Meanwhile every connection breaks at once.
func (x *Proxy) Away(away bool) {
	if x.away.Store(away); away {
		x.endAll(side.breakable)
	}
}

func (s side) breakable() bool { return !s.broker && !s.warned }

// AnnounceShutdown ends the program's connections as a broker does that is being stopped.
// It leaves a connection alone if its protocol has no such notice.
func (x *Proxy) AnnounceShutdown() {
	x.mu.Lock()
	conns := maps.Clone(x.conns)
	x.mu.Unlock()
	for c, s := range conns {
		a, announces := s.tap.(Announcer)
		if !announces || c.SetDeadline(time.Now().Add(noticeTimeout)) != nil || !a.AnnounceShutdown() {
			continue
		}
		x.mu.Lock()
		if _, open := x.conns[c]; open {
			s.warned = true
			x.conns[c] = s
		}
		x.mu.Unlock()
	}
}

// Accepted returns the number of connections that were ever made to the proxy.
func (x *Proxy) Accepted() int { return int(x.accepted.Load()) }

func (x *Proxy) endAll(which func(side) bool) int {
	x.mu.Lock()
	var open []net.Conn
	for c, s := range x.conns {
		if which(s) {
			open = append(open, c)
		}
	}
	x.mu.Unlock()
	for _, c := range open {
		x.end(c)
	}
	return len(open)
}

// Yield stops accepting connections, so that the proxy of another instance of
// the program finds the usual port free.
func (x *Proxy) Yield() {
	x.ln.Close() //nolint:errcheck // the listener may be closed already
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, ln := range x.ways {
		ln.Close() //nolint:errcheck // as above
	}
}

// Close ends the proxy and every connection.
func (x *Proxy) Close() {
	x.Yield()
	x.Cut()
	x.wg.Wait()
}
