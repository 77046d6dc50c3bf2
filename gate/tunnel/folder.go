package tunnel

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// This file has the released form of a tunnel, which mqlab no longer uses: a folder that both
// sides share has a Unix socket for each port. Such sockets do not reach into a virtual machine.

const suffix = ".port"

// Listen opens a Unix socket for any user, because the container's user is unknown. A parent
// folder must keep out the other users of the host.
func Listen(ctx context.Context, path string) (net.Listener, error) {
	ln, err := new(net.ListenConfig).Listen(ctx, "unix", path)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o777); err != nil {
		return nil, errors.Join(err, ln.Close())
	}
	return ln, nil
}

// Export offers the servers on this machine in dir. A container reaches other servers by itself.
func (e *End) Export(dir string, servers []string) error {
	for port, server := range onThisMachine(servers) {
		ln, err := Listen(e.ctx, filepath.Join(dir, port+suffix))
		if err != nil {
			return fmt.Errorf("open a tunnel to %s: %w", server, err)
		}
		e.forward(ln, dialer("tcp", server))
	}
	return nil
}

// Import listens on each port that dir offers.
func (e *End) Import(dir string) error {
	sockets, err := filepath.Glob(filepath.Join(dir, "*"+suffix))
	for _, socket := range sockets {
		ln, err := new(net.ListenConfig).Listen(e.ctx, "tcp", "127.0.0.1:"+strings.TrimSuffix(filepath.Base(socket), suffix))
		if errors.Is(err, syscall.EADDRINUSE) { // the container shares the host's network
			continue
		}
		if err != nil {
			return fmt.Errorf("open a tunnel to the host: %w", err)
		}
		e.forward(ln, dialer("unix", socket))
	}
	return err
}

func dialer(network, address string) dial {
	return func(ctx context.Context) (io.ReadWriteCloser, error) {
		return new(net.Dialer).DialContext(ctx, network, address)
	}
}
