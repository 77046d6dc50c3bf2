package sources

import (
	"context"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// Sifter is a source that may hold other people's messages, and so removes only chosen messages.
type Sifter interface {
	// Sift is described at brokers.Sifter. The program must not be running.
	Sift(ctx context.Context, choose func(brokers.Message) brokers.Choice) (brokers.Sifted, error)
}

func (b *broker) Sift(ctx context.Context, choose func(brokers.Message) brokers.Choice) (brokers.Sifted, error) {
	return b.sift(ctx, b.dest, choose)
}

// SiftOther is Sift for another queue of the program.
func (b *broker) SiftOther(ctx context.Context, name string, choose func(brokers.Message) brokers.Choice) (brokers.Sifted, error) {
	return b.sift(ctx, brokers.Named(b.Driver, name), choose)
}

func (b *broker) sift(ctx context.Context, dest brokers.Destination, choose func(brokers.Message) brokers.Choice) (brokers.Sifted, error) {
	ctx, cancel := context.WithTimeout(ctx, max(b.Patience, timing.BrokerTimeout))
	defer cancel()
	if sifter, ok := b.Driver.(brokers.Sifter); ok {
		return sifter.Sift(ctx, b.address(), dest, choose)
	}
	return brokers.Sifted{}, fmt.Errorf("look through %s: %w", dest.Name(), errors.ErrUnsupported)
}
