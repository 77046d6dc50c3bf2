package tracer

import (
	"maps"
	"sync"
	"time"
)

// greetingTimeout bounds the wait for a greeting, because a client may also read from a server that never speaks first.
const greetingTimeout = time.Second

// greetings holds the connections on which a program waits for its server to speak first, as with MySQL or NATS.
type greetings struct {
	mu    sync.Mutex
	since map[string]time.Time // by the name of the socket
}

func (g *greetings) await(socket string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.since == nil {
		g.since = map[string]time.Time{}
	}
	g.since[socket] = time.Now()
}

func (g *greetings) end(socket string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.since, socket)
}

func (g *greetings) pending() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	maps.DeleteFunc(g.since, func(_ string, since time.Time) bool { return time.Since(since) > greetingTimeout })
	return len(g.since) > 0
}
