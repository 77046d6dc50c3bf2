package sandbox

import (
	"context"
	"fmt"

	"github.com/mqlab/mqlab/sandbox/store/connect"
)

// AdvanceSequences moves each sequence of the SQL servers ahead by some steps, as failed transactions would. It returns
// how far each has moved.
func (s *Sandbox) AdvanceSequences(ctx context.Context, steps func() int64) (moved []int64, _ error) {
	for _, server := range s.network.Servers() {
		more, err := server.AdvanceSequences(connect.Through(ctx, nil), steps)
		if err != nil {
			return nil, fmt.Errorf("advance the sequences of the %s for %s: %w", server.Kind, server.Address, err)
		}
		moved = append(moved, more...)
	}
	return moved, nil
}

// AdvanceCounter adds to a key of Redis that Changes has listed.
func (s *Sandbox) AdvanceCounter(ctx context.Context, server, database, key string, by int64) error {
	if err := s.network.Server(server).AdvanceCounter(connect.Through(ctx, nil), database, key, by); err != nil {
		return fmt.Errorf("advance the counter %s: %w", key, err)
	}
	return nil
}
