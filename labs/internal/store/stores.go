package store

import (
	"context"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
)

// Config describes a test.
type Config struct {
	Env    []string     // the program's variables, each NAME=VALUE
	Probes []labs.Probe // their addresses are tried first
	// Mentions reports whether a text has the number of a message. Note never calls it.
	Mentions func(text string) bool
}

// Stores finds the stores of a program by its changes, and reads them. Its methods are safe for concurrent use.
type Stores struct{}

// New returns the stores of a program that has not started yet.
func New(Config) *Stores { return nil }

// Note takes each request and each change to a file, from the program's first start on. It never waits.
// working is false while an instance starts.
func (s *Stores) Note(m moment.Moment, data []byte, ops []operation.Operation, working bool) {}

// Read returns the tables of all stores. Unless thorough is set, it does not look again at a table of a server that
// no request has named and that has never changed.
func (s *Stores) Read(ctx context.Context, thorough bool) ([]Table, []Unread) { return nil, nil }

// Databases returns a probe for each database on a server that Read has logged in to. The probes suit probe.Walk.
func (s *Stores) Databases() []labs.Probe { return nil }

// Close ends the connections and removes the temporary files.
func (s *Stores) Close() {}
