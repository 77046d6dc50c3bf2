// Package native starts real and simulated brokers as local processes. Each broker has a guard
// process, which stops the broker when mqlab exits.
package native

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
)

// Provider starts the real broker as a plain child process with its own ports and
// data.
type Provider struct{ guards }

// Missing returns an error if the product is not installed.
func (Provider) Missing(_ context.Context, o *compose.Opener, product string) error {
	return o.Product(product).Recipe.Missing()
}

// Ready returns "ready" with the installed version, if known.
func (Provider) Ready(_ context.Context, o *compose.Opener, product string) string {
	if v := o.Product(product).Recipe.Release(); v != "" {
		return "ready (" + v + ")"
	}
	return "ready"
}

// Start starts a broker under a guard.
func (Provider) Start(ctx context.Context, o *compose.Opener, d brokers.Driver) (compose.Running, error) {
	p, err := startNode(ctx, o, d, compose.StartTimeout, o.Product(d.Name()).Recipe.Node)
	if err != nil {
		return nil, err
	}
	return p, nil
}

// startNode configures a node with layOut and starts the node under a guard. The node is ready
// once its ports are open, compose.Product.Nudge has run, and a test message is delivered.
func startNode(ctx context.Context, o *compose.Opener, d brokers.Driver, bound time.Duration, layOut func(context.Context, string) (*compose.Node, error)) (*guarded, error) {
	f, err := newFolder(o, d.Name())
	if err != nil {
		return nil, err
	}
	product := o.Product(d.Name())
	dir, err := safePath(f.dir)
	var n *compose.Node
	if err == nil {
		n, err = layOut(ctx, dir)
	}
	var at brokers.Address
	if err == nil {
		at, err = brokers.ParseAddress(product.Address("127.0.0.1", n.Ports))
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("configure %s: %w", d.Name(), err), f.remove())
	}
	p, err := startGuarded(o, d.Name(), f, guardSpec{Commands: n.Commands, Env: n.Env})
	if err != nil {
		return nil, err
	}
	p.origin = brokers.Origin{Product: d.Name(), Provider: compose.Native, Address: at, Lacks: []brokers.Capability{brokers.Network}}
	p.ready = func(ctx context.Context) (string, error) {
		err := listens(ctx, n.Ports...)
		if err == nil && product.Nudge != nil {
			err = product.Nudge(ctx, n.Ports)
		}
		if err != nil {
			return "", err
		}
		return brokers.Try(ctx, d, at)
	}
	version, err := p.awaitReady(ctx, bound)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start the native %s: %w", d.Name(), err), p.Release())
	}
	p.origin.Version = cmp.Or(n.Version, version)
	return p, nil
}

// listens returns an error unless every port accepts connections.
func listens(ctx context.Context, ports ...int) error {
	for _, port := range ports {
		var n net.Dialer
		c, err := n.DialContext(ctx, "tcp", "127.0.0.1:"+strconv.Itoa(port))
		if err != nil {
			return err
		}
		if err := c.Close(); err != nil {
			return err
		}
	}
	return nil
}

// Configure writes a product's templates into a folder with ${NAME} replaced.
func Configure(from fs.FS, dir string, values map[string]string, names ...string) error {
	for _, name := range names {
		b, err := fs.ReadFile(from, name)
		if err != nil {
			return err
		}
		text := os.Expand(string(b), func(k string) string { return values[k] })
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}
