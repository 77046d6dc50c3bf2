package consumertest

import (
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
)

const (
	// slowBudget is the total time for which writes are held longer than a measured timer needs.
	slowBudget = 6 * time.Second
	// mostSlowed bounds the number of writes that one fault holds.
	mostSlowed = 24
)

// slow holds a write or a publish while the program's other threads run on. It reports whether
// the message of that moment was acknowledged in the meantime.
func (s *session) slow(ctx context.Context, m moment.Moment) (overtaken bool) {
	s.mu.Lock()
	t, program := s.current, s.program
	held, name := t.slows(m, s.habits.topic)
	nothingToOvertake := held == nil || held.owed == 0
	if nothingToOvertake || t.slowed[name] {
		s.mu.Unlock()
		return false
	}
	least, work := t.slowFor, t.rhythm.work
	if time.Duration(len(t.slowed))*least > slowBudget {
		least = leastQuiet
	}
	if !m.Provisional {
		least += t.rhythm.period * 11 / 10
	}
	t.holding, t.slowed[name] = true, true
	s.mu.Unlock()
	if m.Verb == moment.Publish { // the program's writes go on meanwhile
		defer wire.Stall(ctx)()
		least += work
	}
	began := time.Now()
	until(ctx, least+idleTimeout, func() bool {
		idle, alone := program.Idle()
		gone := s.launcher.Drained(ctx) != nil
		s.locked(func() { overtaken = held.owed == 0 })
		blocked := alone && m.Verb != moment.Publish // a held publish stops no thread
		return overtaken || gone || blocked || idle && time.Since(began) > least
	})
	s.locked(func() { t.holding, s.advanced = false, time.Now() })
	return overtaken
}

// slows returns the message for which the trial's fault holds a moment, or nil. That is the first
// message, and in a topic also a message that has fallen behind. Each name is held once.
func (t *trial) slows(m moment.Moment, inTopic bool) (held *message, name string) {
	wanted := t.Halt.Slow
	if m.Verb == moment.Publish {
		wanted = t.Halt.SlowPublish
	}
	waiting := wanted && t.reached != nil && len(t.line) > 0
	full := t.holding || len(t.slowed) >= mostSlowed
	if !waiting || full {
		return nil, ""
	}
	ours := t.messages[t.fed:]
	i := slices.IndexFunc(ours, func(o *message) bool { return slices.Contains(m.Numbers, o.Number) })
	switch {
	case i <= 0:
		return ours[0], m.Name()
	case inTopic && slices.ContainsFunc(ours[i+1:], func(o *message) bool { return len(o.work) > 0 }):
		return ours[i], "behind: " + m.Name()
	}
	return nil, ""
}
