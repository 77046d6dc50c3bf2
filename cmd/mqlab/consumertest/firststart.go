package consumertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/launch"
)

// guessAfter is how long a program may try in vain to reach its broker, or read only other queues.
const guessAfter = 10 * time.Second

// firstStart starts the program until it subscribes, and removes the obstacles that it can.
func (s *session) firstStart(ctx context.Context) error {
	for prepared := false; ; {
		learned := s.launcher.Learned()
		if err := s.start(ctx); err != nil {
			return err
		}
		again, failure := s.awaitSubscription(ctx, learned)
		if failure == nil {
			s.habits.startup = time.Since(s.program.started)
			return nil
		}
		ended := s.program.ended()
		s.program.Kill()
		if err := s.state().refused; err != nil {
			return obstacle{err}
		}
		if err := cmp.Or(s.bury(ctx), ctx.Err()); err != nil {
			return err
		}
		mayNeedQueue := ended || s.missing
		switch {
		case again, s.launcher.Guess():
		case !prepared && mayNeedQueue:
			s.missing, prepared = false, true
			if err := s.Driver.Prepare(ctx, s.Broker.Origin().Address, s.dest); err != nil && !errors.Is(err, brokers.ErrRefused) {
				return err
			}
		default:
			return obstacle{failure}
		}
	}
}

// awaitSubscription waits for the first subscription. After a failure, again says that the
// program's connections now lead elsewhere.
func (s *session) awaitSubscription(ctx context.Context, learned int) (again bool, failure error) {
	failure = fmt.Errorf("the program has not subscribed to %s within %s; check the name, or raise --timeout if it starts slowly", s.dest.Name(), s.patience)
	var misled time.Time
	trusting := time.Now()
	until(ctx, s.patience, func() bool {
		ended := s.program.ended()
		again = s.launcher.Learned() > learned || time.Since(s.program.started) > guessAfter && s.launcher.Guess()
		if !s.launcher.Distrusted() {
			trusting = time.Now()
		}
		distrusts := ended && s.launcher.Distrusted() || time.Since(trusting) > guessAfter
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.elsewhere == "" || misled.IsZero() {
			misled = time.Now()
		}
		switch {
		case again, s.refused != nil:
		case s.subscribed:
			failure = nil
		case s.missing:
			failure = fmt.Errorf("there is no queue %s", s.dest.Name())
		case distrusts:
			failure = launch.ErrDistrust
		case ended:
			failure = fmt.Errorf("the command ended before it had subscribed: %s", launch.Ending(s.program))
		case time.Since(misled) > min(guessAfter, s.patience/2):
			failure = fmt.Errorf("the command reads %s, not %s", s.elsewhere, s.dest.Name())
		default:
			return false
		}
		return true
	})
	return again, failure
}
