package program

import (
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// strike injects the step's fault by stopping the program or cutting its connections. When the
// fault kills the program, the role exits too.
func (c *consumer) strike(cp gate.Checkpoint, e scenario.Envelope) error {
	h := c.Step.Halt
	switch {
	case h.How == scenario.HowCut:
		c.Log("cut", number("connections", int64(c.proxy.Cut())))
		c.signalProgram(syscall.SIGCONT)
		return errors.New("cut")
	case h.Delay > 0 && cp == gate.AfterDelivery:
		time.AfterFunc(h.Delay.Std(), func() {
			if c.acks.Load() > 0 {
				return // the program acknowledged before the delay was over
			}
			c.striking.Lock()
			if h.How == scenario.HowTerm {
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
	if h.How == scenario.HowTerm {
		acked := c.acks.Load()
		c.signalProgram(syscall.SIGTERM)
		c.signalProgram(syscall.SIGCONT)
		if !diedOf(syscall.SIGTERM, c.awaitEnd(signalDelay)) { // the program is shutting down gracefully, so forward its ack
			go func() { // ends the role
				c.awaitEnd(graceTimeout)
				if cp == gate.BeforeAck {
					c.awaitAck(acked)
				}
				c.die(e)
			}()
			return nil
		}
	}
	c.die(e)
	return nil
}

// diedOf reports whether the exit status how means termination by the signal s. Some runtimes
// exit with 128+s instead, as a shell does.
func diedOf(s syscall.Signal, how string) bool {
	return how == "signal: "+s.String() || how == fmt.Sprintf("exit status %d", 128+int(s))
}

// die kills the program's remaining processes, logs the crash and exits the role.
func (c *consumer) die(e scenario.Envelope) {
	c.Kill()
	c.leaveGroup()
	c.Log("crash_injected", c.about(e)...)
	c.Exit(gate.ExitHalt)
}

// awaitEnd waits for the program to exit and returns the exit status, or "" on timeout.
func (c *consumer) awaitEnd(patience time.Duration) (how string) {
	for end := time.Now().Add(patience); ; time.Sleep(time.Millisecond) {
		if how := c.end.Load(); how != nil {
			return *how
		}
		if time.Now().After(end) {
			return ""
		}
	}
}

// awaitAck waits until the number of forwarded acknowledgements exceeds before. A program can
// exit before the proxy has forwarded its last acknowledgement.
func (c *consumer) awaitAck(before int64) {
	for end := time.Now().Add(takenTimeout); c.acks.Load() == before && time.Now().Before(end); {
		time.Sleep(time.Millisecond)
	}
}
