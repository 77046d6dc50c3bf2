package labs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
)

func (c *checker) condition(at string, w *Condition) {
	kinds := slices.DeleteFunc([]string{string(w.Checkpoint), w.Status, w.Exit, w.Broker}, func(s string) bool { return s == "" })
	c.refuse(len(kinds) != 1, at, "a condition has exactly one of checkpoint, status, exit and broker")
	if w.Broker != "" {
		c.oneOf(at+".broker", "figure of "+c.driver.Name(), w.Broker, brokers.FiguresOf(c.driver, c.sc.Destination))
		if w.Is == nil || len(w.Step) > 0 || w.Message != "" || w.Count != 0 {
			c.fail(at, "a condition about the broker has `broker` and `is`, and no step, message or count")
		} else if *w.Is < 0 {
			c.fail(at+".is", "%s is never below 0", w.Broker)
		}
		return
	}
	c.refuse(w.Is != nil, at+".is", "`is` goes with `broker`")
	c.refuse(len(w.Step) == 0, at, "a condition names a step")
	for _, name := range w.Step {
		if j := c.sc.Index(name); j < 0 {
			c.oneOf(at+".step", "step", name, c.sc.StepNames())
		} else {
			c.passed(at+".checkpoint", w.Checkpoint, c.sc.Steps[j])
		}
	}
	c.oneOf(at+".status", "status word", w.Status, WordNames())
	c.message(at+".message", w.Message)
	c.refuse(w.Exit != "" && (w.Message != "" || w.Count != 0), at, "an exit has no message and no count")
	c.refuse(w.Count < 0, at+".count", "count is at least 1")
}

// comes refuses a condition about something that step j never does.
func (c *checker) comes(at string, j int, w *Condition) bool {
	s := c.sc.Steps[j]
	exits := []string{strconv.Itoa(ExitDone), strconv.Itoa(ExitFailed), strconv.Itoa(ExitConnectionLost), strconv.Itoa(ExitRefused)}
	if s.Halt != nil && s.Halt.How != HowTerm {
		exits = []string{strconv.Itoa(gate.ExitHalt)}
	}
	role := s.LoggedRole()
	switch {
	case w.Exit != "" && w.Exit != "any" && !slices.Contains(exits, w.Exit):
		c.fail(at+".exit", "%s ends with exit %s, or say any; not %q", s.Name, strings.Join(exits, ", "), w.Exit)
	case role != "" && slices.Contains(WordNames(), w.Status) && !slices.Contains(Words()[w.Status].Roles, role):
		c.fail(at+".status", "%s never logs %s; that is a word of %s", role, w.Status, strings.Join(Words()[w.Status].Roles, ", "))
	case role == "" && w.Status != "":
		c.fail(at+".status", "%s runs no process, so it logs nothing", s.Name)
	case w.Message != "" && w.Status != "" && !slices.Contains(Words()[w.Status].Keys, "messageId"):
		c.fail(at+".message", "a line with status=%s is about no message", w.Status)
	default:
		return true
	}
	return false
}

// comesBeforeEnd refuses what step i, which stands at a checkpoint with a
// delivery in hand, waits for from step j, if that can only come after i has
// gone on.
func (c *checker) comesBeforeEnd(at string, i, j int, f Fault) {
	s, o, w := c.sc.Steps[i], c.sc.Steps[j], f.Until
	drains := o.Consumes() && o.Halt == nil && o.Until == nil && w.Ends()
	switch {
	case i == j && w.Ends():
		c.fail(at, "the step waits for its own end")
	case i == j && w.Checkpoint == f.At && w.Count < 2 && (w.Message == "" || w.Message == f.Message):
		c.fail(at, "the step stands there already, so this waits for nothing")
	case c.plan.Follows(j, i):
		c.fail(at, "%q starts only after %q has ended, so this can never hold", o.Name, s.Name)
	case o.Inspects() && !o.WhileRunning && s.Consumes():
		c.fail(at, "%q looks only when no consumer runs, so this can never hold", o.Name)
	case drains && f.Kind != KindFreeze && s.Consumes():
		c.fail(at, "a %s cannot wait for the end of %q: the delivery in hand keeps the destination undrained, so it never ends", f.Kind, o.Name)
	}
}

// lets refuses faults that stand for ever, and those that keep another process
// out of the database, which has one writer.
func (c *checker) lets(at string, i int, s Step, f Fault) {
	d := Designs()[c.sc.ConsumerOf(s).Design]
	if f.Until == nil && (f.Kind == KindFreeze || f.Kind == KindHold && !reachable(d, s.Halt, f.At)) {
		c.fail(at, "a %s without `until` can never end: the delivery in hand keeps the destination undrained, and the process gets to no halt", f.Kind)
	}
	stands := f.Kind == KindHold || f.Kind == KindFreeze || f.Until != nil
	if !s.Consumes() || !stands || !slices.Contains(d.InTx, f.At) || c.sc.Database == Postgres { // it locks rows
		return
	}
	for j, o := range c.sc.Steps {
		if o.Consumes() && c.sc.ConsumerOf(o).Store == c.sc.ConsumerOf(s).Store && c.plan.together(i, j) {
			c.fail(at+".at", "%s is inside the transaction, and %q can write to the same store at that time: it would wait for the lock", f.At, o.Name)
		}
	}
}

// reachable reports whether a halt can strike while the process stands
// somewhere: only beside a pool's worker anything goes on.
func reachable(d Design, h *Halt, stands gate.Checkpoint) bool {
	return h != nil && (slices.Contains(d.Pool, stands) || slices.Contains(d.Pool, h.At))
}

// String is such as `consumer-a status=received message=order-1001`.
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
		s += "get to " + string(c.Checkpoint)
	}
	if c.Message != "" {
		s += " about " + c.Message
	}
	if c.Count > 1 {
		s += fmt.Sprintf(" %d times", c.Count)
	}
	return s
}
