package wire

import "context"

// Resource is an exchange, a queue or a topic.
type Resource struct{ Kind, Name string }

// The kinds of resources.
const (
	Exchange = "exchange"
	Queue    = "queue"
	Topic    = "topic"
)

// Use is what a command does with a resource.
type Use int

// The uses of a resource.
const (
	Declares  Use = iota
	AsksFor       // the program may declare the resource if it is missing
	Needs         // the command fails without the resource
	Publishes     // likewise
)

type protocolKey struct{}

// Mention calls Protocol.Supply. ctx is the context that the proxy has passed to a tap.
func Mention(ctx context.Context, use Use, kind, name string) {
	if p, ok := ctx.Value(protocolKey{}).(*Protocol); ok && p.Supply != nil {
		p.Supply(ctx, use, Resource{kind, name})
	}
}

// Untested reports whether a topic is tested with another group; see Protocol.Tested.
func Untested(ctx context.Context, topic, group string) bool {
	p, ok := ctx.Value(protocolKey{}).(*Protocol)
	return ok && p.Tested.By != "" && p.Tested.To == topic && p.Tested.By != group
}
