package wire

import "context"

// Caller is the instance behind a connection. The zero value stands for a program without an
// Entrance, which counts as ended whenever the proxy's owner asks.
type Caller struct {
	proxy    *Proxy
	entrance *Entrance
	forsaken int64 // the calls to Forsake before the connection was made
}

type callerKey struct{}

// CallerOf returns the caller in the context that the proxy has passed to a tap.
func CallerOf(ctx context.Context) Caller {
	c, _ := ctx.Value(callerKey{}).(Caller)
	return c
}

// Instance returns a value that is the same for all connections of an instance.
func (c Caller) Instance() *Entrance { return c.entrance }

// Ended reports whether the instance has ended.
func (c Caller) Ended() bool {
	return c.entrance == nil || c.entrance.ended == nil || c.entrance.ended()
}

// Gone reports whether the instance has ended, or Forsake has broken the connection.
func (c Caller) Gone() bool { return c.Ended() || c.Forsaken() }

// Forsaken reports whether Forsake has broken the connection, so that nothing on it reaches the broker.
func (c Caller) Forsaken() bool { return c.proxy != nil && c.proxy.forsaken.Load() > c.forsaken }
