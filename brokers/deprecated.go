package brokers

import (
	"context"
	"time"
)

// Ager is an inspector that can let time pass for the messages in a queue. Only a simulated broker supports that.
//
// Deprecated: Use ClockOpener.
type Ager interface {
	Age(ctx context.Context, queue string, by time.Duration) error
}
