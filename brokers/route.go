package brokers

import (
	"context"

	"github.com/mqlab/mqlab/internal/message"
)

// Exchanger is a driver whose messages reach a queue through exchanges.
type Exchanger interface {
	// Bindings returns the routes to a queue, without the direct one. A missing queue is ErrNotFound.
	Bindings(ctx context.Context, at Address, queue string) ([]message.Route, error)
	// Bind adds a route to a queue. A missing queue is ErrNotFound.
	Bind(ctx context.Context, at Address, queue string, r message.Route) error
	// HasExchange reports whether an exchange exists.
	HasExchange(ctx context.Context, at Address, name string) (bool, error)
	// PrepareExchange declares a durable topic exchange.
	PrepareExchange(ctx context.Context, at Address, name string) error
	RemoveExchange(ctx context.Context, at Address, name string) error
}

// Tagger is a driver whose subscriptions select messages by a tag.
type Tagger interface {
	// TagHeader returns the header that holds the tag.
	TagHeader() string
}
