package explore

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// firstStart starts the program until it subscribes, and removes the obstacles that it can.
func (s *supervisor) firstStart(ctx context.Context, patience time.Duration) error {
	creator, canCreate := s.source.(sources.Creator)
	canCreate = canCreate && s.profile.Source.Subscribes()
	for {
		learned := s.launcher.Learned()
		if err := s.start(ctx); err != nil {
			return err
		}
		again, failure := s.awaitSubscription(ctx, learned, patience)
		if failure == nil {
			s.profile.Startup = s.since(s.program.Started)
			return nil
		}
		ended := s.program.Ended()
		s.program.Process.Kill()
		if err := cmp.Or(s.contact().Refused, s.program.Process.Refused()); err != nil {
			return history.Obstacle{Err: err}
		}
		if err := cmp.Or(s.reap(ctx), ctx.Err()); err != nil {
			return err
		}
		switch mayNeedQueue := ended || s.contact().Missing; {
		case again, s.guess():
		case canCreate && mayNeedQueue:
			canCreate = false
			s.ledger.With(func(r *ledger.Records) { r.Contact.Missing = false })
			if err := creator.Create(ctx); err != nil {
				return err
			}
		default:
			return history.Obstacle{Err: failure}
		}
	}
}

func (s *supervisor) contact() ledger.Contact {
	return ledger.Read(s.ledger, func(r *ledger.Records) ledger.Contact { return r.Contact })
}

// awaitSubscription waits for the first subscription. After a failure, again says that the
// program's connections now lead elsewhere.
func (s *supervisor) awaitSubscription(
	ctx context.Context, learned int, patience time.Duration,
) (again bool, failure error) {
	name := s.profile.Source.Name
	ready, hint, guessAfter := s.mode.readiness(name, patience)
	failure = fmt.Errorf("the program has not %s within %s; %sraise --timeout if it starts slowly", ready, patience, hint)
	trusting, misled, looked := s.clock.Now(), s.clock.Now(), s.clock.Now()
	timing.Until(ctx, s.clock, patience, func() bool {
		ended := s.program.Ended()
		if idle, _ := s.program.Process.Idle(); !idle { // a program that is still loading has not missed its broker
			guessAfter += s.since(looked)
		}
		looked = s.clock.Now()
		again = s.launcher.Learned() > learned || s.since(s.program.Started) > guessAfter && s.guess()
		if !s.launcher.Distrusted() {
			trusting = s.clock.Now()
		}
		distrusts := ended && s.launcher.Distrusted() || s.since(trusting) > timing.DistrustAfter
		contact := s.contact()
		if contact.Elsewhere == "" {
			misled = s.clock.Now()
		}
		switch {
		case again, contact.Refused != nil:
		case contact.Subscribed:
			failure = nil
		case contact.Missing:
			failure = fmt.Errorf("there is no queue %s", name)
		case distrusts:
			failure = launch.ErrDistrust
		case ended:
			failure = fmt.Errorf("the command ended before it had %s: %s", strings.TrimSuffix(ready, " to "+name), launch.Ending(s.program.Process))
		case s.since(misled) > timing.Misled(patience):
			failure = fmt.Errorf("the command reads %s, not %s", contact.Elsewhere, name)
		default:
			return false
		}
		return true
	})
	return again, failure
}
