package wire

import (
	"context"
	"io"
	"net/url"
)

// Through returns the port of 127.0.0.1 that leads through the proxy to a server, HOST:PORT.
type Through func(server string) (port int, err error)

// Protocol describes a broker's protocol. A value holds the state of one program.
type Protocol struct {
	// Port is the broker's usual port, and Secure is its usual port for TLS, or 0. Beside lists
	// the ports of the broker's other services, which a program must not reach.
	Port, Secure int
	Beside       []int
	// OftenSecure lists further ports on which a TLS handshake is taken to be meant for the broker.
	OftenSecure []int
	// Greets reports whether the first bytes of a connection belong to the protocol.
	Greets func(first []byte) bool
	// Unfollowed reports whether the first bytes to a port look like a second protocol of the
	// broker, which the tap refuses. Unfollowed may be nil.
	Unfollowed func(port int, first []byte) bool
	// Polls reports whether a write begins a request for messages. It may be nil.
	Polls func(first []byte) bool

	Schemes   []string // of the broker's URLs; the first scheme is the proxy's
	Names     []string // words in the names of variables that hold the broker's address
	Bare      bool     // programs expect HOST:PORT instead of a URL
	KeepsPath bool     // a URL keeps its path and options, because the tap replaces the virtual host
	WebLookup bool     // clients also accept an http:// URL as the broker's address

	// Tap returns the tap for a new connection. The tap replaces the addresses that the broker
	// names with the proxy's addresses.
	Tap func(w Watcher, broker *url.URL, through Through) Tap
	// Bury removes the callers that are gone from their groups and describes the result. Bury is nil
	// if the end of the connections is enough.
	Bury func(ctx context.Context, broker *url.URL) (done string, err error)
	// Coordinated is set if a client must join its group at the broker, which then hands out the partitions.
	Coordinated bool
	// ChecksTime is set if the broker refuses a timestamp far in the future, unless it is configured otherwise.
	ChecksTime bool
	// Offsets is nil unless programs acknowledge by committing offsets.
	Offsets *Offsets
	// HideCommits makes a topic look new to the program: the group has no offsets, and the topic
	// begins with the first uncommitted message. A commit or an empty name ends the pretence.
	// HideCommits is nil unless a new group can miss messages.
	HideCommits func(topic string)
	// Undecided counts the transactions about which the broker will ask the program. It may be nil.
	Undecided func() int

	// The proxy's owner may set the following fields.
	Certifier Certifier
	Login     string // the program's USER:PASSWORD, for mechanisms in which the server must know the password
	// Others are the protocols of other products. A traced program must reach no such broker,
	// except on the ports in Allowed.
	Others  []Protocol
	Allowed []int
	// Record returns the writer that gets a copy of all that a new connection passes to the broker.
	Record func() io.Writer
	// Supply is called before the broker gets a command that names a resource, and may create that resource.
	Supply func(context.Context, Use, Resource)
	// Tested names the topic and the group of a test.
	Tested Subscription
	// HoldsGroupsBack is set if the other groups then get no message from that topic.
	HoldsGroupsBack bool

	absent bool
}

// NoProtocol stands for the broker of a program that uses none. No connection leads to its proxy.
func NoProtocol() Protocol {
	return Protocol{Greets: func([]byte) bool { return false }, Schemes: []string{"none"}, absent: true}
}

// Absent reports whether p is the result of NoProtocol.
func (p Protocol) Absent() bool { return p.absent }
