package tunnel

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"

	"golang.org/x/crypto/ssh"
)

// The types of a link's channels.
const (
	controlChannel = "control"
	callsChannel   = "calls"
	portChannel    = "port" // its data is a port that the host offers
)

// Link is one side of a tunnel over a single stream. Read and Write use the control connection.
//
// SSH serves only to multiplex: its channels have flow control and a half-close. The stream is
// private already, so neither side proves its identity.
type Link struct {
	io.ReadWriter
	// Calls is a second connection, on which the container asks the host for something.
	Calls io.ReadWriteCloser

	end   *End
	peer  ssh.Conn
	ports sync.Map // the server for each port that the host offers, or the ports on which the container listens
}

// Host opens the host's side of a link, and takes over the stream. The caller must call Close.
func Host(ctx context.Context, stream io.ReadWriteCloser) (*Link, error) {
	defer context.AfterFunc(ctx, func() { _ = stream.Close() })()
	config := &ssh.ClientConfig{HostKeyCallback: ssh.InsecureIgnoreHostKey()}
	peer, channels, requests, err := ssh.NewClientConn(conn{ReadWriteCloser: stream}, "", config)
	if err != nil {
		return nil, fmt.Errorf("open the tunnel: %w", err)
	}
	l := newLink(peer, requests)
	l.serve(channels)
	if l.ReadWriter, err = l.open(controlChannel, ""); err == nil {
		l.Calls, err = l.open(callsChannel, "")
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open the tunnel: %w", err), l.Close())
	}
	return l, nil
}

// Offer lets the container reach those servers, each HOST:PORT, that are on this machine. It returns the ports for Listen.
func (l *Link) Offer(servers []string) (ports []string) {
	for port, server := range onThisMachine(servers) {
		l.ports.Store(port, server)
		ports = append(ports, port)
	}
	return ports
}

// Guest opens the container's side of a link, and takes over the stream. The caller must call Close.
func Guest(ctx context.Context, stream io.ReadWriteCloser) (*Link, error) {
	defer context.AfterFunc(ctx, func() { _ = stream.Close() })()
	key, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		return nil, fmt.Errorf("open the tunnel: %w", err)
	}
	config := &ssh.ServerConfig{NoClientAuth: true}
	config.AddHostKey(key)
	peer, channels, requests, err := ssh.NewServerConn(conn{ReadWriteCloser: stream}, config)
	if err != nil {
		return nil, fmt.Errorf("open the tunnel: %w", err)
	}
	l := newLink(peer, requests)
	if l.ReadWriter, err = accept(<-channels); err == nil {
		l.Calls, err = accept(<-channels)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open the tunnel: %w", err), l.Close())
	}
	return l, nil
}

// Listen leads some ports of the container to the servers that the host has offered there.
func (l *Link) Listen(ports []string) error {
	for _, port := range ports {
		if _, listens := l.ports.LoadOrStore(port, ""); listens {
			continue
		}
		ln, err := new(net.ListenConfig).Listen(l.end.ctx, "tcp", "127.0.0.1:"+port)
		if err != nil {
			return fmt.Errorf("open a tunnel to the host: %w", err)
		}
		l.end.forward(ln, func(context.Context) (io.ReadWriteCloser, error) { return l.open(portChannel, port) })
	}
	return nil
}

func newLink(peer ssh.Conn, requests <-chan *ssh.Request) *Link {
	l := &Link{end: New(), peer: peer}
	l.end.tasks.Go(func() {
		ssh.DiscardRequests(requests) // until the stream ends
		l.end.stop()
	})
	return l
}

func accept(wish ssh.NewChannel) (ssh.Channel, error) {
	if wish == nil {
		return nil, io.ErrUnexpectedEOF
	}
	channel, _, err := wish.Accept() // neither side sends a request on a channel
	return channel, err
}

func (l *Link) open(kind, data string) (ssh.Channel, error) {
	channel, _, err := l.peer.OpenChannel(kind, []byte(data))
	return channel, err
}

// serve connects the other side's channels.
func (l *Link) serve(channels <-chan ssh.NewChannel) {
	l.end.tasks.Go(func() {
		for wish := range channels {
			offered, _ := l.ports.Load(string(wish.ExtraData()))
			address, _ := offered.(string) // nothing answers at an empty address
			l.end.tasks.Go(func() { l.connect(wish, address) })
		}
	})
}

func (l *Link) connect(wish ssh.NewChannel, address string) {
	server, err := new(net.Dialer).DialContext(l.end.ctx, "tcp", address)
	if err != nil {
		_ = wish.Reject(ssh.ConnectionFailed, err.Error()) // fails if the link has ended
		return
	}
	client, requests, err := wish.Accept()
	if err != nil {
		_ = server.Close()
		return
	}
	ctx, hangUp := context.WithCancel(l.end.ctx)
	defer hangUp()
	join(ctx, client, server, func() {
		ssh.DiscardRequests(requests) // until either side closes the channel
		hangUp()
	})
}

// Done is closed when the link has ended.
func (l *Link) Done() <-chan struct{} { return l.end.ctx.Done() }

// Close ends the stream, all listeners and all connections. Close never fails, and may be repeated.
func (l *Link) Close() error {
	_ = l.peer.Close() // the other side may have closed the stream
	l.end.Close()
	return nil
}
