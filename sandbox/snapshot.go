package sandbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/sandbox/database"
	"github.com/mqlab/mqlab/sandbox/files"
	"github.com/mqlab/mqlab/sandbox/network"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// ErrOutdated means that a program has first used a database after the snapshot. Restore adds that database as it was
// at first, so a Save after the Restore gives a whole snapshot.
var ErrOutdated = database.ErrOutdated

// Snapshot is the content of a sandbox at one time. It never changes, and several sandboxes may use it at once. It
// may outlive its sandbox, and must outlive each sandbox whose Changes refer to it.
type Snapshot struct {
	ahead      time.Duration
	files      *files.Files
	servers    network.Snapshot
	book       *mock.Book
	topology   [][]byte // see journal
	keepsFiles []bool   // of each command
	filled     bool     // see Sandbox
	env        []string
}

// Later returns the same content at a later time. Close only the original, which owns the data.
func (s *Snapshot) Later(d time.Duration) *Snapshot {
	later := *s
	later.ahead += d
	return &later
}

// Close removes the snapshot's data.
func (s *Snapshot) Close() error {
	err := s.servers.Close()
	if s.files != nil {
		err = errors.Join(err, s.files.Close())
	}
	return err
}

// Save takes a snapshot, which the caller must close. No program may be running, because the servers start anew.
// With a server that is no database, Save ends with a Restore.
func (s *Sandbox) Save(ctx context.Context) (_ *Snapshot, err error) {
	ctx = connect.Through(ctx, nil)
	saved := &Snapshot{ahead: s.Clock().Ahead(), book: new(mock.Book), env: s.env, filled: s.filled}
	if saved.topology, err = s.broker.journal.save(); err != nil {
		return nil, fmt.Errorf("take a snapshot: %w", err)
	}
	saved.book.CopyFrom(&s.book)
	stopCommands(s.commands) // some write their files only now
	for _, c := range s.commands {
		saved.keepsFiles = append(saved.keepsFiles, c.keepsFiles.Load())
	}
	if saved.files, err = s.files.Clone(ctx); err == nil {
		saved.servers, err = s.network.Save(ctx)
	}
	if s.base = saved; err == nil && s.commands != nil {
		err = s.Restore(ctx, saved)
	}
	if err != nil {
		s.base = nil
		return nil, errors.Join(fmt.Errorf("take a snapshot: %w", err), saved.Close())
	}
	return saved, nil
}

// Open creates another sandbox with the snapshot's content. c must have the same test. The caller must call Close.
func (s *Snapshot) Open(ctx context.Context, c Config) (*Sandbox, error) {
	return open(ctx, c, func(other *Sandbox) (err error) {
		if other.files, err = s.files.Clone(ctx); err != nil {
			return err
		}
		return other.Restore(ctx, s)
	})
}

// Restore returns to a snapshot, on a new clock that is as far ahead as the snapshot's was. No program may be running.
// After an error, the sandbox can only be closed.
func (s *Sandbox) Restore(ctx context.Context, from *Snapshot) (err error) {
	ctx = connect.Through(ctx, nil)
	s.setup.Stop()
	stopCommands(s.commands)
	s.closeLaunchers(len(s.launchers) - 1)
	s.immovable = s.Immovable()
	clock := new(tracer.Clock)
	clock.Skip(from.ahead)
	s.clock.Store(clock)
	s.base, s.env, s.filled = from, from.env, from.filled
	s.book.CopyFrom(from.book)
	stopped := s.commands
	if from.filled && slices.Contains(from.keepsFiles, false) {
		stopped, err = s.repeatSetup(ctx, from)
	}
	if err == nil {
		err = s.load(ctx, from, stopped)
	}
	if err != nil {
		return fmt.Errorf("restore the snapshot: %w", err)
	}
	return nil
}

// load restores the files and the databases, and starts some commands.
func (s *Sandbox) load(ctx context.Context, from *Snapshot, commands []*command) error {
	var beside sync.WaitGroup
	var unrestored error
	beside.Go(func() { unrestored = cmp.Or(s.files.Restore(ctx, from.files), s.renewBroker(ctx, from.topology)) })
	err := s.network.Restore(ctx, from.servers)
	if beside.Wait(); cmp.Or(err, unrestored) != nil {
		return cmp.Or(err, unrestored)
	}
	return s.startCommands(ctx, commands)
}

// repeatSetup fills the servers that keep their data in memory, and returns the others, which it has stopped. The
// set-up finds the world as it did at first, because a migration may not run twice.
func (s *Sandbox) repeatSetup(ctx context.Context, from *Snapshot) (stopped []*command, err error) {
	if err = s.load(ctx, new(Snapshot), s.commands); err == nil {
		err = s.SetUp(ctx)
	}
	for i, c := range s.commands {
		if from.keepsFiles[i] {
			stopped = append(stopped, c)
		}
	}
	stopCommands(stopped)
	return stopped, err
}

// Changes lists what differs from the latest snapshot that was saved or restored: rows, documents, keys, files, and the
// requests that the mocks have carried out. The program may be running, but should be at rest.
func (s *Sandbox) Changes(ctx context.Context) (d store.Difference, err error) {
	if s.base == nil {
		return d, errors.New("list the changes: there is no snapshot")
	}
	ctx = connect.Through(ctx, nil)
	for _, request := range s.book.Requests()[len(s.base.book.Requests()):] {
		row := store.Row{Values: request}
		d.Add("", store.Table{}, store.Table{Kind: scenario.ProbeMock, Store: mock.Prefix + request["host"], Name: request["host"], Rows: []store.Row{row}})
	}
	if err = cmp.Or(s.network.Changes(ctx, &d), s.files.Changes(ctx, s.base.files, &d)); err != nil {
		return d, fmt.Errorf("list the changes: %w", err)
	}
	return d, nil
}
