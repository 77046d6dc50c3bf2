package consumertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"syscall"
	"time"

	"mqlab/gate/moment"
	"mqlab/labs/evidence"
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
	h.graceful, h.forks = s.program.Handles(syscall.SIGTERM), s.program.Forked(subscribed)
	if err := s.completeBaseline(ctx); err != nil {
		return err
	}
	t.finding, t.ended = s.judge(t), time.Now()
	if err := s.doubtBaseline(t); err != nil {
		return obstacle{err}
	}
	return s.learnSinks(ctx)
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
	if h.many, err = s.sample(ctx, several, window{complete: h.lag * 5 / 4, missing: w.missing}); err != nil || t.stall != nil {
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
		if last.deliveries > 0 {
			s.habits.lag = max(s.habits.lag, s.moved.Sub(last.settled))
		}
	}
	return slices.Clone(t.line), err
}

// learnEvents finds the destinations to which the program has published about every message of
// the baseline run. It is called again later, because an outbox may be slow.
func (s *session) learnEvents() {
	s.mu.Lock()
	defer s.mu.Unlock()
	messages := s.trials[0].messages[:several+1]
	events := messages[0].sentTo()
	for _, m := range messages {
		times := m.sentTo()
		for to := range events {
			events[to] = min(events[to], times[to])
		}
	}
	maps.DeleteFunc(events, func(_ string, times int) bool { return times == 0 })
	maps.Copy(events, s.habits.events) // faults may have repeated events since
	s.habits.events = events
}

// learnSinks finds the program's events and the queues in which the events stay.
func (s *session) learnSinks(ctx context.Context) error {
	s.learnEvents()
	t, h := s.trials[0], &s.habits
	queues, err := s.survey(ctx)
	h.sinks, h.unmarked = map[string]bool{}, map[string]int{}
	for name, q := range queues {
		h.sinks[name] = q.Messages > h.queues[name].Messages
	}
	for _, m := range h.one {
		if m.Verb == moment.Publish && m.Numbers == nil {
			h.unmarked[moment.General(m.Target)]++
		}
	}
	s.locked(func() { // a heartbeat does not keep step with the messages
		maps.DeleteFunc(h.unmarked, func(to string, each int) bool { return t.unmarked[to] != each*len(t.messages) })
	})
	return err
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
	switch undelivered := every(func(m *message) bool { return m.deliveries == 0 }); {
	case undelivered && (s.scenario.Send != "" || len(s.seen.times) > 0):
		return fmt.Errorf("the proxy has seen no message from %s with the number {n} in its body or headers", s.dest.Name())
	case unexplained && t.finding.Outcome == evidence.Lost:
		return errors.New("the probe shows none of the messages")
	case every(func(m *message) bool { return s.seen.times[m.Number] > 1 }):
		return errors.New("the probe shows every message several times; it must return one row for each time a message was handled")
	}
	return nil
}
