package ledger

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// Clocks notes whether a program depends on time that mqlab cannot skip.
type Clocks struct {
	Polls    int // counts the requests that are about no message
	Sweeps   []Sweep
	Settling bool     // minutes are about to skip
	Stamped  bool     // the program has stored something while its clock was ahead
	Expiring []string // the user's servers on which the program sets or checks an expiry
	Leased   bool     // such a request has been about a message
	Opaque   string   // a server of the user's whose requests would not show an expiry
	Skewed   bool     // a new instance would be ahead of the machine's clock
	Averted  string   // the change that has put an end to skipping; see Records.Avert

	clocked  string // the first server or file with a clock of its own
	scripted string // a server that runs scripts by their hashes
	texts    int    // of such scripts
}

// Sweep is a request that is about no message, and may compare stored records with the clock of one of the user's servers.
type Sweep struct {
	Server    string
	Protocol  operation.Protocol
	Statement string // empty unless it is SQL that shows its tables
}

// noteSweeps takes the operations of a request to one of the user's servers.
func (c *Clocks) noteSweeps(m moment.Moment, data []byte, ops []operation.Operation) {
	c.Polls++
	for _, op := range ops {
		s := Sweep{Server: m.Target, Protocol: op.Protocol}
		if op.Text != "" && m.SQL && !op.Opaque() {
			s.Statement, data = moment.General(op.Code()), []byte(op.Text)
		}
		if len(c.Sweeps) < timing.MostWork && !slices.Contains(c.Sweeps, s) && (op.Opaque() || readsClock(op, data)) {
			c.Sweeps = append(c.Sweeps, s)
		}
	}
}

// readsClock is moment.Expires without the commands that only give a key a time to live.
func readsClock(op operation.Operation, data []byte) bool {
	if op.Protocol == operation.Redis {
		return strings.HasPrefix(op.Text, "EVAL") || slices.Contains([]string{"FCALL", "TIME", "XAUTOCLAIM", "XPENDING"}, op.Text)
	}
	return moment.Expires(data) || bytes.Contains(data, []byte("$$NOW"))
}

// note takes each change, except for those on mqlab's own servers. A runtime creates files of its own when it starts,
// and the time stamp of a file that belongs to no message, such as a liveness file, is no lease.
func (c *Clocks) note(m moment.Moment, data []byte, ops []operation.Operation, by *Instance) {
	sends := m.Verb == moment.Send
	if m.Log || m.Datagram {
		return
	}
	c.Stamped = c.Stamped || by.Skewed && stamps(m)
	if sends && m.About == nil {
		c.noteSweeps(m, data, ops)
	}
	if sends && moment.Expires(data) {
		c.Expiring, c.Leased = union(c.Expiring, []string{m.Target}), c.Leased || m.About != nil
	}
	if c.clocked == "" && (sends || by.Subscriptions > 0 && m.Numbers != nil) {
		c.noteClock(m, data)
	}
}

// stamps reports whether a change may store the program's time.
func stamps(m moment.Moment) bool {
	return m.Changes() && !m.Unchanged && !m.Undoable && !strings.HasPrefix(m.Operation, "DELETE") &&
		(m.Verb == moment.Send || m.Commits() || m.Numbers != nil)
}

func (c *Clocks) noteClock(m moment.Moment, data []byte) {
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

// Settling is described at wire.Settling.
func (w Watcher) Settling() bool {
	return Read(w.ledger, func(r *Records) bool { return r.Clocks.Settling })
}

// Avert kills all instances, because one of them is about to destroy data while its clock is ahead.
func (r *Records) Avert(change string, by *Instance) {
	r.Clocks.Averted = cmp.Or(r.Clocks.Averted, r.config.Hide(change))
	r.killAll()
	r.Contact.Subscribed = false
	r.Touch()
	r.Note(by, "ended", "reason", "restarted on the real clock before "+r.Clocks.Averted)
}
