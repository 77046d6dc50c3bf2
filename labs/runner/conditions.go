package runner

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/labs"
)

// holds reports whether a condition is true now.
func (x *execution) holds(ctx context.Context, c *labs.Condition) bool {
	if c.Broker != "" {
		st, err := x.look(ctx)
		v := st.Figures[c.Broker]
		return err == nil && v != nil && *v == *c.Is
	}
	for _, name := range c.Step {
		if !x.did(x.steps[x.sc.Index(name)], c) {
			return false
		}
	}
	return true
}

// did reports whether a step has done what the condition says.
func (x *execution) did(s *stepRun, c *labs.Condition) bool {
	if c.Exit != "" {
		return s.ended && s.rec.Exit != nil && (c.Exit == "any" || strconv.Itoa(*s.rec.Exit) == c.Exit)
	}
	n := 0
	for _, a := range s.standing {
		if c.Checkpoint == a.Checkpoint && x.about(c.Message, a.Message) {
			n++
		}
	}
	for _, l := range s.log {
		if c.Status != "" && l.Get("status") == c.Status && x.about(c.Message, l.Get("messageId")) {
			n++
		}
	}
	return n >= max(1, c.Count)
}

// about reports whether a message is the one that a fixture names; an empty
// name means any.
func (x *execution) about(fixture, message string) bool {
	return fixture == "" || x.lab.Fixtures[fixture].Envelope.MessageID == message
}

// wait is something that a step waits for before it starts, or goes on.
type wait struct {
	*stepRun
	where string
	until *labs.Condition // nil: for ever
}

func (w wait) String() string {
	if w.until == nil {
		return fmt.Sprintf("%s %s for good", w.Name, w.where)
	}
	return fmt.Sprintf("%s %s until it sees %s", w.Name, w.where, w.until)
}

// waits lists them all.
func (x *execution) waits() []wait {
	var ws []wait
	for _, s := range x.steps {
		if !s.started && s.After != nil {
			ws = append(ws, wait{s, "does not start", s.After})
		}
		for _, a := range s.standing {
			if !s.ended && !a.decided && a.next < len(a.faults) {
				ws = append(ws, wait{s, fmt.Sprintf("stands at %s with %s", a.Checkpoint, a.Key), a.faults[a.next].Until})
			}
		}
	}
	return ws
}

// hopeless names a wait for something that can come no more, because who was to
// do it has ended.
func (x *execution) hopeless() string {
	for _, w := range x.waits() {
		if w.until == nil {
			continue
		}
		for _, name := range w.until.Step {
			if o := x.steps[x.sc.Index(name)]; o.ended && o.rec.Exit != nil && !x.did(o, w.until) {
				return fmt.Sprintf("%s, and that can come no more: %s has ended with exit %d", w, name, *o.rec.Exit)
			}
		}
	}
	return ""
}

// stuck reports whether nobody will do anything more: whoever runs stands at a
// checkpoint, or is a consumer for which the broker has nothing, and no wait is
// for the broker, whose patience ends by itself.
func (x *execution) stuck(ctx context.Context) bool {
	if x.hand != nil || time.Since(x.changed) < quietTime || time.Since(x.heard) < quietTime || len(x.finish) > 0 {
		return false
	}
	for _, w := range x.waits() {
		if w.until != nil && w.until.Broker != "" {
			return false
		}
	}
	free := false
	for _, s := range x.steps {
		switch {
		case s.ended, !s.started && !x.due(ctx, s):
		case !s.started, s.told, s.signaled:
			return false
		case s.RoleName() == labs.RoleProgram && s.last("subscribed").Text == "": // its role bounds its start
			return false
		case s.undecided() != nil && !x.sc.Busy(s.Step):
		case s.Consumes():
			free = true
		default:
			return false
		}
	}
	return !free || x.isDrained(ctx)
}
