package ledger

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
)

// Clocks notes whether a program depends on time that mqlab cannot skip.
type Clocks struct {
	Polls    int      // counts the requests that may look for unfinished work
	Expiring []string // the servers on which the program sets or checks an expiry
	Opaque   string   // a server of the user's whose requests would not show an expiry
	Skewed   bool     // a new instance would be ahead of the machine's clock
	Averted  string   // the change that has put an end to skipping; see Records.Avert

	clocked  string // the first server or file with a clock of its own
	scripted string // a server that runs scripts by their hashes
	texts    int    // of such scripts
}

// note takes each change. A runtime creates files of its own when it starts.
func (c *Clocks) note(m moment.Moment, data []byte, starting bool) {
	if m.Polls(data) {
		c.Polls++
	}
	if m.Verb == moment.Send && !slices.Contains(c.Expiring, m.Target) && moment.Expires(data) {
		c.Expiring = append(c.Expiring, m.Target)
	}
	if c.clocked != "" || starting && m.Verb != moment.Send {
		return
	}
	if m.Clocked(data) {
		c.clocked = m.Target
	}
	if hashes, texts := moment.Scripts(data); hashes+texts > 0 {
		c.scripted, c.texts = m.Target, c.texts+texts
	}
}

// Foreign returns a server or a file whose clock may matter to the program, or "".
func (c *Clocks) Foreign() string {
	if c.texts == 0 { // an unknown script may read the clock
		return cmp.Or(c.clocked, c.scripted)
	}
	return c.clocked
}

// Avert kills all instances, because one of them is about to destroy data while its clock is ahead.
func (r *Records) Avert(change string, by *Instance) {
	r.Clocks.Averted = cmp.Or(r.Clocks.Averted, r.config.Hide(change))
	for _, i := range r.Instances {
		if !i.Ended() {
			i.kill()
		}
	}
	r.Contact.Subscribed = false
	r.Touch()
	r.Note(by, "ended", "reason", "restarted on the real clock before "+r.Clocks.Averted)
}
