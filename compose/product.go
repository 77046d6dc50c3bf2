package compose

import (
	"context"
	"io/fs"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/standin"
)

// Product is what differs by product where a broker is brought up.
type Product struct {
	Name  string
	Files fs.FS // compose.yml, pom.xml, the templates of the configuration
	// Address is the URL of a broker whose ports are these: the one for its
	// clients first, then that for its administration or, in RocketMQ, the broker.
	Address func(host string, ports []int) string
	// Page is the broker's own web page at such an address, or nothing; nil: none has one.
	Page func(brokers.Address) string
	// Nudge asks a broker that listens to get on with its start; nil: none does.
	Nudge  func(ctx context.Context, ports []int) error
	Recipe Recipe
	// StandIn serves the product's protocol until ctx ends.
	StandIn func(context.Context, standin.Options) (standin.Server, error)
	// Lacks is what the stand-in cannot do though the product can.
	Lacks []brokers.Capability
	// NotServed is what the stand-in refuses of the protocol.
	NotServed func() []string
}

// Served is the Open of a stand-in as one of any.
func Served[S standin.Server](open func(context.Context, standin.Options) (S, error)) func(context.Context, standin.Options) (standin.Server, error) {
	return func(ctx context.Context, o standin.Options) (standin.Server, error) { return open(ctx, o) }
}

// Recipe is how a product is started as a plain process.
type Recipe interface {
	// Missing says why the product cannot be started here, or nil.
	Missing() error
	// Release is the version that would be started, or nothing: then only the broker
	// knows it.
	Release() string
	// Node lays out a broker in a folder of its own: its configuration is
	// written, its ports are chosen.
	Node(ctx context.Context, dir string) (*Node, error)
}

// Node is one broker that can be started as a plain process on 127.0.0.1.
type Node struct {
	Commands [][]string // started in order in one process group; the last one is the broker
	Env      []string
	Ports    []int  // as Product.Address takes them; it listens on each
	Version  string // if it is known before the broker says it
}
