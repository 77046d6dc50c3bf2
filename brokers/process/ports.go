package process

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"syscall"
)

// Servers get ports below the kernel's own range. The kernel could give a port of that range to any other
// socket while a server starts or restarts. The server's clients would then reach a stranger.
const firstPort, portCount = 20_000, 10_000

// Each process of mqlab walks through the ports from a random start.
var (
	portOffset = rand.IntN(portCount)
	portsTaken atomic.Int64
)

// FreePorts returns n consecutive ports that are unused on all interfaces.
func FreePorts(n int) (ports []int, err error) {
	for range portCount {
		first := firstPort + (portOffset+int(portsTaken.Add(int64(n))))%(portCount-n)
		ports = nil
		for port := first; port < first+n; port++ {
			if err = tryPort(port); err != nil {
				break
			}
			ports = append(ports, port)
		}
		if err == nil {
			return ports, nil
		}
	}
	return nil, fmt.Errorf("find a free port from %d to %d: %w", firstPort, firstPort+portCount-1, err)
}

// tryPort binds a port without listening, and releases the port at once.
func tryPort(port int) error {
	syscall.ForkLock.RLock() // a child that is being forked would keep the socket open for a moment
	defer syscall.ForkLock.RUnlock()
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(socket) //nolint:errcheck // nothing was written
	return syscall.Bind(socket, &syscall.SockaddrInet4{Port: port})
}
