package compose

import (
	"context"
	"errors"
	"io"

	"github.com/mqlab/mqlab/brokers"
)

// ErrMissing means that a provider cannot run on this machine. The wrapping error gives a
// hint.
var ErrMissing = errors.New("not available")

// ErrNotPulled means that only the broker's image is missing. Start pulls the image.
var ErrNotPulled = errors.New("the image has not been pulled")

// Provider starts brokers in a particular way and manages its kept brokers.
type Provider interface {
	// Missing returns the reason why the provider cannot start the product here, or nil.
	Missing(ctx context.Context, o *Opener, product string) error
	// Ready describes the broker that Start would run. Missing must have returned nil.
	Ready(ctx context.Context, o *Opener, product string) string
	// Install downloads the product's jars or image.
	Install(ctx context.Context, o *Opener, product string) error
	// Start starts a broker that stops when mqlab exits.
	Start(ctx context.Context, o *Opener, d brokers.Driver) (Running, error)

	// Runs reports whether a kept broker is still running.
	Runs(ctx context.Context, o *Opener, k *Kept) (bool, error)
	// End stops a kept broker, deletes its record and waits for the clean-up.
	End(ctx context.Context, o *Opener, k *Kept) error
	// Log returns a kept broker's output. With follow, the reader streams until ctx is cancelled
	// or the broker exits.
	Log(ctx context.Context, o *Opener, k *Kept, follow bool) (io.ReadCloser, error)
	// Usage returns a kept broker's resource usage, as far as known.
	Usage(ctx context.Context, o *Opener, k *Kept) (Usage, error)

	// Close releases shared resources. Release all brokers first.
	Close() error
}

// Running is a broker that a provider has started.
type Running interface {
	brokers.Control
	// Record returns the data with which a later mqlab finds the kept broker.
	Record() Kept
	// Keep leaves the broker running after this process exits.
	Keep() error
}
