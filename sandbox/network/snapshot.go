package network

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/mqlab/mqlab/sandbox/database"
	"github.com/mqlab/mqlab/sandbox/registry"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// Snapshot is the content of all servers, by their addresses.
type Snapshot map[string]savedServer

type savedServer struct {
	kind     scenario.ProbeKind // empty for a schema registry
	schemas  registry.Snapshot
	original string
	port     uint16
	content  *database.Snapshot // nil if the server had not started
}

// Close removes the snapshot.
func (s Snapshot) Close() (err error) {
	for _, server := range s {
		if server.content != nil {
			err = errors.Join(err, server.content.Close())
		}
	}
	return err
}

// Save returns the content of all servers. The caller must close it, also after an error.
func (n *Network) Save(ctx context.Context) (Snapshot, error) {
	var mu sync.Mutex
	saved := Snapshot{}
	if err := n.saveRegistries(ctx, saved); err != nil {
		return saved, err
	}
	return saved, n.together(func(e *endpoint, s *database.Server) error {
		content, err := s.Save(ctx)
		mu.Lock()
		defer mu.Unlock()
		saved[e.address] = savedServer{kind: s.Kind, original: e.original, port: e.port, content: content}
		return err
	})
}

// Restore starts all servers anew from a snapshot, which may be nil or stem from another network.
func (n *Network) Restore(ctx context.Context, from Snapshot) error {
	for address, saved := range from {
		e, err := n.endpointFor(cmp.Or(saved.original, address), saved.port)
		if err != nil {
			return err
		}
		if saved.kind == "" {
			e.becomeRegistry()
		} else if expected := e.server.Load(); expected == nil || !expected.Used() {
			e.server.Store(e.newServer(saved.kind))
		}
	}
	if err := n.restoreRegistries(from); err != nil {
		return err
	}
	return n.together(func(e *endpoint, s *database.Server) error { return s.Restore(ctx, from[e.address].content) })
}

// Changes adds the rows that have changed since the latest Save or Restore.
func (n *Network) Changes(ctx context.Context, d *store.Difference) error {
	for _, e := range n.served() {
		if err := e.server.Load().Changes(ctx, d); err != nil {
			return err
		}
	}
	return nil
}

// together calls f for all servers at once.
func (n *Network) together(f func(*endpoint, *database.Server) error) error {
	var calls sync.WaitGroup
	all := n.served()
	errs := make([]error, len(all))
	for i, e := range all {
		calls.Go(func() { errs[i] = f(e, e.server.Load()) })
	}
	calls.Wait()
	return errors.Join(errs...)
}
