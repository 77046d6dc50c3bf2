package stacks

import (
	"maps"
	"slices"
	"sync"
)

// chooser picks the stack that explains a write. The writer's own stack often does not, because libraries write
// from threads of their own.
type chooser struct {
	mu sync.Mutex
	// idle holds the lines that talk to the broker without any message, such as a poll.
	idle map[string]bool
	// parked holds the lines at which a thread has stood in every snapshot, such as the start of an event loop.
	// The value is true once another line has written meanwhile.
	parked map[string]bool
}

// noteIdle takes a snapshot from before the first message.
func (c *chooser) noteIdle(s snapshot) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.idle == nil {
		c.idle = map[string]bool{}
	}
	c.idle[s.own.key()] = true
	for _, other := range waiting(s.others, s.own, sameLibrary) {
		c.idle[other.key()] = true
	}
}

func (c *chooser) noteParked(s snapshot) {
	own := s.own.key()
	if own == "" {
		return
	}
	now := map[string]bool{}
	for _, other := range s.others {
		now[other.key()] = true
	}
	now[own] = c.parked[own]
	maps.DeleteFunc(now, func(key string, _ bool) bool {
		_, always := c.parked[key]
		return c.parked != nil && !always
	})
	c.parked = now
}

// choose returns the writer's stack, or else the stack that has handed the write over, or else the only stack that
// waits in the writer's library.
func (c *chooser) choose(s snapshot) stack {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.noteParked(s)
	silent := func(s stack) bool { return !s.hasUser() || c.idle[s.key()] || c.parked[s.key()] }
	switch {
	case !silent(s.own):
		return s.own
	case !silent(s.cause):
		return s.cause
	}
	others := slices.DeleteFunc(slices.Clone(s.others), silent)
	found := waiting(others, s.own, sameFile)
	if found == nil {
		found = waiting(others, s.own, sameLibrary)
	}
	if found == nil || slices.ContainsFunc(found, func(o stack) bool { return o.key() != found[0].key() }) {
		return nil
	}
	return found[0]
}

func sameLibrary(a, b frame) bool { return a.library != "" && a.library == b.library }
func sameFile(a, b frame) bool    { return sameLibrary(a, b) && a.File == b.File }

// waiting returns the stacks that have gone from the user's code to a place where the writer is too.
func waiting(others []stack, writer stack, same func(a, b frame) bool) (found []stack) {
	shared := func(f frame) bool {
		return slices.ContainsFunc(writer, func(w frame) bool { return same(f, w) })
	}
	for _, s := range others {
		if user := slices.IndexFunc(s, isUser); user > 0 && slices.ContainsFunc(s[:user], shared) {
			found = append(found, s)
		}
	}
	return found
}
