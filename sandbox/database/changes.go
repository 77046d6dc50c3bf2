package database

import (
	"cmp"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/sandbox/store"
)

// ErrOutdated means that a client has first used a database after the snapshot, which therefore lacks its rows.
var ErrOutdated = errors.New("a database was first used after the snapshot")

// chunk is the place of some tables in the file of a snapshot.
type chunk struct{ offset, size int64 }

// savedTable is a table, or why it could not be read.
type savedTable struct {
	Table   store.Table
	Failure string
}

// read visits some tables, one database after another. done is called after each database.
func (s *Server) read(ctx context.Context, tables iter.Seq[table], visit func(table, savedTable), done func()) error {
	names := map[string][]string{}
	for t := range tables {
		names[t.database] = append(names[t.database], t.name)
	}
	for database, names := range names {
		slices.Sort(names)
		err := store.ReadWhole(ctx, s.probe(database), names, func(name string, t store.Table, err error) {
			saved := savedTable{Table: t}
			if saved.Table.Store = s.target(); err != nil {
				saved.Failure = err.Error()
			}
			visit(table{database, name}, saved)
		})
		if done(); err != nil {
			return fmt.Errorf("read %s: %w", database, err)
		}
	}
	return ctx.Err()
}

// target returns the server's address as a moment names it.
func (s *Server) target() string { return Target(s.Address) }

// Target returns an address as a moment names it.
func Target(address string) string {
	if port, local := strings.CutPrefix(address, "localhost:"); local {
		return "127.0.0.1:" + port
	}
	return address
}

// saveRows writes all tables to a file, so that a comparison needs neither a second server nor much memory.
func (s *Server) saveRows(ctx context.Context, to *Snapshot) error {
	const chunkRows = 256
	if err := s.saveLarge(ctx, to); err != nil {
		return err
	}
	marks, err := s.product.marks(ctx, true)
	maps.DeleteFunc(marks, func(at table, _ string) bool { return to.large[at].rows != nil })
	if err == nil {
		to.rows, err = os.Create(filepath.Join(to.dir, "rows"))
	}
	if err != nil {
		return err
	}
	place, waiting, rows := new(chunk), map[string]savedTable{}, 0
	flush := func() {
		unwritten := gob.NewEncoder(to.rows).Encode(waiting)
		end, lost := to.rows.Seek(0, io.SeekCurrent)
		place.size, err = end-place.offset, cmp.Or(err, unwritten, lost)
		place, waiting, rows = &chunk{offset: end}, map[string]savedTable{}, 0
	}
	unread := s.read(ctx, maps.Keys(marks), func(at table, t savedTable) {
		to.addDatabase(at.database)
		to.places[at], waiting[at.name] = place, t
		if rows += 1 + len(t.Table.Rows); rows >= chunkRows {
			flush()
		}
	}, flush)
	return cmp.Or(unread, err)
}

// reader returns a function that finds a saved table, or the zero value.
func (s *Snapshot) reader() func(table) savedTable {
	var latest *chunk
	var tables map[string]savedTable
	return func(at table) savedTable {
		place := s.places[at]
		if place == nil {
			return savedTable{}
		}
		if place != latest {
			latest, tables = nil, nil
			if err := gob.NewDecoder(io.NewSectionReader(s.rows, place.offset, place.size)).Decode(&tables); err != nil {
				return savedTable{Failure: "read the snapshot: " + err.Error()}
			}
			latest = place
		}
		return tables[at.name]
	}
}

// Changes adds the rows that have changed since the latest Save or Restore. It reads only the tables that were written.
func (s *Server) Changes(ctx context.Context, d *store.Difference) error {
	s.preparing.Lock()
	defer s.preparing.Unlock()
	switch {
	case s.process.Load() == nil:
		return nil
	case s.base == nil, len(s.filled) > len(s.base.filled):
		return fmt.Errorf("%w: the %s at %s", ErrOutdated, s.Kind, s.Address)
	}
	marks, err := s.product.marks(ctx, false)
	if err != nil {
		return fmt.Errorf("find the changed tables of the %s for %s: %w", s.Kind, s.Address, err)
	}
	d.Sessions = append(d.Sessions, s.sessions.list()...)
	if err := s.addWrites(ctx, d); err != nil {
		return err
	}
	saved := s.base.reader()
	compare := func(at table, after savedTable) {
		before := saved(at)
		if failure := cmp.Or(before.Failure, after.Failure); failure != "" {
			d.Unread = append(d.Unread, store.Unread{Store: s.target(), Name: at.name, Err: errors.New(failure)})
		} else {
			d.Add(at.database, before.Table, after.Table)
		}
	}
	for at, earlier := range s.baseline {
		switch mark, exists := marks[at]; {
		case exists && mark == earlier && !strings.Contains(mark, unmarked):
			delete(marks, at)
		case s.base.large[at].rows != nil:
			s.addLarge(ctx, at, d)
			delete(marks, at)
		case !exists:
			compare(at, savedTable{})
		}
	}
	return s.read(ctx, maps.Keys(marks), compare, func() {})
}
