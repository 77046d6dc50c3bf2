package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
)

func (c *checker) condition(at string, w *Condition) {
	kinds := slices.DeleteFunc([]string{string(w.Checkpoint), w.Status, w.Exit, w.Broker}, func(s string) bool {
		return s == ""
	})
	c.refuse(len(kinds) != 1, at, "a condition requires exactly one of checkpoint, status, exit and broker")
	filtered := w.Message != "" || w.Count != 0
	if w.Broker != "" {
		c.oneOf(at+".broker", "figure of "+c.driver.Name(), w.Broker, brokers.FiguresOf(c.driver, c.sc.Destination))
		aboutStep := len(w.Step) > 0 || filtered
		if w.Is == nil || aboutStep {
			c.fail(at, "`broker` requires `is` and cannot be combined with step, message or count")
		} else if *w.Is < 0 {
			c.fail(at+".is", "%s is never below 0", w.Broker)
		}
		return
	}
	c.refuse(w.Is != nil, at+".is", "`is` requires `broker`")
	c.refuse(len(w.Step) == 0, at, "the condition requires `step`")
	for _, name := range w.Step {
		if j := c.sc.Index(name); j < 0 {
			c.oneOf(at+".step", "step", name, c.sc.StepNames())
		} else {
			c.passed(at+".checkpoint", w.Checkpoint, c.sc.Steps[j])
		}
	}
	c.oneOf(at+".status", "status word", w.Status, StatusNames())
	c.message(at+".message", w.Message)
	c.refuse(w.Exit != "" && filtered, at, "exit cannot be combined with message or count")
	c.refuse(w.Count < 0, at+".count", "count must be at least 1")
}

// satisfiable reports whether step j can meet the condition, and records a mistake if not.
func (c *checker) satisfiable(at string, j int, w *Condition) bool {
	s := c.sc.Steps[j]
	exits := []string{strconv.Itoa(ExitDone), strconv.Itoa(ExitFailed), strconv.Itoa(ExitConnectionLost), strconv.Itoa(ExitRefused)}
	if s.Halt != nil && s.Halt.How != HowTerm {
		exits = []string{strconv.Itoa(gate.ExitHalt)}
	}
	role := s.LoggedRole()
	status, known := Words()[w.Status]
	impossibleExit := !slices.Contains(append([]string{"", "any"}, exits...), w.Exit)
	wrongRole := known && !slices.Contains(status.Roles, role)
	lacksMessage := w.Status != "" && !slices.Contains(status.Keys, "messageId")
	switch {
	case impossibleExit:
		c.fail(at+".exit", "the exit of %s must be %s or any, not %q", s.Name, strings.Join(exits, ", "), w.Exit)
	case role != "" && wrongRole:
		c.fail(at+".status", "%s never logs %s; that status belongs to %s", role, w.Status, strings.Join(status.Roles, ", "))
	case role == "" && w.Status != "":
		c.fail(at+".status", "%s runs no process and has no log", s.Name)
	case w.Message != "" && lacksMessage:
		c.fail(at+".message", "a line with status=%s names no message", w.Status)
	default:
		return true
	}
	return false
}

// deadlock rejects a fault that holds step i until step j does something that is possible only
// after step i continues.
func (c *checker) deadlock(at string, i, j int, f Fault) {
	s, o, w := c.sc.Steps[i], c.sc.Steps[j], f.Until
	drains := o.Consumes() && o.Halt == nil && o.Until == nil && w.Ends()
	inspectsLater := o.Inspects() && !o.WhileRunning && s.Consumes()
	blocksDrain := drains && f.Kind != KindFreeze && s.Consumes()
	switch {
	case i == j && w.Ends():
		c.fail(at, "the step waits for its own end")
	case i == j && f.waitsForOwnArrival():
		c.fail(at, "the step is already at that checkpoint, so this waits for nothing")
	case c.plan.Follows(j, i):
		c.fail(at, "%q starts only after %q has ended, so this can never hold", o.Name, s.Name)
	case inspectsLater:
		c.fail(at, "%q starts only when no consumer runs, so this can never hold", o.Name)
	case blocksDrain:
		c.fail(at, "a %s cannot wait for the end of %q: the held delivery keeps the destination from draining", f.Kind, o.Name)
	}
}

// waitsForOwnArrival reports whether the arrival that triggers f already meets f.Until.
func (f Fault) waitsForOwnArrival() bool {
	w := f.Until
	sameMessage := w.Message == "" || w.Message == f.Message
	return w.Checkpoint == f.At && w.Count < 2 && sameMessage
}

// blocking rejects faults that never end, and faults that lock another process out of SQLite,
// which allows only a single writer.
func (c *checker) blocking(at string, i int, s Step, f Fault) {
	d := Designs()[c.sc.ConsumerOf(s).Design]
	endless := f.Until == nil && (f.Kind == KindFreeze || f.Kind == KindHold && !reachable(d, s.Halt, f.At))
	if endless {
		c.fail(at, "a %s without `until` can never end: the held delivery keeps the destination from draining, and the process reaches no halt", f.Kind)
	}
	waits := f.Kind == KindHold || f.Kind == KindFreeze || f.Until != nil
	holdsLock := s.Consumes() && waits && slices.Contains(d.InTx, f.At)
	if !holdsLock || c.sc.Database == Postgres { // PostgreSQL locks only rows
		return
	}
	for j, o := range c.sc.Steps {
		sameStore := o.Consumes() && c.sc.ConsumerOf(o).Store == c.sc.ConsumerOf(s).Store
		if sameStore && c.plan.together(i, j) {
			c.fail(at+".at", "%s is inside the transaction, and %q can write to the same store at that time and would wait for the lock", f.At, o.Name)
		}
	}
}

// reachable reports whether a halt can strike while the process is held at another checkpoint.
// Only a design with a worker pool allows that.
func reachable(d Design, h *Halt, stands gate.Checkpoint) bool {
	return h != nil && (slices.Contains(d.Pool, stands) || slices.Contains(d.Pool, h.At))
}

// String completes "waiting for ...", like `consumer-a to log received about order-1001`.
func (c *Condition) String() string {
	if c.Broker != "" {
		return fmt.Sprintf("the broker's %s to be %d", c.Broker, *c.Is)
	}
	s := strings.Join(c.Step, " and ") + " to "
	switch {
	case c.Exit == "any":
		return s + "end"
	case c.Exit != "":
		return s + "end with exit " + c.Exit
	case c.Status != "":
		s += "log " + c.Status
	default:
		s += "reach " + string(c.Checkpoint)
	}
	if c.Message != "" {
		s += " about " + c.Message
	}
	if c.Count > 1 {
		s += fmt.Sprintf(" %d times", c.Count)
	}
	return s
}
