package sandbox

import (
	"context"
	"fmt"
)

// This file lets the sandbox in which mqlab has looked for a program's queue serve the test too. The databases are then
// copied once, and the set-up runs once.

// Mark saves the content to which Reuse returns. No program may be running.
func (s *Sandbox) Mark(ctx context.Context) (err error) {
	s.mark, err = s.Save(ctx)
	return err
}

// Reuse returns to the mark, with another configuration. That must name the same servers, variables, probes and
// set-up. No program may be running. After an error, the sandbox can only be closed.
func (s *Sandbox) Reuse(ctx context.Context, c Config) error {
	s.Config = c
	s.notes.mu.Lock()
	s.notes.print, s.notes.refused = c.Note, nil
	s.notes.mu.Unlock()
	if err := s.Restore(ctx, s.mark); err != nil {
		return fmt.Errorf("sandbox: %w", err)
	}
	return nil
}
