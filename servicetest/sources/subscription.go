package sources

import (
	"context"

	"github.com/mqlab/mqlab/servicetest/history"
)

// subscription is a topic whose broker remembers the ack of each message.
type subscription struct{ topic }

func (s *subscription) Traits() history.Traits {
	t := s.traits()
	t.Gone = history.Unsubscribed
	return t
}

func (s *subscription) Pending(ctx context.Context) (Pending, error) {
	state, err := s.state(ctx)
	return s.pending(state.Left), err
}
