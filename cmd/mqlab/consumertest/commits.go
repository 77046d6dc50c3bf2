package consumertest

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
)

// On Kafka and RocketMQ a finished message may stay uncommitted: until a timer fires, until the
// next message comes, or for ever. The probe then decides whether the program is at rest.

const (
	// promptly is the time that a program gets for a step that should follow at once.
	promptly = 250 * time.Millisecond
	// slowTimer is the delay from which mqlab does not wait for a commit between two faults.
	slowTimer = time.Second
)

// rhythm describes when a program acknowledges the messages of a topic.
type rhythm struct {
	work   time.Duration // for several messages
	period time.Duration // within which a timer that acknowledges has fired
	timed  bool          // acks come by a slow timer
	lags   bool          // finished messages stay uncommitted
	tooLow bool          // only the latest message stays uncommitted
	silent bool          // the baseline run has seen no commit
	waits  bool          // a single message waits both for its work and for its ack
}

// learn takes two lines, of which the second has followed the first at once, and the number of
// messages that have stayed uncommitted.
func (r *rhythm) learn(many, one line, uncommitted int) {
	r.work = many.duration()
	i, j := many.lastIndex(moment.Ack), one.lastIndex(moment.Ack)
	r.tooLow, r.silent = uncommitted == 1 && j > 0, max(i, j) < 0
	if i < 1 || j < 1 {
		return
	}
	r.work = many[i-1].Time.Sub(many[0].Time)
	r.timed = one[j].Time.Sub(one[j-1].Time) > slowTimer
	delay := max(many[:i+1].duration()-many[:i].duration(), one[:j+1].duration()-one[:j].duration())
	r.waits = min(one[j-1].Time.Sub(one[0].Time), delay) > 2*leastQuiet
	// The time between two acks is a multiple of a timer's period. Two short delays rule out a long period.
	const unlikely = 20
	r.period = max(delay, min(one[j].Time.Sub(many[i].Time), max(promptly, unlikely*delay)))
}

// sortOwed moves the finished messages from st.owed to st.uncommitted. The caller holds the lock.
func (s *session) sortOwed(st *state) {
	blind := s.habits.exclusive || s.seen.err != nil && !s.seen.nothingYet()
	owed := st.owed
	st.owed, st.inHand = nil, false
	for _, m := range owed {
		held := m.heldBy(s.program)
		done := s.finished(m) || blind && len(m.work) > 0
		if held && done {
			st.uncommitted = append(st.uncommitted, m)
			continue
		}
		st.owed, st.inHand = append(st.owed, m), st.inHand || held
	}
}

// peek reads the probe when a program has messages in hand and nothing moves.
func (w *waiter) peek(ctx context.Context, st state) {
	still := st.inHand && !st.holding && time.Since(st.moved) > promptly
	due := still && time.Since(w.seen.at) > max(promptly, 2*w.seen.took)
	if w.habits.offsets && due {
		w.look(ctx)
	}
}

// commitWait returns how long nothing must move before a program with uncommitted messages is
// at rest. The probe cannot show whether the program is still at work on a redelivery.
func (w *waiter) commitWait(st state) time.Duration {
	h := &w.habits
	work := promptly + h.work*time.Duration(1+len(st.uncommitted)/several)*5/4
	own := slices.ContainsFunc(st.uncommitted, func(m *message) bool { return m.trial == w.current })
	switch {
	case st.uncommitted == nil:
		return 0
	case h.timed && w.hasty:
		return work
	case h.lags:
		return work + h.period*5/4
	case own && st.armed:
		return w.firstCommitWait()
	}
	return work + h.period + h.shortPatience()
}

// firstCommitWait outlasts the 30 s after which Kafka Streams commits.
func (s *session) firstCommitWait() time.Duration { return s.patience / 2 }

// retire stops the program after its pending commit, so that the stop is no fault.
func (s *session) retire(ctx context.Context) error {
	healthy := s.blocked == "" && !s.program.ended()
	if s.habits.timed && healthy {
		if _, err := s.await(ctx, window{}); err != nil {
			return err
		}
	}
	return s.stop(ctx)
}

// awaitRecovery waits for rest after a fault. A program that skips a message commits that
// message only with a later message, so mqlab sends one more if necessary.
func (s *session) awaitRecovery(ctx context.Context, t *trial) (*stall, error) {
	w := s.habits.recoveryWindow()
	if !s.habits.offsets {
		return s.await(ctx, w, t)
	}
	first := w
	first.patience = s.habits.shortPatience() + s.habits.period
	stall, err := s.await(ctx, first, t)
	skipped := false
	s.locked(func() {
		skipped = slices.ContainsFunc(t.messages, func(m *message) bool { return m.ending == passedOver && !s.finished(m) })
	})
	recovered := stall == nil && !skipped
	if err != nil || recovered {
		return nil, err
	}
	if err := s.send(ctx, t, 1); err != nil {
		return nil, err
	}
	w.hasty = false
	return s.await(ctx, w, t)
}
