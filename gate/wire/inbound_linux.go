package wire

import (
	"errors"
	"io"
	"net"
	"sync"
	"syscall"
	"unsafe"
)

// inbound is the program's side of a connection. It tells whether the tap has handled
// every byte that the program has sent.
type inbound struct {
	net.Conn
	raw syscall.RawConn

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
	return &inbound{Conn: c, raw: raw}, nil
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

// drained reports whether the tap has handled everything that has arrived.
func (c *inbound) drained() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.waiting {
		return false
	}
	unread := int32(0)
	err := c.raw.Control(func(fd uintptr) {
		syscall.Syscall(syscall.SYS_IOCTL, fd, syscall.TIOCINQ, uintptr(unsafe.Pointer(&unread))) //nolint:errcheck // of a closed socket nothing can be read
	})
	return err != nil || unread == 0
}
