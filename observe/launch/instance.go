package launch

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/observe/decrypt"
	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/relay"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
)

// instance holds the parts of mqlab that serve one start of a program.
type instance struct {
	entrance *wire.Entrance
	relay    *relay.Relay
	process  atomic.Pointer[tracer.Process] // nil until the program is loaded
	sending  sync.Map                       // the tracer.Change of each held thread, or a mock's fault

	streams sync.Map // the *decrypt.Stream of each connection in a sandbox

	mocks     []*mock.Server
	exchanges atomic.Int64 // the requests to the mocks
	killed    atomic.Bool
}

func (l *Launcher) newInstance(ctx context.Context, o Options) *instance {
	o.Relay = slices.Concat(o.Relay, l.Fence.site().hiddenSockets())
	i := &instance{entrance: l.Entrance(o.Watcher), relay: relay.New(ctx, o.Relay)}
	i.relay.Tamper, i.relay.Away = l.Tamper, o.Away
	i.entrance.Follow(i.ended)
	return i
}

// close requires that the program has ended.
func (i *instance) close() {
	i.entrance.Close()
	i.relay.Close()
	for _, s := range i.mocks {
		s.Close()
	}
}

// ended reports whether all processes of a traced program have ended.
func (i *instance) ended() bool {
	p := i.process.Load()
	if p == nil {
		return false
	}
	select {
	case <-p.Done():
		return true
	default:
		return false
	}
}

// change returns the change before which a thread is held.
func (i *instance) change(thread int) tracer.Change {
	held, _ := i.sending.Load(thread)
	c, _ := held.(tracer.Change)
	return c
}

// silent reports whether the relay or the mock at an address leaves a request unanswered.
func (i *instance) silent(address string) bool {
	return slices.Contains(i.relay.Ignored(), address) ||
		slices.ContainsFunc(i.mocks, func(s *mock.Server) bool { return s.Ignores() && s.Listens(address) })
}

// stream returns the reader of a connection's TLS, or nil.
func (i *instance) stream(connection string) *decrypt.Stream {
	found, _ := i.streams.Load(connection)
	s, _ := found.(*decrypt.Stream)
	return s
}

// substitute replaces a request in the relay, or else where its TLS ends.
func (i *instance) substitute(c tracer.Change, s operation.Substitute) bool {
	stream := i.stream(c.Connection)
	switch encrypted := stream.Encrypted(); {
	case encrypted == nil:
		return i.relay.Substitute(c.Relay, c.Data, s)
	case s.Request == nil && s.Answer == nil:
		return i.relay.Substitute(c.Relay, encrypted, s)
	}
	return stream.Substitute(s)
}

// traced is a Process, a Spoiler and a Disturber.
type traced struct {
	*tracer.Process
	instance *instance
}

func (t traced) Kill() {
	t.instance.killed.Store(true)
	t.Process.Kill()
}

func (t traced) Fail(thread int) {
	if !t.instance.spoil(thread, mock.Reset) {
		t.Process.Fail(thread)
	}
}

func (t traced) LoseAnswer(thread int) bool {
	return t.instance.spoil(thread, mock.LoseAnswer) || t.instance.relay.LoseAnswer(t.instance.change(thread).Relay)
}

func (t traced) Unavailable(thread int) bool {
	c := t.instance.change(thread)
	return t.instance.spoil(thread, mock.Unavailable) || t.instance.relay.Unavailable(c.Relay, c.Data)
}

func (t traced) Substitute(thread int, s operation.Substitute) bool {
	c, fault := t.instance.change(thread), mock.Refused
	if s.Answer == nil {
		fault = mock.Ignored
	}
	return t.instance.spoil(thread, fault) || t.instance.substitute(c, s)
}

func (t traced) Ignored() bool {
	return t.instance.relay.Ignored() != nil || slices.ContainsFunc(t.instance.mocks, (*mock.Server).Ignores)
}

func (t traced) Disconnect(server string) int { return t.instance.relay.Disconnect(server) }
