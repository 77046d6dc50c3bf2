package brokers

import (
	"context"
	"time"
)

// ClockOpener is a driver whose simulated broker can skip time.
type ClockOpener interface {
	// OpenClock connects to the clock of a simulated broker.
	OpenClock(ctx context.Context, at Address) (Clock, error)
}

// Clock is a connection to the clock of a simulated broker. It is not safe for concurrent use.
type Clock interface {
	// Advance skips time, which may be none, and returns once the messages and heartbeats that became due are
	// on their way. No session of a connected client expires by a skip.
	// The results describe the next delayed message: when it is due, and its queue or topic, or "" if none waits.
	Advance(ctx context.Context, by time.Duration) (next time.Duration, place string, err error)
	Close() error
}
