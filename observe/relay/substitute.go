package relay

import (
	"io"

	"github.com/mqlab/mqlab/observe/operation"
)

// Substitute replaces next, the bytes that the program is about to send on a connection. An empty substitute leaves
// the program waiting for ever. The result is false if the relay has no such connection, or if next is too long
// to arrive in one piece.
func (r *Relay) Substitute(address string, next []byte, s operation.Substitute) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s.Request == nil { // the beginning is enough to find the place
		next = next[:min(len(next), bufferSize/2)]
	}
	l := r.links[address]
	if l == nil || len(next) > bufferSize/2 {
		return false
	}
	l.swaps.Add(next, s)
	l.ignored.Store(s.Request == nil && s.Answer == nil)
	return true
}

// Ignored returns the addresses of the open connections on which no answer will come.
func (r *Relay) Ignored() (addresses []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for address, l := range r.links {
		if l.ignored.Load() {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// detach hangs up on the server, and takes its place until the program hangs up too.
func (l *link) detach(program stream) {
	l.detached.Store(true)
	reset(l.server)
	if answer := l.swaps.Reply(nil); answer != nil {
		_, _ = program.Write(answer) // both fail only if the program has gone
		_ = program.CloseWrite()
	}
	_, _ = io.Copy(io.Discard, program)
}
