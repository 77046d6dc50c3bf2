package consumertest

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
)

// events holds how many messages the program publishes for each message, by destination.
type events map[string]int

// publication is a message that the program has published about a message of the test.
type publication struct {
	wire.Publication
	// to names the destination three times: exactly, by its exchange, and in general. The
	// rougher names serve for a routing key that differs from message to message.
	to   [3]string
	read bool // the program has got the publication from another queue or topic
}

func (m *message) publish(p wire.Publication) {
	p.Body = bytes.Clone(p.Body)
	to, kind := moment.General(p.To), ""
	if bytes.Equal(p.Body, m.body) { // a retry must not pass for an event
		kind = " (as a copy)"
	}
	exchange := to[:strings.IndexByte(to, '/')+1]
	m.published = append(m.published, publication{Publication: p, to: [3]string{to, exchange + "*" + kind, "any destination" + kind}})
}

// sort counts a message's events. The other publications are detours, and may come back.
func (e events) sort(m *message) (got events, detours []publication) {
	got = events{}
	for _, p := range m.published {
		if i := slices.IndexFunc(p.to[:], func(to string) bool { return e[to] > 0 }); i >= 0 {
			got[p.to[i]]++
		} else {
			detours = append(detours, p)
		}
	}
	return got, detours
}

func (e events) detours(m *message) []publication {
	_, detours := e.sort(m)
	return detours
}

// check returns a destination with too few events about a message, and a destination with too many.
func (e events) check(m *message) (missing, repeated string) {
	got, _ := e.sort(m)
	return e.compare(got, 1)
}

func (e events) compare(got events, messages int) (missing, repeated string) {
	for _, to := range slices.Sorted(maps.Keys(e)) {
		if got[to] < e[to]*messages {
			missing = cmp.Or(missing, to)
		} else if got[to] > e[to]*messages {
			repeated = cmp.Or(repeated, to)
		}
	}
	return missing, repeated
}

// learn adds the destinations to which the program has published about every message.
func (e events) learn(messages []*message) {
	for level := range len(publication{}.to) {
		var least events
		for _, m := range messages {
			got := events{}
			for _, p := range e.detours(m) {
				got[p.to[level]]++
			}
			if least == nil {
				least = got
			}
			for to := range least {
				least[to] = min(least[to], got[to])
			}
		}
		maps.DeleteFunc(least, func(_ string, times int) bool { return times == 0 })
		maps.Copy(e, least)
	}
}

// learnEvents finds the program's events in the baseline run, and the queues in which they stay.
func (s *session) learnEvents(ctx context.Context) error {
	t, h := s.trials[0], &s.habits
	if err := s.awaitOutbox(ctx); err != nil {
		return err
	}
	s.locked(func() { h.events.learn(t.messages) })
	if err := s.learnUnmarked(ctx); err != nil {
		return err
	}
	queues, err := s.survey(ctx)
	h.sinks = map[string]bool{}
	for name, q := range queues {
		h.sinks[name] = q.Messages > h.queues[name].Messages
	}
	return err
}

// awaitOutbox waits for the first event of a program that looks like a publisher. Its relay may
// run so seldom that no instance would live to see it during the faults.
func (s *session) awaitOutbox(ctx context.Context) error {
	t, h := s.trials[0], &s.habits
	expected := slices.ContainsFunc(h.one, func(m moment.Moment) bool { return strings.Contains(strings.ToLower(m.Name()), "outbox") })
	published := func() (found bool) {
		s.locked(func() {
			spareConnection := !h.topic && s.launcher.Accepted()-s.program.connected > s.program.subscriptions
			expected = expected || s.publisher || spareConnection
			found = len(t.messages[len(t.messages)-1].published) > 0 || len(t.unmarked) > 0
		})
		return found
	}
	needless := published() || !expected || h.settle > 0 || s.program.ended()
	if needless || !until(ctx, longSettle, published) {
		return nil
	}
	h.lag = time.Since(s.program.started) // the relay's period at most
	_, err := s.await(ctx, window{complete: leastSettle, missing: leastSettle}, t)
	return err
}

// learnUnmarked finds the events that mention no message. Unlike heartbeats, their number keeps
// step with the number of messages.
func (s *session) learnUnmarked(ctx context.Context) error {
	t, h := s.trials[0], &s.habits
	each := events{}
	outOfStep := func(to string, n int) bool { return t.unmarked[to] != n*len(t.messages) }
	s.locked(func() {
		for to, n := range t.unmarked {
			each[to] = n / len(t.messages)
		}
		maps.DeleteFunc(each, outOfStep)
	})
	// A slow sender can keep step with a heartbeat. The silence must outlast that heartbeat's interval.
	pace := time.Since(t.began.Add(h.startup)) / time.Duration(len(t.messages))
	quiet := max(leastSettle, h.settle, h.lag*5/4, 2*pace)
	for _, count := range []int{several, 1} {
		if len(each) == 0 {
			return nil
		}
		if _, err := s.sample(ctx, count, window{complete: quiet, missing: quiet}); err != nil {
			return err
		}
		s.locked(func() { maps.DeleteFunc(each, outOfStep) })
	}
	h.unmarked = each
	return nil
}

// unchecked returns a destination whose events follow no rule that a fault could break, or "".
func (s *session) unchecked() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.trials[0]
	for _, m := range t.messages {
		if detours := s.habits.events.detours(m); detours != nil {
			return detours[0].to[0]
		}
	}
	for _, to := range slices.Sorted(maps.Keys(t.unmarked)) {
		if s.habits.unmarked[to] == 0 && t.unmarked[to] >= len(t.messages) {
			return to
		}
	}
	return ""
}
