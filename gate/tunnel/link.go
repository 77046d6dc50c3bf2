package tunnel

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"
)

// The types of a link's channels.
const (
	controlChannel = "control" // its data lists the ports that the host offers
	portChannel    = "port"    // its data is a port that the host offers
)

// Link is one side of a tunnel over a single stream. Read and Write use the control connection.
//
// SSH serves only to multiplex: its channels have flow control and a half-close. The stream is
// private already, so neither side proves its identity.
type Link struct {
	io.ReadWriter
	end  *End
	peer ssh.Conn
}

// Host opens the host's side of a link, and takes over the stream. The other side can reach those
// servers, each HOST:PORT, that are on this machine. The caller must call Close.
func Host(ctx context.Context, stream io.ReadWriteCloser, servers []string) (*Link, error) {
	defer context.AfterFunc(ctx, func() { _ = stream.Close() })()
	config := &ssh.ClientConfig{HostKeyCallback: ssh.InsecureIgnoreHostKey()}
	peer, channels, requests, err := ssh.NewClientConn(conn{ReadWriteCloser: stream}, "", config)
	if err != nil {
		return nil, fmt.Errorf("open the tunnel: %w", err)
	}
	l, offered := newLink(peer, requests), onThisMachine(servers)
	l.serve(channels, offered)
	if l.ReadWriter, err = l.open(controlChannel, strings.Join(slices.Sorted(maps.Keys(offered)), " ")); err != nil {
		return nil, errors.Join(fmt.Errorf("open the tunnel: %w", err), l.Close())
	}
	return l, nil
}

// Guest opens the container's side of a link, and takes over the stream. Guest listens on each port
// that the host offers. The caller must call Close.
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
	if err := l.welcome(<-channels); err != nil {
		return nil, errors.Join(fmt.Errorf("open the tunnel: %w", err), l.Close())
	}
	return l, nil
}

func newLink(peer ssh.Conn, requests <-chan *ssh.Request) *Link {
	l := &Link{end: New(), peer: peer}
	l.end.tasks.Go(func() {
		ssh.DiscardRequests(requests) // until the stream ends
		l.end.stop()
	})
	return l
}

// welcome listens on the offered ports, and accepts the control connection.
func (l *Link) welcome(control ssh.NewChannel) (err error) {
	if control == nil {
		return io.ErrUnexpectedEOF
	}
	for port := range strings.FieldsSeq(string(control.ExtraData())) {
		ln, err := new(net.ListenConfig).Listen(l.end.ctx, "tcp", "127.0.0.1:"+port)
		if err != nil {
			return errors.Join(err, control.Reject(ssh.ConnectionFailed, err.Error()))
		}
		l.end.forward(ln, func(context.Context) (io.ReadWriteCloser, error) { return l.open(portChannel, port) })
	}
	l.ReadWriter, _, err = control.Accept() // neither side sends a request on a channel
	return err
}

func (l *Link) open(kind, data string) (ssh.Channel, error) {
	channel, _, err := l.peer.OpenChannel(kind, []byte(data))
	return channel, err
}

// serve connects the other side's channels. offered has the server for each port.
func (l *Link) serve(channels <-chan ssh.NewChannel, offered map[string]string) {
	l.end.tasks.Go(func() {
		for wish := range channels {
			l.end.tasks.Go(func() { l.connect(wish, offered[string(wish.ExtraData())]) })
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
