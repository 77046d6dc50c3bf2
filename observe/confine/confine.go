// Package confine says what a process in a sandbox sees, and what it may do. A sandbox makes these rules, and the
// tracer enforces them.
package confine

import (
	"github.com/mqlab/mqlab/observe/decrypt"
)

// Rules confine a traced program. None of the functions may block.
type Rules struct {
	View
	// Server marks a program that must come to rest after a skip of the clock, before its clients wake.
	Server bool
	// OwnNetwork marks a program in a container, which may listen on all its interfaces. Any other gets only loopback.
	OwnNetwork bool
	// MayWrite gets a result of View.Resolve.
	MayWrite func(path string) bool
	// MaySend reports whether a datagram may go to IP:PORT or to a Unix socket. Other datagrams vanish. For a program
	// without a route, MaySend also decides on each connection.
	MaySend func(address string) bool

	// The other functions may be nil.

	// MayAsk reports whether a question about a host may go to DNS. Any other host gets an invented address.
	MayAsk func(host string) bool
	// MovedPort returns the port that another program has got instead of a port of this machine.
	MovedPort func(usual uint16) (port uint16, moved bool)
	// Connecting is called with the user of a process that makes a connection.
	Connecting func(uid int)
	// Busy reports whether the program may be waiting for the sandbox, and so is not idle.
	Busy func() bool
	// Follow returns the reader for a connection whose TLS ends in the sandbox, or nil.
	Follow func(server, connection string) *decrypt.Stream
}
