package relay

import (
	"bytes"
	"io"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/internal/operation"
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
	l.swaps.mu.Lock()
	defer l.swaps.mu.Unlock()
	l.swaps.waiting = append(l.swaps.waiting, swap{bytes.Clone(next), s})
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

type swap struct {
	original []byte
	operation.Substitute
}

// swaps holds the substitutes of a link until their bytes arrive.
type swaps struct {
	mu      sync.Mutex
	waiting []swap
	answer  []byte
}

// request returns the bytes for the server, or nil if the server is to get nothing more.
func (s *swaps) request(data []byte) (passed []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.waiting) > 0 {
		next := s.waiting[0]
		before, after, found := bytes.Cut(data, next.original)
		if !found {
			break
		}
		if s.waiting, s.answer = s.waiting[1:], next.Answer; next.Request == nil {
			return nil
		}
		passed, data = slices.Concat(passed, before, next.Request), after
	}
	return append(passed, data...)
}

// reply returns the bytes for the program.
func (s *swaps) reply(data []byte) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.answer != nil {
		data, s.answer = s.answer, nil
	}
	return data
}

// detach hangs up on the server, and takes its place until the program hangs up too.
func (l *link) detach(program stream) {
	l.detached.Store(true)
	reset(l.server)
	if answer := l.swaps.reply(nil); answer != nil {
		_, _ = program.Write(answer) // both fail only if the program has gone
		_ = program.CloseWrite()
	}
	_, _ = io.Copy(io.Discard, program)
}
