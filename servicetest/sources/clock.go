package sources

import (
	"context"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// SharesClock reports whether the broker can skip time with the program. It must be simulated, and belong to this test.
func (b *broker) SharesClock() bool {
	_, able := b.Driver.(brokers.ClockOpener)
	return able && b.ownsSimulation()
}

func (b *broker) ownsSimulation() bool {
	return b.Broker.Origin().Simulated()
}

// AdvanceClock skips time on the broker, and returns once everything that became due is on its way.
// It does nothing unless the broker shares the clock.
func (b *broker) AdvanceClock(ctx context.Context, by time.Duration) error {
	if _, _, err := b.advance(ctx, by); err != nil {
		return fmt.Errorf("advance the broker's clock by %v: %w", by, err)
	}
	return nil
}

// NextDue returns when the broker passes on its next delayed message, and the delay queue or the target topic
// of that message. place is empty if no message waits, or if the broker does not share the clock.
func (b *broker) NextDue(ctx context.Context) (in time.Duration, place string, err error) {
	in, place, err = b.advance(ctx, 0)
	if err != nil {
		return 0, "", fmt.Errorf("ask the broker for its next delayed message: %w", err)
	}
	return in, place, nil
}

func (b *broker) advance(ctx context.Context, by time.Duration) (next time.Duration, place string, err error) {
	if !b.SharesClock() {
		return 0, "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, timing.BrokerTimeout)
	defer cancel()
	if b.brokerClock == nil {
		b.brokerClock, err = b.Driver.(brokers.ClockOpener).OpenClock(ctx, b.address())
		if err != nil {
			return 0, "", err
		}
	}
	next, place, err = b.brokerClock.Advance(ctx, by)
	if err != nil {
		b.closeClock() // the next call connects again
	}
	return next, place, err
}

func (b *broker) closeClock() {
	if b.brokerClock != nil {
		b.brokerClock.Close() //nolint:errcheck // the broker may be gone
		b.brokerClock = nil
	}
}
