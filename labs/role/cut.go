package role

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"syscall"
)

// cutConnections shuts down all TCP connections of this process except those to keep, and
// returns their number. As in a network failure, neither side can close at the protocol level.
// The client library is not involved.
func cutConnections(keep string) (int, error) {
	fds, err := os.ReadDir("/dev/fd")
	if err != nil {
		return 0, fmt.Errorf("cut the connections: %w", err)
	}
	n := 0
	var errs []error
	for _, f := range fds {
		fd, err := strconv.Atoi(f.Name())
		if err != nil {
			continue
		}
		peer, err := syscall.Getpeername(fd)
		isTCP := err == nil && address(peer) != ""
		if !isTCP || address(peer) == keep {
			continue
		}
		if err := syscall.Shutdown(fd, syscall.SHUT_RDWR); err != nil && !errors.Is(err, syscall.ENOTCONN) {
			errs = append(errs, fmt.Errorf("cut the connection to %s: %w", address(peer), err))
			continue
		}
		n++
	}
	return n, errors.Join(errs...)
}

// address returns host:port, or "" if s is not an IP address.
func address(s syscall.Sockaddr) string {
	switch a := s.(type) {
	case *syscall.SockaddrInet4:
		return net.JoinHostPort(net.IP(a.Addr[:]).String(), strconv.Itoa(a.Port))
	case *syscall.SockaddrInet6:
		return net.JoinHostPort(net.IP(a.Addr[:]).String(), strconv.Itoa(a.Port))
	}
	return ""
}
