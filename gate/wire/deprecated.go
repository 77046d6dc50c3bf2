package wire

import (
	"context"
	"net/url"
)

// Listen is ListenAt with the protocol's usual port.
//
// Deprecated: use ListenAt.
func Listen(ctx context.Context, p Protocol, broker *url.URL, w Watcher) (*Proxy, error) {
	return ListenAt(ctx, p.Port, p, broker, w)
}
