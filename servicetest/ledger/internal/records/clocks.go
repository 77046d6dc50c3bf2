package records

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/requests"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// This file finds out whether a program depends on a clock other than its own.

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
		if len(c.Sweeps) >= timing.MostWork {
			return
		}
		s := Sweep{Server: m.Target, Protocol: op.Protocol}
		if m.SQL && showsTables(op) {
			s.Statement, data = moment.General(op.Code()), []byte(op.Text)
		}
		if slices.Contains(c.Sweeps, s) {
			continue
		}
		if op.Opaque() || readsClock(op, data) {
			c.Sweeps = append(c.Sweeps, s)
		}
	}
}

func showsTables(op operation.Operation) bool { return op.Text != "" && !op.Opaque() }

// readsClock is moment.Expires without the commands that only give a key a time to live.
func readsClock(op operation.Operation, data []byte) bool {
	if op.Protocol == operation.Redis {
		return strings.HasPrefix(op.Text, "EVAL") || slices.Contains([]string{"FCALL", "TIME", "XAUTOCLAIM", "XPENDING"}, op.Text)
	}
	return moment.Expires(data) || bytes.Contains(data, []byte("$$NOW"))
}

// Change is a write or a request, and the state of the instance that makes it.
type Change struct {
	moment.Moment
	Data       []byte
	Ops        []operation.Operation
	Skewed     bool // the instance's clock is ahead of the machine's
	Subscribed bool // the instance has finished its start
}

// Note takes each change, except for those on mqlab's own servers.
func Note(c *Clocks, change Change) {
	if change.Log || change.Datagram {
		return
	}
	if change.Skewed && stamps(change.Moment) {
		c.Stamped = true
	}
	if change.Verb == moment.Send {
		c.noteRequest(change.Moment, change.Data, change.Ops)
		return
	}
	// A runtime creates files of its own when it starts, and the time stamp of a file that belongs
	// to no message, such as a liveness file, is no lease.
	if change.Subscribed && change.Numbers != nil {
		c.noteClock(change.Moment, change.Data)
	}
}

func (c *Clocks) noteRequest(m moment.Moment, data []byte, ops []operation.Operation) {
	c.noteClock(m, data)
	if m.About == nil {
		c.noteSweeps(m, data, ops)
	}
	if !moment.Expires(data) {
		return
	}
	c.Expiring = requests.Union(c.Expiring, []string{m.Target})
	if m.About != nil {
		c.Leased = true
	}
}

// stamps reports whether a change may store the program's time.
func stamps(m moment.Moment) bool {
	if !m.Changes() {
		return false
	}
	if m.Undoable { // the commit will count
		return false
	}
	if m.Unchanged || strings.HasPrefix(m.Operation, "DELETE") {
		return false
	}
	return units.MayHoldWork(m)
}

func (c *Clocks) noteClock(m moment.Moment, data []byte) {
	if c.clocked != "" {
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
