package request

import (
	"context"
	"net/netip"

	"github.com/mqlab/mqlab/scenario"
)

// This part of the package makes the requests of a test to the tested service.

// Guide follows a request. Both methods may block, and may be called several times.
type Guide interface {
	// Connect is called before a TCP connection, and returns the port to connect to.
	Connect(to netip.AddrPort) uint16
	// Send is called before data goes out on a connection.
	Send()
}

// Call makes a request. The error describes the failure for the user, and nil means success. env
// holds additional variables for a command.
func Call(ctx context.Context, f scenario.Fixture, env []string, g Guide) error {
	if method, address, short := scenario.ShortRequest(f.Request); short {
		return fetch(ctx, method, address, f, g)
	}
	return run(ctx, f.Request, env, g)
}

func local(port uint16) netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), port)
}
