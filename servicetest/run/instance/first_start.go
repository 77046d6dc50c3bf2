package instance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// FirstStart starts the program until it subscribes, and removes the obstacles that it can.
func (s *Supervisor) FirstStart(ctx context.Context, patience time.Duration) error {
	var creator sources.Creator
	if s.Profile.Source.Subscribes() {
		creator, _ = s.Source.(sources.Creator)
	}
	for {
		first := s.newFirstStart(patience)
		if err := s.Start(ctx); err != nil {
			return err
		}
		failure := first.await(ctx)
		if failure == nil {
			s.Profile.Startup = s.Clock.Since(s.latest.Started)
			return nil
		}
		ended := s.latest.Ended()
		if err := s.abort(ctx); err != nil {
			return err
		}
		if first.rerouted || s.lacked() || s.GuessPorts() {
			continue
		}
		mayNeedQueue := ended || ledger.ContactOf(s.Ledger).Missing
		if creator == nil || !mayNeedQueue {
			return history.Obstacle{Err: failure}
		}
		s.Ledger.With(func(r *ledger.Records) { r.Contact.Missing = false })
		if err := creator.Create(ctx); err != nil {
			return err
		}
		creator, s.Known.NeedsQueue = nil, true
	}
}

// lacked reports whether the sandbox will supply something that the last start has missed.
func (s *Supervisor) lacked() bool {
	source, supplies := s.Source.(interface{ Lacked() bool })
	return supplies && source.Lacked()
}

// abort ends a start that has failed. The result is nil if another start may succeed.
func (s *Supervisor) abort(ctx context.Context) error {
	s.latest.Process.Kill()
	if err := cmp.Or(ledger.ContactOf(s.Ledger).Refused, s.latest.Process.Refused()); err != nil {
		return history.Obstacle{Err: err}
	}
	return cmp.Or(s.Reap(ctx), ctx.Err())
}

// GuessPorts leads the ports on which no server answers to the proxy; see launch.Launcher.Guess.
func (s *Supervisor) GuessPorts() bool {
	usesBroker := s.Profile.Source.Subscribes() || s.Profile.Source.Outlet
	return usesBroker && s.launcher.Guess()
}

// Loading returns how long the first start has kept a processor busy, or has waited for one.
func (s *Supervisor) Loading() time.Duration { return s.loading }

// LearnedPorts counts the ports at which the program has turned out to expect a broker.
func (s *Supervisor) LearnedPorts() int { return s.launcher.Learned() }

// firstStart is the wait for the program's first subscription. Its times count from the start.
type firstStart struct {
	supervisor  *Supervisor
	ready, hint string // what a program has done when it is ready, and what to check if it has not
	patience    time.Duration
	guessAfter  time.Duration // how long the program may look for its broker in vain
	learned     int
	rerouted    bool // the program's connections now lead elsewhere

	looked, trusting, onCourse time.Duration
}

func (s *Supervisor) newFirstStart(patience time.Duration) *firstStart {
	// A worker or a service may not need its broker before its first message.
	f := &firstStart{supervisor: s, patience: patience, guessAfter: patience, learned: s.launcher.Learned()}
	switch source := s.Profile.Source; {
	case source.Jobs:
		f.ready = "talked to its queue"
	case source.OnlyRequests:
		f.ready = "listened on a port"
	default:
		f.ready, f.hint, f.guessAfter = "subscribed to "+source.Name, "check the name, or ", timing.GuessAfter
	}
	return f
}

// await returns why the program has not subscribed, or nil.
func (f *firstStart) await(ctx context.Context) error {
	s := f.supervisor
	result, err := s.Loop.Run(ctx, loop.Goal{
		Why:    "the program to start",
		Limit:  f.patience,
		Update: f.check,
		Next: func(now loop.State) loop.Action {
			if ledger.ContactOf(s.Ledger).Subscribed {
				return loop.Stop()
			}
			return HurryJoin(now, s.Joining())
		},
	})
	if result.Reason == loop.TimedOut {
		return fmt.Errorf("the program has not %s within %s; %sraise --timeout if it starts slowly", f.ready, f.patience, f.hint)
	}
	return err
}

// Joining reports whether a start in the sandbox may be waiting for the next tick of its client, before it joins its
// group. Each experiment would otherwise spend seconds there.
func (s *Supervisor) Joining() bool {
	return s.Known.HasStarted && s.Profile.Source.Coordinated && s.Connections() > s.connected
}

// HurryJoin lets the timers of such a start skip, by less than the request timeouts of Kafka's clients.
func HurryJoin(now loop.State, joining bool) loop.Action {
	if !joining || now.Nudged >= timing.HeartbeatWait {
		return loop.Sleep()
	}
	return loop.Hurry(clock.NextTimer, timing.Promptly).After(timing.HurryEvery)
}

// check returns an error as soon as the start cannot succeed.
func (f *firstStart) check(_ context.Context, now loop.State) error {
	s := f.supervisor
	contact, name := ledger.ContactOf(s.Ledger), s.Profile.Source.Name
	f.note(now.Elapsed, contact)
	switch {
	case f.rerouted:
		return errors.New("the program has looked for its broker on another port")
	case contact.Refused != nil:
		return contact.Refused
	case contact.Subscribed:
		return nil
	case contact.Missing:
		return fmt.Errorf("there is no queue %s", name)
	case now.Ended && s.launcher.Distrusted(), now.Elapsed-f.trusting > timing.DistrustAfter:
		return launch.ErrDistrust
	case now.Ended:
		return fmt.Errorf("the command ended before it had %s: %s", strings.TrimSuffix(f.ready, " to "+name), launch.Ending(s.latest.Process))
	case now.Elapsed-f.onCourse > timing.Misled(f.patience):
		return misled(contact, name, s.Group)
	}
	return nil
}

func misled(contact ledger.Contact, tested, group string) error {
	if contact.OtherGroup != "" {
		return fmt.Errorf("the command reads %s in the group %s, not in %s; name its group with --group", tested, contact.OtherGroup, group)
	}
	return fmt.Errorf("the command reads %s, not %s", contact.Elsewhere, tested)
}

func (f *firstStart) note(elapsed time.Duration, contact ledger.Contact) {
	s := f.supervisor
	if !s.latest.Idle() { // a program that is still loading has not missed its broker
		f.guessAfter += elapsed - f.looked
		s.loading += elapsed - f.looked
	}
	f.looked = elapsed
	if s.launcher.Learned() > f.learned {
		f.rerouted = true
	} else if elapsed > f.guessAfter {
		f.rerouted = s.GuessPorts()
	}
	if !s.launcher.Distrusted() {
		f.trusting = elapsed
	}
	if s.Known.HasStarted || contact.Elsewhere == "" {
		f.onCourse = elapsed
	}
}
