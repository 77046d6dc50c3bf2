package consumertest

import (
	"context"
	"syscall"

	"github.com/mqlab/mqlab/labs"
)

// rival starts a second instance beside the struck instance. A frozen instance continues when
// the second instance has done its work. In the end a single instance runs.
func (s *session) rival(ctx context.Context, t *trial) (err error) {
	first := s.program
	if t.Halt.How == labs.HowFreeze {
		s.launcher.Forsake()
		if err := s.leaveGroup(ctx); err != nil {
			return err
		}
	}
	s.locked(func() { s.subscribed = false })
	if err := s.start(ctx); err != nil {
		return err
	}
	w := s.habits.recoveryWindow()
	w.hasty = false
	w.patience = s.habits.shortPatience() // a lock or a port of the first instance may keep the second out
	if _, err := s.await(ctx, w, t); err != nil {
		return err
	}
	if err := s.send(ctx, t, t.Meanwhile); err != nil {
		return err
	}
	first.Signal(syscall.SIGCONT, true)
	w.complete = max(w.complete, leastSettle+s.habits.one.duration())
	w.missing = max(w.missing, w.complete)
	if _, err := s.await(ctx, w, t); err != nil {
		return err
	}
	s.terminate(ctx, first)
	if s.habits.offsets { // the tap cannot tell the members of the two instances apart
		if err := s.stop(ctx); err != nil {
			return err
		}
	}
	t.stall, err = s.await(ctx, s.habits.recoveryWindow(), t)
	return err
}
