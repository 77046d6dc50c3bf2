package clock

import (
	"cmp"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// NoteSlowTimer notes that the work of each message waits for a slow timer.
func (c *Clock) NoteSlowTimer() { c.slowTimer = true }

// NoteDeclinedJob notes that a worker has got a job again, and has left it undone.
func (c *Clock) NoteDeclinedJob() { c.declined = true }

// Facts returns what the program has shown so far, and brings the profile up to date with it.
func (c *Clock) Facts() Facts {
	f := Facts{Worker: c.Profile.Source.Jobs, SlowTimer: c.slowTimer}
	var immovable, dependence string
	c.Ledger.With(func(r *ledger.Records) {
		f.Leased, f.Expiring, f.Opaque = r.Clocks.Leased, r.Clocks.Expiring != nil, r.Clocks.Opaque != ""
		immovable, dependence = c.whyImmovable(r), c.dependence(r)
		c.Profile.Jobs.Server, c.Profile.Jobs.JSON = r.Queue.Server, r.Queue.JSON
	})
	if _, able := c.Time.(timers); able {
		f.TimersMove = c.Time.Err() == nil
	}
	if c.Broker != nil {
		f.OwnBroker = c.Broker.SharesClock()
	}
	why := cmp.Or(immovable, dependence)
	f.WallMoves, f.InStep = immovable == "", why == ""
	c.stallSkips.Store(f.Skips(Outage))
	c.noteAhead()
	c.Profile.Clock = history.Clock{Skips: f.InStep, Why: why, Wait: c.LongestWait(f.Skips(Shortcut))}
	return f
}

func (c *Clock) whyImmovable(r *ledger.Records) string {
	switch {
	case c.Time == nil:
		return history.RealTime
	case r.Clocks.Averted != "":
		return "skipped time could destroy data (see --disposable)"
	case c.Time.Err() != nil:
		return "the clock cannot be moved: " + c.Time.Err().Error()
	}
	return ""
}

const foreignBroker = "a broker that mqlab has not started"

// dependence describes a clock that the program uses and that does not skip, or returns "".
func (c *Clock) dependence(r *ledger.Records) string {
	if c.Profile.Source.Jobs {
		return c.dependenceOfWorker(r)
	}
	if c.Profile.Source.ChecksTime && r.Contact.Published {
		return dependsOn(foreignBroker)
	}
	return dependsOn(r.Clocks.Foreign())
}

// dependenceOfWorker counts only a known expiry, because a worker would wait for minutes without skips.
func (c *Clock) dependenceOfWorker(r *ledger.Records) string {
	switch queue := r.Queue.Server; {
	case queue == "" && !c.Fence.Sealed():
		return "no job has arrived"
	case queue != "" && !c.Fence.Serves(queue):
		return "the jobs come from " + queue + ", which mqlab has not started"
	case c.Profile.Source.ChecksTime:
		return dependsOn(foreignBroker)
	case r.Clocks.Expiring != nil:
		return dependsOn(r.Clocks.Expiring[0])
	case c.declined: // the worker may be waiting for a lease on that server
		return dependsOn(r.Clocks.Opaque)
	}
	return ""
}

func dependsOn(name string) string {
	if name == "" {
		return ""
	}
	return "the program depends on the clock of " + name
}
