package database

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/mqlab/mqlab/sandbox/store"
)

// largeTable is the size in bytes from which it is quicker to find the changed rows of a table than to read them all.
const largeTable = 2 << 20

// follower is a product that can tell which parts of a large table may have changed.
type follower interface {
	// follow prepares the large tables for that, before the snapshot.
	follow(ctx context.Context) (map[table]followed, error)
}

// followed is a large table of a snapshot.
type followed struct {
	block string // see store.SaveTable
	// suspects returns the parts that may have changed on a server with that snapshot, or nil if any part may have.
	suspects func(context.Context, *Server) (*store.Suspects, error)
	rows     *store.SavedTable
}

// saveLarge saves the large tables.
func (s *Server) saveLarge(ctx context.Context, to *Snapshot) error {
	product, follows := s.product.(follower)
	if !follows {
		return nil
	}
	large, err := product.follow(ctx)
	if err != nil {
		return fmt.Errorf("find the large tables: %w", err)
	}
	for at, f := range large {
		path := filepath.Join(to.dir, fmt.Sprint("large-", len(to.large)))
		if f.rows, err = store.SaveTable(ctx, s.probe(at.database), at.name, f.block, path); err != nil {
			return fmt.Errorf("read the table %s: %w", at.name, err)
		}
		to.large[at] = f
		to.addDatabase(at.database)
	}
	return nil
}

// addLarge adds the changes to a large table.
func (s *Server) addLarge(ctx context.Context, at table, d *store.Difference) {
	f := s.base.large[at]
	suspects, err := f.suspects(ctx, s)
	var c store.Change
	if err == nil {
		c, err = f.rows.Change(ctx, s.probe(at.database), suspects)
	}
	if err != nil {
		d.Unread = append(d.Unread, store.Unread{Store: s.target(), Name: at.name, Err: err})
		return
	}
	c.Before.Store, c.After.Store = s.target(), s.target()
	d.Add(at.database, c.Before, c.After)
}
