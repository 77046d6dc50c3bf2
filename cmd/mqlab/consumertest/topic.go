package consumertest

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs/evidence"
)

// prepareTopic creates the tested topic, which programs expect to exist.
func (s *session) prepareTopic(ctx context.Context) error {
	creating, cancel := context.WithTimeout(ctx, brokerTimeout)
	defer cancel()
	if err := s.Driver.Prepare(creating, s.Broker.Origin().Address, s.dest); err != nil {
		return obstacle{err}
	}
	// A group keeps a dead member of an earlier run until that member's session expires.
	until(ctx, s.patience, func() bool {
		queues, err := s.survey(ctx)
		s.Status("waiting for other consumers to leave the group")
		return err != nil || queues[s.dest.Name()].Consumers == 0
	})
	return nil
}

// surveyTopic describes the tested topic as a queue of the messages that the program has yet
// to get. A group's lag would not do, because a program may keep its offsets elsewhere.
func (s *session) surveyTopic(ctx context.Context) (map[string]brokers.Queue, error) {
	st, err := s.inspector.State(ctx, s.dest)
	if err != nil {
		return nil, err
	}
	q := brokers.Queue{Messages: st.Left}
	if s.habits.offsets {
		_, reached := s.Protocol.Offsets.Read(s.dest.Name())
		q.Messages = max(0, *st.Figures["end"]-reached)
	}
	if !st.Idle {
		q.Consumers = 1
	}
	return map[string]brokers.Queue{s.dest.Name(): q}, nil
}

// backlog names the work that a broker with topics still has for the program, or returns "".
func (s *session) backlog() string {
	switch {
	case s.habits.topic && s.seen.queues[s.dest.Name()].Messages > 0:
		return s.dest.Name()
	case s.Protocol.Undecided != nil && s.Protocol.Undecided() > 0:
		return "an undecided transaction"
	}
	return ""
}

// copiedTo returns the topic in which a copy of a message waits, and whether the program reads
// that topic. The caller holds the lock.
func (s *session) copiedTo(m *message) (topic string, returns bool) {
	for _, p := range s.habits.events.detours(m) {
		switch {
		case p.read:
		case s.reads[p.To] && bytes.Equal(p.Body, m.body):
			return p.To, true
		case bytes.Contains(p.Body, m.body):
			topic = p.To
		}
	}
	return topic, false
}

// Withhold lets a program fetch all messages of a trial at once; see wire.Pacer.
func (s *session) Withhold() bool {
	s.mu.Lock()
	t := s.current
	batching, sent := t.batching, t.sent
	s.mu.Unlock()
	if !batching {
		return false
	}
	select {
	case <-sent: // this response may be older than the last message
		s.locked(func() { t.batching = false })
	case <-time.After(promptly):
	}
	return true
}

// leaveGroup removes the program's members from their groups, so that the next instance need
// not wait for their sessions to expire.
func (s *session) leaveGroup(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	_, err := s.launcher.Bury(ctx)
	return err
}

// joinAsNew starts an instance whose group seems never to have committed. If the program cannot
// start that way, the trial ends as not tried.
func (s *session) joinAsNew(ctx context.Context, t *trial) (joined bool, err error) {
	s.Protocol.HideCommits(s.dest.Name())
	stall, err := s.await(ctx, window{hasty: true})
	if err != nil || stall == nil {
		return err == nil, err
	}
	s.Protocol.HideCommits("")
	t.finding = evidence.Finding{Fault: t.Name, Outcome: evidence.NotTried, Reason: "the program does not start without committed offsets"}
	return false, s.stop(ctx)
}

// rewind lets the program finish a trial's messages, and then moves its group back before them.
func (s *session) rewind(ctx context.Context, t *trial) error {
	if _, err := s.await(ctx, s.habits.armedWindow(), t); err != nil {
		return err
	}
	if err := s.stop(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, brokerTimeout)
	defer cancel()
	if err := s.Driver.(brokers.Mover).Move(ctx, s.Broker.Origin().Address, s.dest, t.began); err != nil {
		return fmt.Errorf("rewind the topic: %w", err)
	}
	return nil
}
