package wire

import (
	"errors"
	"io"
	"net"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// inbound is the program's side of a connection. It tells whether the tap has handled
// every byte that the program has sent.
type inbound struct {
	net.Conn
	raw syscall.RawConn
	fd  int32 // for drained; if the socket has been closed meanwhile, that check is just repeated

	mu      sync.Mutex // held while the kernel hands over bytes
	waiting bool       // the tap has handled everything and waits for more
}

func follow(c net.Conn) (net.Conn, error) {
	s, ok := c.(syscall.Conn)
	if !ok {
		return c, nil
	}
	raw, err := s.SyscallConn()
	if err != nil {
		return nil, err
	}
	in := &inbound{Conn: c, raw: raw}
	return in, raw.Control(func(fd uintptr) { in.fd = int32(fd) })
}

// Read reads under the lock, so that the bytes are never in between the kernel and the tap.
func (c *inbound) Read(b []byte) (n int, err error) {
	c.mu.Lock()
	c.waiting = true
	c.mu.Unlock()
	var failed error
	err = c.raw.Read(func(fd uintptr) bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		// A client without TCP_NODELAY keeps its next bytes back until it has an
		// acknowledgement. The kernel forgets the option, see tcp(7).
		syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_QUICKACK, 1) //nolint:errcheck // without it the bytes come later
		for {
			n, failed = syscall.Read(int(fd), b)
			if !errors.Is(failed, syscall.EINTR) {
				break
			}
		}
		c.waiting = errors.Is(failed, syscall.EAGAIN)
		return !c.waiting
	})
	switch {
	case err != nil:
		return 0, err
	case failed != nil:
		return 0, failed
	case n == 0 && len(b) > 0:
		return 0, io.EOF
	}
	return n, nil
}

// drained reports whether the taps have handled everything that has arrived on some connections. It asks the kernel
// only once, because a client may have a connection for each partition, and each of its writes waits for this.
func drained(conns []*inbound) bool {
	sockets := make([]unix.PollFd, len(conns))
	for i, c := range conns {
		sockets[i] = unix.PollFd{Fd: c.fd, Events: unix.POLLIN}
	}
	if _, err := unix.Poll(sockets, 0); err != nil {
		return false
	}
	for i, c := range conns { // bytes that had left the kernel by then keep their tap from waiting
		if sockets[i].Revents&unix.POLLIN != 0 || !c.waits() {
			return false
		}
	}
	return true
}

func (c *inbound) waits() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.waiting
}
