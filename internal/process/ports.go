package process

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"syscall"

	"github.com/mqlab/mqlab/internal/freeport"
)

// Servers get ports below the kernel's default range. The kernel could give a port of that range to any other
// socket while a server starts or restarts. The server's clients would then reach another program.
const firstPort, portCount = 20_000, 10_000

// Each process of mqlab walks through the ports from a random start.
var (
	portOffset = rand.IntN(portCount)
	portsTaken atomic.Int64
)

// FreePorts returns n consecutive ports that are unused on all interfaces. Later calls return other
// ports, until this process has walked through the whole range.
func FreePorts(n int) (ports []int, err error) {
	for range portCount {
		first := firstPort + (portOffset+int(portsTaken.Add(int64(n)))-n)%portCount
		if first+n > firstPort+portCount {
			continue
		}
		ports, err = nil, nil
		for port := first; port < first+n && err == nil; port++ {
			ports, err = append(ports, port), tryPort(port)
		}
		if err == nil {
			return ports, nil
		}
	}
	return nil, fmt.Errorf("find %d consecutive free ports from %d to %d: %w", n, firstPort, firstPort+portCount-1, err)
}

// tryPort returns an error if a server could not have a port to itself. The machine may lack IPv6.
func tryPort(port int) error {
	if freeport.Reserved(port) {
		return syscall.EADDRINUSE
	}
	if err := bind(syscall.AF_INET6, &syscall.SockaddrInet6{Port: port}); errors.Is(err, syscall.EADDRINUSE) {
		return err
	}
	return bind(syscall.AF_INET, &syscall.SockaddrInet4{Port: port})
}

// bind binds an address without listening, and releases the address at once.
func bind(family int, address syscall.Sockaddr) error {
	syscall.ForkLock.RLock() // a child that is being forked would keep the socket open for a moment
	defer syscall.ForkLock.RUnlock()
	socket, err := syscall.Socket(family, syscall.SOCK_STREAM, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(socket) //nolint:errcheck // nothing was written
	return syscall.Bind(socket, address)
}
