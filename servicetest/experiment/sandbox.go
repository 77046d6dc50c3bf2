package experiment

import (
	"context"
	"io"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
)

// Sandbox is a world with snapshots; see sandbox.Sandbox.
type Sandbox interface {
	run.World
	// Save takes a snapshot. Restore returns to one, at a time that may be later, and Clone does so in a new sandbox.
	Save(context.Context) (Snapshot, error)
	Restore(ctx context.Context, from Snapshot, later time.Duration) error
	Clone(ctx context.Context, from Snapshot, later time.Duration) (Sandbox, error)
	Close() error

	// FillCaches lets the next start fill the caches of its runtime, and KeepCaches keeps them for all later starts.
	// If that start fails, GiveUpCaches reports whether its last words blame them.
	FillCaches()
	GiveUpCaches(lastWords string) bool
	KeepCaches(ctx context.Context, killed bool) error

	// MovePorts gives the programs free ports, so that they can run in several sandboxes at once. A server with fixed
	// ports cannot.
	MovePorts(bool)
	HasFixedPorts() bool
	// Refusals returns the places that the program was kept from.
	Refusals() []history.Gap
	// Say prints a line about the sandbox. Any goroutine may call it.
	Say(subject, text string)
}

// Snapshot is the content of a sandbox at one time.
type Snapshot = io.Closer
