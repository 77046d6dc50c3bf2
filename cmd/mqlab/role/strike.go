package role

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
)

// strike ends the program as its step says, or breaks its connections. Of a
// death the role does not come back: it ends with the program.
func (c *foreign) strike(ctx context.Context, cp gate.Checkpoint, e labs.Envelope) error {
	h := c.step.Halt
	switch {
	case h.How == labs.HowCut:
		c.log.line("cut", number("connections", int64(c.proxy.Cut())))
		c.signalProgram(syscall.SIGCONT)
		return errors.New("cut")
	case h.Delay > 0 && cp == gate.AfterDelivery:
		time.AfterFunc(h.Delay.Std(), func() {
			if c.acks.Load() > 0 {
				return // it was quicker this time
			}
			c.striking.Lock()
			if h.How == labs.HowTerm {
				c.signalProgram(syscall.SIGTERM)
				c.awaitEnd(graceTimeout)
			}
			c.die(e)
		})
		return nil
	case h.Before != "", atWrite(h):
		c.armed.Store(&e) // see traced
		return nil
	}
	c.striking.Lock()
	if h.How == labs.HowTerm {
		acked := c.acks.Load()
		c.signalProgram(syscall.SIGTERM)
		c.signalProgram(syscall.SIGCONT)
		if !diedOf(syscall.SIGTERM, c.awaitEnd(lastWords)) { // it finishes what it has in hand, so its acknowledgement goes on
			go func() { // ends the role
				c.awaitEnd(graceTimeout)
				for end := time.Now().Add(takenTimeout); cp == gate.BeforeAck && c.acks.Load() == acked && time.Now().Before(end); {
					time.Sleep(time.Millisecond) // it was quicker than its acknowledgement
				}
				c.die(e)
			}()
			return nil
		}
	}
	c.die(e)
	return nil
}

// diedOf reports whether a program has ended of a signal, or its runtime has ended it
// and says so as a shell would.
func diedOf(s syscall.Signal, how string) bool {
	return how == "signal: "+s.String() || how == fmt.Sprintf("exit status %d", 128+int(s))
}

// die is the end of the program, whatever is left of it, and of the role.
func (c *foreign) die(e labs.Envelope) {
	c.killProgram()
	c.bury()
	c.log.line("crash_injected", c.about(e)...)
	c.o.Exit(ExitHalt)
}

// awaitEnd waits for the end of the program and returns how it ended, or nothing after so
// long.
func (c *foreign) awaitEnd(patience time.Duration) (how string) {
	for end := time.Now().Add(patience); ; time.Sleep(time.Millisecond) {
		if how := c.end.Load(); how != nil {
			return *how
		}
		if time.Now().After(end) {
			return ""
		}
	}
}
