package operation

import (
	"bytes"
	"slices"
	"sync"
)

type swap struct {
	original []byte
	Substitute
}

// Swaps holds the substitutes of a connection until their bytes arrive.
type Swaps struct {
	mu      sync.Mutex
	waiting []swap
	answer  []byte
}

// Request returns the bytes for the server, or nil if the server is to get nothing more.
func (s *Swaps) Request(data []byte) (passed []byte) {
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

// Reply returns the bytes for the program.
func (s *Swaps) Reply(data []byte) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.answer != nil {
		data, s.answer = s.answer, nil
	}
	return data
}

// Add replaces the next request that has the bytes original.
func (s *Swaps) Add(original []byte, with Substitute) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waiting = append(s.waiting, swap{bytes.Clone(original), with})
}
