package compose

import (
	"context"
	"io/fs"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/standin"
)

// Product describes how to start a broker product.
type Product struct {
	Name  string
	Files fs.FS // compose.yml, pom.xml and the configuration templates
	// Address returns a broker's URL. The first port is for clients. The second is the admin port
	// or, for RocketMQ, the broker's port.
	Address func(host string, ports []int) string
	// Page returns the URL of the broker's web UI, or "". Page may be nil.
	Page func(brokers.Address) string
	// Nudge speeds up the start of a broker that already listens. Nudge may be nil.
	Nudge  func(ctx context.Context, ports []int) error
	Recipe Recipe
	// StandIn runs the simulated broker until ctx is cancelled.
	StandIn func(context.Context, standin.Options) (standin.Server, error)
	// Lacks lists the capabilities that the simulated broker lacks.
	Lacks []brokers.Capability
	// NotServed lists the protocol features that the simulated broker rejects.
	NotServed func() []string
}

// Served adapts a simulated broker's Open function to the type of Product.StandIn.
func Served[S standin.Server](open func(context.Context, standin.Options) (S, error)) func(context.Context, standin.Options) (standin.Server, error) {
	return func(ctx context.Context, o standin.Options) (standin.Server, error) { return open(ctx, o) }
}

// Recipe describes how to start a product as a native process.
type Recipe interface {
	// Missing returns the reason why the product cannot start here, or nil.
	Missing() error
	// Release returns the installed version, or "" if only the running broker can report it.
	Release() string
	// Node chooses ports and writes a broker's configuration into dir.
	Node(ctx context.Context, dir string) (*Node, error)
}

// Node is a configured broker, ready to start as a native process on 127.0.0.1.
type Node struct {
	Commands [][]string // started in order in a shared process group; the last command is the broker
	Env      []string
	Ports    []int  // the listening ports, in the order that Product.Address expects
	Version  string // empty if unknown before the start
}
