package clock

import (
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Realign puts the next instances on the real clock, if a change was averted or if that is the safer clock.
func (c *Clock) Realign() {
	clocks := ledger.ClocksOf(c.Ledger)
	switch {
	case clocks.Averted != c.Course.Averted:
		c.Course.Averted = clocks.Averted
		c.Profile.Lag = min(c.Profile.Lag, timing.OutboxWait)
		c.Progress.Warn(history.Averted(clocks.Averted))
	case !c.returns():
		return
	case clocks.Stamped:
		c.setback = max(c.setback, min(c.Course.Ahead-c.aligned, timing.Horizon(0)))
	}
	c.Time.Reset()
	c.aligned = c.Course.Ahead
	c.Ledger.With(func(r *ledger.Records) { r.Clocks.Skewed, r.Clocks.Stamped = false, false })
}

// MarkAhead has the running instance replaced before the next fault if its clock should return to the real time.
func (c *Clock) MarkAhead() {
	if !c.Facts().InStep && c.returns() {
		c.Ledger.With(func(r *ledger.Records) { r.Latest().Ahead = r.Latest().Skewed })
	}
}

// WasSetBack reports whether the program may have stored a time that now lies in the future.
func (c *Clock) WasSetBack() bool { return c.setback > 0 }

// StayAhead rules out further returns to the real time, because the program has failed after one.
func (c *Clock) StayAhead() { c.staysAhead, c.setback = true, 0 }

// returns reports whether a program whose clock is ahead should get the real time at its next start. That is necessary
// if it uses the clock of one of the user's servers. Otherwise it stays ahead, like mqlab's own servers.
func (c *Clock) returns() bool {
	f := c.Facts()
	if f.Worker || c.staysAhead || !ledger.ClocksOf(c.Ledger).Skewed {
		return false
	}
	return f.Expiring || f.Opaque || c.Profile.Source.ChecksTime
}
