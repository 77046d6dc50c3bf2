package runner

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/scenario"
)

// holds reports whether a condition is true now.
func (x *execution) holds(ctx context.Context, c *scenario.Condition) bool {
	if c.Broker != "" {
		st, err := x.look(ctx)
		v, _ := st.Figure(c.Broker)
		return err == nil && v != nil && *v == *c.Is
	}
	for _, name := range c.Step {
		if !x.did(x.steps[x.sc.Index(name)], c) {
			return false
		}
	}
	return true
}

// did reports whether a step satisfies the condition.
func (x *execution) did(s *stepRun, c *scenario.Condition) bool {
	if c.Exit != "" {
		return s.ended && s.rec.Exit != nil && (c.Exit == "any" || strconv.Itoa(*s.rec.Exit) == c.Exit)
	}
	n := 0
	for _, a := range s.arrivals {
		if c.Checkpoint == a.Checkpoint && x.about(c.Message, a.Message) {
			n++
		}
	}
	for _, l := range s.log {
		matches := c.Status != "" && l.Get("status") == c.Status && x.about(c.Message, l.Get("messageId"))
		if matches {
			n++
		}
	}
	return n >= max(1, c.Count)
}

// about reports whether a message ID belongs to the fixture. An empty fixture name matches any
// message.
func (x *execution) about(fixture, message string) bool {
	return fixture == "" || x.lab.Fixtures[fixture].Envelope.MessageID == message
}

// wait is a condition that a step needs in order to start or continue.
type wait struct {
	*stepRun
	where string
	until *scenario.Condition // nil: forever
}

func (w wait) String() string {
	if w.until == nil {
		return fmt.Sprintf("%s %s forever", w.Name, w.where)
	}
	return fmt.Sprintf("%s %s, waiting for %s", w.Name, w.where, w.until)
}

// waits lists the pending waits of all steps.
func (x *execution) waits() []wait {
	var ws []wait
	for _, s := range x.steps {
		if !s.started && s.After != nil {
			ws = append(ws, wait{s, "does not start", s.After})
		}
		for _, a := range s.arrivals {
			held := !s.ended && !a.decided && a.next < len(a.faults)
			if held {
				ws = append(ws, wait{s, fmt.Sprintf("is held at %s with %s", a.Checkpoint, a.Key), a.faults[a.next].Until})
			}
		}
	}
	return ws
}

// deadWait describes a wait that can never be satisfied because the awaited step has exited, or
// returns "".
func (x *execution) deadWait() string {
	for _, w := range x.waits() {
		if w.until == nil {
			continue
		}
		for _, name := range w.until.Step {
			o := x.steps[x.sc.Index(name)]
			exited := o.ended && o.rec.Exit != nil
			if exited && !x.did(o, w.until) {
				return fmt.Sprintf("%s, which can no longer happen: %s has ended with exit %d", w, name, *o.rec.Exit)
			}
		}
	}
	return ""
}

// mayProgress reports whether the run was active recently or expects an outside event. A wait
// for the broker counts, because the broker's own timeouts can change its state.
func (x *execution) mayProgress() bool {
	quietFor := min(time.Since(x.changed), time.Since(x.heard))
	busy := x.prompt != nil || len(x.finish) > 0
	return busy || quietFor < quietTime || x.awaitsFigure()
}

// awaitsFigure reports whether a step waits for a figure of the broker's state.
func (x *execution) awaitsFigure() bool {
	return slices.ContainsFunc(x.waits(), func(w wait) bool {
		return w.until != nil && w.until.Broker != ""
	})
}

// stuck reports whether the run is deadlocked: every running step waits at a checkpoint, or
// consumes from a drained destination.
func (x *execution) stuck(ctx context.Context) bool {
	if x.mayProgress() {
		return false
	}
	free := false
	for _, s := range x.steps {
		switch {
		case s.ended, !s.started && !x.due(ctx, s):
		case !s.started, s.told, s.signaled:
			return false
		case s.RoleName() == scenario.RoleProgram && s.last("subscribed").Text == "": // the role has its own start-up timeout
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
