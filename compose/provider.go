package compose

import (
	"context"
	"errors"
	"io"

	"github.com/mqlab/mqlab/brokers"
)

// ErrMissing says that a provider cannot start on this machine; its text says
// what helps.
var ErrMissing = errors.New("not available")

// ErrNotPulled says that only the broker's image is missing, which a start gets.
var ErrNotPulled = errors.New("the image is not there")

// Provider starts brokers of one kind and looks after those that are kept.
type Provider interface {
	// Missing says why the provider cannot start this product here, or nil.
	Missing(ctx context.Context, o *Opener, product string) error
	// Ready says what would be started, when nothing is missing.
	Ready(ctx context.Context, o *Opener, product string) string
	// Install gets what a start needs and can be got.
	Install(ctx context.Context, o *Opener, product string) error
	// Start brings a broker up that ends with mqlab.
	Start(ctx context.Context, o *Opener, d brokers.Driver) (Running, error)

	// Runs reports whether a kept broker still does.
	Runs(ctx context.Context, o *Opener, k *Kept) (bool, error)
	// End ends and forgets a kept broker and returns when nothing of it is left.
	End(ctx context.Context, o *Opener, k *Kept) error
	// Log is what a kept broker has written; to follow, also what it will write
	// until it or ctx ends.
	Log(ctx context.Context, o *Opener, k *Kept, follow bool) (io.ReadCloser, error)
	// Usage is what a kept broker takes of the machine, as far as it is known.
	Usage(ctx context.Context, o *Opener, k *Kept) (Usage, error)

	// Close lets go of what the brokers had in common. They are released before.
	Close() error
}

// Running is a broker that a provider has started.
type Running interface {
	brokers.Control
	// Record is what a later mqlab needs to find it again, if it is kept.
	Record() Kept
	// Keep lets it go on when this process ends.
	Keep() error
}
