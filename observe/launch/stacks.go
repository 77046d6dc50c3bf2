package launch

import (
	"context"
	"sync"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/stacks"
	"github.com/mqlab/mqlab/observe/tracer"
)

// Stacks knows which lines of a program have led to its current moments.
type Stacks struct {
	reader *stacks.Reader
	latest sync.Map      // the frames of the latest write, by thread or by one of the keys below
	turn   chan struct{} // is full while a write to the broker is under way
}

// The moments of the proxy have the thread 0, and those of a mock have a negative thread.
const toBroker, toMock = 0, -1

// NewStacks returns the value for Options.Stacks.
func NewStacks(r *stacks.Reader) *Stacks { return &Stacks{reader: r, turn: make(chan struct{}, 1)} }

// Take returns the user's frames for a moment that is happening, innermost first. If a single write holds several
// commands for the broker, only the first has frames. s may be nil.
func (s *Stacks) Take(m moment.Moment) []moment.Frame {
	if s == nil || m.Arrives() || m.Verb == moment.Answer {
		return nil
	}
	found, _ := s.latest.LoadAndDelete(max(m.Thread, toMock))
	frames, _ := found.([]moment.Frame)
	return frames
}

// readStacks makes the tracer read a stack at each write.
func (l *Launcher) readStacks(ctx context.Context, t *tracer.Options, i *instance, s *Stacks) {
	if s == nil {
		return
	}
	t.Env = unique(append(t.Env, s.reader.Variables(func(name string) string { return valueOf(t.Env, name) })...))
	t.Writing = func(w tracer.Write) (written func()) {
		if l.polls(w) && s.reader.Working() { // a client with a connection for each partition would get nothing else done
			return nil
		}
		switch frames := s.reader.Locate(ctx, w); {
		case w.Kind == tracer.Lasting:
			s.latest.Store(w.Thread, frames)
		case w.Kind != tracer.Routed:
		case i.mockAt(w.Destination) != nil:
			s.latest.Store(toMock, frames)
		default:
			return s.takeTurn(ctx, frames, l.Drained)
		}
		return nil
	}
}

func (l *Launcher) polls(w tracer.Write) bool {
	return w.Kind == tracer.Routed && l.protocol.Polls != nil && l.protocol.Polls(w.Data)
}

// takeTurn lets the writes to the broker pass one by one, so that each moment of the proxy stems from the latest.
func (s *Stacks) takeTurn(ctx context.Context, frames []moment.Frame, drained func(context.Context) error) (written func()) {
	ctx, cancel := context.WithTimeout(ctx, turnTimeout)
	defer cancel()
	select {
	case s.turn <- struct{}{}:
		written = func() { <-s.turn }
	case <-ctx.Done():
	}
	if written == nil || drained(ctx) != nil {
		frames = nil
	}
	s.latest.Store(toBroker, frames)
	return written
}
