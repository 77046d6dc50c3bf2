//go:build linux && (amd64 || arm64)

package tracer

// turns follows the writes to routed connections.
type turns struct {
	writes int
	// only is the connection of all writes that Options.Turn has not waited for. It is nil if there
	// may be several such connections.
	only *socket
}

// awaitsTurn holds a thread for Options.Turn if necessary, and reports whether the thread is held.
func (l *loop) awaitsTurn(c *call) bool {
	if l.options.Turn == nil {
		return false
	}
	s, t := l.sockets[c.opened(0)], &l.turns
	if s == nil || !s.destination.Routed {
		return false
	}
	if s == t.only {
		t.writes++
		return false
	}
	earlier := t.writes
	l.before[c.thread] = func() {
		if t.only = s; t.writes != earlier { // another thread has written in the meantime
			t.only = nil
		}
		t.writes++
	}
	l.hold(c.thread, l.options.Turn)
	return true
}
