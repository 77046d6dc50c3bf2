package consumertest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/probe"
)

// probeSent is the probe that counts the program's own messages.
const probeSent = "sent"

// sighting is the latest result of the probe and of the broker's survey.
type sighting struct {
	times  map[string]int // how often each message was handled, by number
	rows   []string
	err    error // times and rows are then from an earlier look
	at     time.Time
	took   time.Duration
	queues map[string]brokers.Queue
}

func (v *sighting) nothingYet() bool { return errors.Is(v.err, probe.ErrNothingYet) }

// look reads the probe.
func (s *session) look(ctx context.Context) {
	v, how := &s.seen, s.scenario.Test.Probe
	v.at = time.Now()
	if s.habits.exclusive && !s.program.ended() {
		return
	}
	if how != probeSent {
		p, _ := labs.ParseProbe(how)
		rows, err := probe.Read(ctx, p)
		if v.took, v.err = time.Since(v.at), err; err != nil {
			return
		}
		v.rows = rows
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	times := map[string]int{}
	for _, row := range v.rows {
		numbers := s.occurrences([]byte(row))
		if len(distinct(numbers)) == 1 { // a record may name its message twice; a list on one line may not
			numbers = numbers[:1]
		}
		for _, n := range numbers {
			times[n]++
		}
	}
	for n, m := range s.messages {
		if how == probeSent && slices.ContainsFunc(m.published, func(p publication) bool { return !p.Returned }) {
			times[n] = 1 // the events are counted by destination when the message is judged
		}
	}
	if !maps.Equal(times, v.times) && s.moved.Before(v.at) {
		s.moved = v.at
	}
	v.times = times
}

// done reports whether all messages of the trials have their rows and their events.
func (s *session) done(trials []*trial) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !slices.ContainsFunc(messagesOf(trials), func(m *message) bool { return !s.finished(m) })
}

// finished reports whether a message has its row and its events. The caller holds the lock.
func (s *session) finished(m *message) bool {
	missing, _ := s.habits.events.check(m)
	unmarked, _ := s.habits.unmarked.compare(m.trial.unmarked, len(m.trial.messages))
	return s.seen.times[m.Number] > 0 && missing == "" && unmarked == ""
}

// whereabouts returns the queue in which a message may wait that the program has rejected or
// published again, and whether the message returns from there by itself. The caller holds the lock.
func (s *session) whereabouts(m *message) (queue string, returns bool) {
	if s.habits.topic {
		return s.copiedTo(m)
	}
	detours := s.habits.events.detours(m)
	thrownOut := m.ending == rejected || m.ending == dropped
	whole, expires := thrownOut && s.deadLetters(), false
	if !whole && len(detours) == 0 {
		return "", false
	}
	for _, p := range detours {
		if p.Delayed {
			return p.To, true
		}
		whole, expires = whole || bytes.Contains(p.Body, m.body), expires || p.Expires
	}
	return s.filledQueue(whole, expires)
}

// deadLetters reports whether a queue that the program reads has a dead-letter exchange.
func (s *session) deadLetters() bool {
	for name, q := range s.seen.queues {
		read := s.reads[name] || s.tested(name)
		if read && q.Forwards {
			return true
		}
	}
	return false
}

// filledQueue returns a queue that has gained messages. whole says that the sought message was
// passed on in full, and expires that the message has its own time to live.
func (s *session) filledQueue(whole, expires bool) (queue string, returns bool) {
	for _, name := range slices.Sorted(maps.Keys(s.seen.queues)) {
		q := s.seen.queues[name]
		delays := q.Forwards && (q.TTL > 0 || expires)
		switch {
		case q.Messages == 0:
		case name == s.dest.Name():
			return name, true
		case s.habits.sinks[name], q.Messages == s.habits.queues[name].Messages:
		case delays:
			return name, true
		case whole:
			queue = name
		}
	}
	return queue, false
}

// lastLook starts the program once more, waits until nothing moves, and reads the probe.
func (s *session) lastLook(ctx context.Context, trials []*trial) error {
	s.Status("last look")
	if err := s.retire(ctx); err != nil {
		return err
	}
	if s.blocked != "" { // the program has had its time
		s.patience = min(s.patience, s.habits.shortPatience())
	}
	w := s.habits.lastWindow()
	stall, err := s.await(ctx, w, trials...)
	if err != nil {
		return err
	}
	switch {
	case stall == nil:
		s.blocked = ""
	case s.blocked == "":
		s.current.stall, s.blocked = stall, notRecovered
	}
	swept, err := s.awaitSweeper(ctx, trials)
	if err != nil {
		return err
	}
	if !s.confirming {
		s.waited = swept + w.missing
		if s.done(trials) {
			s.waited = swept + w.complete
		}
	}
	if s.seen.queues, err = s.survey(ctx); err != nil {
		return err
	}
	if s.look(ctx); s.seen.err != nil || s.habits.exclusive {
		return s.lookStopped(ctx)
	}
	return nil
}

// lookStopped reads the probe while the program is down, because the program may lock its database.
func (s *session) lookStopped(ctx context.Context) error {
	if err := s.stop(ctx); err != nil {
		return err
	}
	s.look(ctx)
	switch {
	case s.seen.err == nil:
		s.habits.exclusive = true
	case s.blocked != "": // the stuck program is the finding
	case s.seen.nothingYet():
		return obstacle{fmt.Errorf("%w: is it spelt right?", s.seen.err)}
	default:
		return obstacle{s.seen.err}
	}
	return nil
}
