package consumertest

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/wire"
)

const (
	// tick is the pause between two checks of a condition.
	tick = 4 * time.Millisecond
	// pollEvery is the least pause between two questions to the broker or the probe.
	pollEvery = 50 * time.Millisecond
	// droppedAfter is how long the queue must be empty before an owed message counts as dropped.
	droppedAfter = 500 * time.Millisecond
	// manyTimes separates a loop from bad luck: so many ends or deliveries make a loop.
	manyTimes = 3
)

// until waits for a condition and reports whether the condition came true in time.
func until(ctx context.Context, limit time.Duration, holds func() bool) bool {
	for end := time.Now().Add(limit); !holds(); {
		if time.Now().After(end) || pause(ctx) != nil {
			return false
		}
	}
	return true
}

func pause(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(tick):
		return nil
	}
}

// window says how long nothing must have moved before the program is at rest.
type window struct {
	complete time.Duration // if every message is done
	missing  time.Duration // otherwise
	patience time.Duration // 0: the session's
	hasty    bool          // do not wait for a commit by a slow timer
}

// stall says why the program has not come to rest.
type stall struct {
	cause    *cause
	detail   string
	messages []*message // not finished
}

// state is a snapshot of the fields that the proxy changes.
type state struct {
	armed, struck, subscribed, holding, inHand bool
	owed                                       []*message
	uncommitted                                []*message // finished, and not among owed
	away                                       bool       // a message may be on its way through other queues
	moved, advanced                            time.Time
	refused                                    error
}

func (s *session) state() state {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.inHand, func(_ *wire.Delivery, connection context.Context) bool { return connection.Err() != nil })
	st := state{struck: s.current.struck() && s.current.armed, subscribed: s.subscribed, holding: s.current.holding || s.current.timer != nil && s.current.reached != nil,
		inHand: len(s.inHand) > 0, armed: s.current.armed, away: s.habits.topic,
		moved: s.moved, advanced: s.advanced, refused: cmp.Or(s.refused, s.program.Refused())}
	for _, m := range s.messages {
		if m.owed > 0 {
			st.owed = append(st.owed, m)
		}
		st.away = st.away || m.ending == rejected || len(s.habits.events.detours(m)) > 0
	}
	if s.habits.offsets {
		s.sortOwed(&st)
	}
	return st
}

// waiter is one call to await.
type waiter struct {
	*session
	window
	trials          []*trial
	surveyed, empty time.Time
	delayedIn       string // the queue from which a message is expected back
	ends            int    // how often the program has ended by itself
}

// await returns when an armed fault strikes, or when the program has subscribed, has finished
// every message and is at rest. The result is nil unless the program runs out of time.
func (s *session) await(ctx context.Context, limits window, trials ...*trial) (*stall, error) {
	w := &waiter{session: s, window: limits, trials: trials}
	s.locked(func() { s.moved, s.advanced = time.Now(), time.Now() })
	patience := cmp.Or(limits.patience, s.patience) + 2*s.habits.many.duration()
	for {
		st := s.state()
		switch {
		case st.refused != nil:
			return nil, obstacle{st.refused}
		case st.struck:
			return nil, nil
		}
		busy, err := w.busy(ctx, st)
		switch {
		case err != nil:
			return nil, err
		case busy && time.Since(st.advanced) > patience:
			return w.stall(ctx, st, patience)
		case !busy && w.resting(ctx, st):
			return nil, nil
		}
		if err := pause(ctx); err != nil {
			return nil, err
		}
	}
}

// busy keeps the program running, and reports whether the broker still has work for it.
func (w *waiter) busy(ctx context.Context, st state) (bool, error) {
	if died(w.Broker) {
		return false, errBrokerDied
	}
	ended, err := w.supervise(ctx, time.Since(st.advanced))
	if ended {
		w.ends++
	}
	w.peek(ctx, st)
	occupied := !st.subscribed || st.holding || st.inHand && st.owed != nil
	if err != nil || occupied {
		return true, err
	}
	if st.owed == nil && !st.away {
		return false, nil
	}
	if time.Since(st.moved) > leastQuiet && time.Since(w.surveyed) > pollEvery {
		err = w.askBroker(ctx, st)
	}
	return st.owed != nil || w.delayedIn != "" || w.surveyed.Before(st.moved), err
}

// askBroker looks for the messages that the program does not have.
func (w *waiter) askBroker(ctx context.Context, st state) (err error) {
	asked := time.Now()
	if w.seen.queues, err = w.survey(ctx); err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.delayedIn != "" && !w.habits.topic { // the message may be between two queues
		w.moved = asked
	}
	w.surveyed, w.delayedIn = asked, w.backlog()
	for _, m := range messagesOf(w.trials) {
		if queue, returns := w.whereabouts(m); returns && w.seen.queues[queue].TTL < w.session.patience {
			w.delayedIn = queue
		}
	}
	switch {
	case w.seen.queues[w.dest.Name()].Messages > 0 || w.empty.Before(w.moved):
		w.empty = asked
	default:
		for _, m := range st.owed {
			w.giveUpOn(m, asked.Sub(w.empty))
		}
	}
	return nil
}

// giveUpOn stops waiting for a message if the tested queue or topic has been empty for long
// enough. The caller holds the lock.
func (w *waiter) giveUpOn(m *message, empty time.Duration) {
	limit, end := droppedAfter, dropped
	for at := range m.copies {
		if !w.tested(at.Topic) { // the survey does not cover a retry topic
			limit = w.session.patience / 2
		}
	}
	if w.habits.offsets {
		end = passedOver
	}
	if empty > limit {
		m.owed, m.ending = 0, cmp.Or(m.ending, end)
		clear(m.copies)
	}
}

// resting reports whether nothing has moved for as long as the window demands.
func (w *waiter) resting(ctx context.Context, st state) bool {
	if time.Since(st.moved) < max(leastQuiet, w.commitWait(st)) {
		return false
	}
	if w.seen.at.Before(st.moved) || time.Since(w.seen.at) > max(pollEvery, 2*w.seen.took) {
		w.look(ctx)
	}
	need := w.window.missing
	switch {
	case w.seen.err != nil && !w.seen.nothingYet():
		return time.Since(st.moved) > min(need, max(leastSettle, w.complete))
	case w.habits.exclusive, w.done(w.trials):
		need = w.complete
	}
	moved := w.state().moved
	w.notePolling(moved)
	still := w.seen.at.Sub(moved)
	return still >= need && (w.program.idle() || still > need+idleTimeout)
}

// stall finds out why the program has run out of time.
func (w *waiter) stall(ctx context.Context, st state, waited time.Duration) (*stall, error) {
	if _, err := w.survey(ctx); err != nil { // the program is not to blame for a lost broker
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	found := &stall{cause: hangs, detail: waited.Round(time.Second).String(), messages: st.owed}
	looping := slices.DeleteFunc(messagesOf(w.trials), func(m *message) bool { return m.deliveries <= 2*manyTimes })
	switch {
	case w.ends >= manyTimes:
		found.cause, found.detail = crashLoop, w.lastEnd
	case len(looping) > 0:
		found.cause, found.messages = circles, looping
	case !st.subscribed:
		found.cause = deaf
	case st.owed == nil:
		found.cause, found.detail = waiting, cmp.Or(w.delayedIn, w.dest.Name())
	case w.current.onlyWorkFails() && w.current.struck():
		found.cause = unanswered
	}
	return found, nil
}

var errBrokerDied = errors.New("the broker died during the test")

func died(c brokers.Control) bool {
	select {
	case <-c.Died():
		return true
	default:
		return false
	}
}
