package network

import (
	"context"

	"github.com/mqlab/mqlab/sandbox/registry"
)

// becomeRegistry puts a schema registry behind the endpoint, unless it has one.
func (e *endpoint) becomeRegistry() {
	n := e.network
	e.registry.CompareAndSwap(nil, &registry.Registry{
		Address: e.address, Local: e.original, Copy: n.Registry,
		Note: func(text string) { n.Note("registry", text) },
		Filling: func() func(error) {
			done := owner{n}.Preparing()
			return func(err error) {
				if done(nil); err != nil {
					n.Fail(err)
				}
			}
		},
	})
	e.refused.Store(false)
}

// IsRegistry reports whether a schema registry stands in for an address.
func (n *Network) IsRegistry(address string) bool {
	e := n.find(address)
	return e != nil && e.registry.Load() != nil
}

func (n *Network) registries() (all []*endpoint) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for name, e := range n.endpoints {
		if name == e.address && e.registry.Load() != nil {
			all = append(all, e)
		}
	}
	return all
}

func (n *Network) saveRegistries(ctx context.Context, to Snapshot) error {
	for _, e := range n.registries() {
		schemas, err := e.registry.Load().Save(ctx)
		if err != nil {
			return err
		}
		to[e.address] = savedServer{original: e.original, port: e.port, schemas: schemas}
	}
	return nil
}

func (n *Network) restoreRegistries(from Snapshot) error {
	for _, e := range n.registries() {
		if err := e.registry.Load().Restore(from[e.address].schemas); err != nil {
			return err
		}
	}
	return nil
}
