package program

import (
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
)

// atWrite reports whether a write of the program triggers the halt.
func atWrite(h *scenario.Halt) bool {
	return h.Write > 0 || h.How == scenario.HowTerm && h.At == gate.AfterDelivery && h.Delay == 0
}

func needsTracing(h *scenario.Halt) bool {
	return h != nil && (h.Before != "" || atWrite(h) || h.At == gate.AfterAck && h.Delay > 0)
}

// traced adds the tracer's callback that the step needs.
func (c *consumer) traced(o launch.Options) launch.Options {
	switch h := c.Step.Halt; {
	case !c.Lab.Scenario.Disturbed():
		o.Wrote = func() {
			if c.received.Load() > 0 && !c.finishing.Load() {
				c.writes.Add(1)
			}
		}
	case h == nil:
	case h.Before != "":
		c.finder = scenario.Strike{Moment: h.Moment}.Place().Finder()
		o.Change = func(m moment.Moment, _ []byte) { c.before(m) }
	case atWrite(h):
		o.Wrote = func() { c.haltIf(func() bool { return c.writes.Add(1) == int64(max(1, h.Write)) }) }
	case h.At == gate.AfterAck && h.Delay > 0:
		o.Change = func(m moment.Moment, _ []byte) { c.delayFirst(m, h.Delay.Std()) }
	}
	return o
}

// delayFirst delays the first change to each file after the first delivery.
func (c *consumer) delayFirst(m moment.Moment, delay time.Duration) {
	if c.received.Load() == 0 {
		return
	}
	if _, delayed := c.slowed.LoadOrStore(m.Object(), true); !delayed {
		c.awaitEnd(delay)
	}
}

// before halts the program if the step's halt names this moment.
func (c *consumer) before(m moment.Moment) {
	c.haltIf(func() bool { return c.finder != nil && c.finder(m) })
}

// haltIf halts the program if a halt is armed and reached returns true. The program's calling
// thread stays blocked meanwhile.
func (c *consumer) haltIf(reached func() bool) {
	c.finding.Lock()
	defer c.finding.Unlock()
	e := c.armed.Load()
	if e == nil || !reached() {
		return
	}
	c.striking.Lock()
	if c.Step.Halt.How != scenario.HowTerm {
		c.die(*e)
	}
	c.signalProgram(syscall.SIGTERM)
	c.awaitEnd(signalDelay) // another thread may handle the signal
	go func() {             // ends the role
		c.awaitEnd(graceTimeout)
		c.die(*e)
	}()
}
