package brokers

import (
	"context"

	"github.com/mqlab/mqlab/internal/message"
)

// Listener is a driver that can copy messages without changing where any of them goes.
type Listener interface {
	// Listen runs until ctx ends or an error occurs. It leaves no queue, group or offset on the broker.
	Listen(ctx context.Context, at Address, l Listening) error
}

// Listening says which messages a Listener copies.
type Listening struct {
	Topic   string
	Earlier bool          // begin with the oldest message of the topic
	Queue   string        // instead of a topic: the messages that the bindings of this queue bring
	Route   message.Route // instead of both: the messages of an exchange; the routing key may be empty, or a pattern
	Ready   func()        // is called once no new message can be missed
	Take    func(message.Sample)
}
