package consumertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/labs/evidence"
)

// several is how many messages the program gets at once.
const several = 6

// baseline lets the program work without a fault, and learns its habits.
func (s *session) baseline(ctx context.Context) error {
	s.Status("baseline run")
	t, h := s.trials[0], &s.habits
	h.settle, h.traced = s.scenario.Settle.Std(), s.launcher.Untraced == nil
	if err := s.firstStart(ctx); err != nil {
		return err
	}
	subscribed := time.Now()
	if o := s.Protocol.Offsets; o != nil {
		h.fromLatest = o.AskedLast.Load() && !o.AskedFirst.Load()
	}
	learned, long := s.launcher.Learned(), cmp.Or(h.settle, min(longSettle, s.patience))
	if err := s.observe(ctx, window{complete: cmp.Or(h.settle, leastSettle), missing: long}); err != nil {
		return err
	}
	if s.launcher.Learned() > learned { // mqlab has broken a connection to a second broker
		s.program.Kill()
		err := s.bury(ctx)
		s.locked(func() { s.messages, t.messages, t.unmarked = map[string]*message{}, nil, map[string]int{} })
		s.blocked = ""
		if err != nil {
			return err
		}
		return s.baseline(ctx)
	}
	if t.stall != nil {
		return obstacle{errors.New(t.stall.cause.explain(t.stall.detail))}
	}
	if h.topic {
		h.learn(h.many, h.one, len(s.state().uncommitted))
	}
	h.graceful, h.forks = s.program.Handles(syscall.SIGTERM), s.program.Forked(subscribed)
	if err := s.completeBaseline(ctx); err != nil {
		return err
	}
	t.finding, t.ended = s.judge(t), time.Now()
	if err := s.doubtBaseline(t); err != nil {
		return obstacle{err}
	}
	if s.Dry || t.finding.Outcome != evidence.Once {
		return nil
	}
	return s.learnEvents(ctx)
}

// completeBaseline looks again for messages that the probe has not shown.
func (s *session) completeBaseline(ctx context.Context) error {
	if s.seen.err != nil {
		if err := s.lookStopped(ctx); err != nil {
			return err
		}
	}
	if s.done(s.trials) {
		return nil
	}
	s.habits.deferred = true
	return s.lastLook(ctx, s.trials)
}

// observe records the lines for several messages and for a single message. The single message
// follows at once, so that it has to wait for a whole period of a polling worker.
func (s *session) observe(ctx context.Context, w window) (err error) {
	t, h := s.trials[0], &s.habits
	if h.many, err = s.sample(ctx, several, window{complete: h.lag * 5 / 4, missing: w.missing, hasty: true}); err != nil || t.stall != nil {
		return err
	}
	if !s.done(s.trials[:1]) {
		w.missing = w.complete // waiting once is enough
	}
	h.one, err = s.sample(ctx, 1, w)
	return err
}

// sample adds messages to the baseline run and returns their line.
func (s *session) sample(ctx context.Context, count int, w window) (line, error) {
	t := s.trials[0]
	err := s.feed(ctx, t, count, w)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.habits.Subscription = s.subscription
	if t.stall != nil {
		s.blocked = notRecovered
	} else if err == nil {
		last := slices.MaxFunc(t.messages, func(a, b *message) int { return a.settled.Compare(b.settled) })
		if s.habits.offsets && len(t.messages) <= several+1 { // the first two samples wait for every commit
			s.habits.lags = s.habits.lags || slices.ContainsFunc(t.messages, func(m *message) bool { return m.owed > 0 })
		}
		if last.deliveries > 0 && t.messages[len(t.messages)-1].owed == 0 {
			s.habits.lag = max(s.habits.lag, s.moved.Sub(last.settled))
		}
	}
	return slices.Clone(t.line), err
}

// doubtBaseline returns an error if a mistyped option could explain the baseline run's result.
func (s *session) doubtBaseline(t *trial) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	every := func(is func(*message) bool) bool {
		return !slices.ContainsFunc(t.messages, func(m *message) bool { return !is(m) })
	}
	unexplained := every(func(m *message) bool {
		return s.seen.times[m.Number] == 0 && m.ending != rejected && m.ending != dropped
	})
	maybeUnrecognized := s.scenario.Send != "" || s.others > 0 || len(s.seen.times) > 0
	switch undelivered := every(func(m *message) bool { return m.deliveries == 0 }); {
	case undelivered && maybeUnrecognized:
		return fmt.Errorf("the proxy has seen no message from %s with the number {n} in its body, key or headers", s.dest.Name())
	case undelivered && s.habits.offsets:
		return fmt.Errorf("the program has passed over all messages in %s; if it filters them, set its tag with --header", s.dest.Name())
	case unexplained && t.finding.Outcome == evidence.Lost:
		return errors.New("the probe shows none of the messages")
	case every(func(m *message) bool { return s.seen.times[m.Number] > 1 }):
		return errors.New("the probe shows every message several times; it must return one row for each time a message was handled")
	}
	return nil
}
