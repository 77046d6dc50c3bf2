package database

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/sandbox/folder"
	"github.com/mqlab/mqlab/scenario"
)

// table is a table, a collection or a key of Redis.
type table struct{ database, name string }

// unmarked is in the mark of a table that may have changed at any time.
const unmarked = "\x00"

// Snapshot is the content of a server: its folder for a restore, and its rows for a comparison. Several servers may
// use a snapshot at once.
type Snapshot struct {
	content
	copied bool
	dir    string
	remove func() error

	rows      *os.File // has a chunk of tables after another
	places    map[table]*chunk
	large     map[table]followed // have files of their own
	databases []string
	writes    int64            // see writeCounter
	marks     map[table]string // of a server that has just started on the folder; nil if each start has its own
}

// Close removes the snapshot.
func (s *Snapshot) Close() error {
	_ = s.rows.Close() // may be nil
	for _, f := range s.large {
		_ = f.rows.Close() // is removed anyway
	}
	return s.remove()
}

func (s *Snapshot) addDatabase(name string) {
	if !slices.Contains(s.databases, name) {
		s.databases = append(s.databases, name)
	}
}

// Save returns the server's content, or nil if it has never started. All clients lose their connections.
func (s *Server) Save(ctx context.Context) (_ *Snapshot, err error) {
	s.preparing.Lock()
	defer s.preparing.Unlock()
	if s.process.Load() == nil {
		return nil, nil
	}
	saved := &Snapshot{content: s.clone(), copied: s.Copied(), places: map[table]*chunk{}, large: map[table]followed{}}
	if saved.dir, saved.remove, err = tempdir.New(); err != nil {
		return nil, fmt.Errorf("create a folder for a snapshot: %w", err)
	}
	if saved.writes, err = s.countWrites(ctx); err == nil {
		err = s.saveRows(ctx, saved)
	}
	if err == nil {
		err = s.halt(ctx, true)
	}
	if err == nil {
		s.pairs, err = folder.Mirror(ctx, s.data(), filepath.Join(saved.dir, "data"), nil, nil)
	}
	if err == nil {
		err = s.resume(ctx, saved)
	}
	if s.Kind == scenario.ProbePostgres { // its marks are the sizes and times of files, which a restore keeps
		saved.marks = s.baseline
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("save the %s for %s: %w", s.Kind, s.Address, err), saved.Close())
	}
	return saved, nil
}

func (c content) clone() content {
	c.inherited, c.others, c.filled, c.accounts = slices.Clone(c.inherited), slices.Clone(c.others), slices.Clone(c.filled), slices.Clone(c.accounts)
	return c
}

// Restore starts the server anew from a snapshot, or for nil from its original. Only the files that have changed are
// copied. Databases that the snapshot lacks, and that clients have used since, are filled again.
func (s *Server) Restore(ctx context.Context, from *Snapshot) error {
	s.preparing.Lock()
	defer s.preparing.Unlock()
	accounts, err := s.accounts, s.halt(ctx, false)
	s.content, s.base = content{}, nil
	s.prepared.Clear()
	s.sessions.reset()
	if err == nil && from != nil {
		err = s.restore(ctx, from)
	}
	for _, a := range accounts {
		if err == nil {
			err = s.prepare(ctx, a)
		}
	}
	if err != nil {
		return fmt.Errorf("restore the %s for %s: %w", s.Kind, s.Address, err)
	}
	return nil
}

func (s *Server) restore(ctx context.Context, from *Snapshot) (err error) {
	s.content = from.clone()
	s.copied.Store(from.copied)
	s.used.Store(true)
	if err := s.makeFolder(); err != nil {
		return err
	}
	if s.pairs, err = folder.Mirror(ctx, filepath.Join(from.dir, "data"), s.data(), s.pairs, nil); err != nil {
		return err
	}
	err = s.resume(ctx, from)
	for _, a := range s.accounts {
		s.note(a)
	}
	return err
}

// resume starts the server on the data of a snapshot.
func (s *Server) resume(ctx context.Context, base *Snapshot) (err error) {
	s.base, s.baseline = base, base.marks
	if err = s.start(ctx); err == nil && s.baseline == nil {
		s.baseline, err = s.product.marks(ctx, false)
	}
	return err
}
