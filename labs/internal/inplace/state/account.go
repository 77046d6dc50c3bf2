package state

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
	"github.com/mqlab/mqlab/labs/internal/run/probes"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// This file lists what a test has compared and what it has not. Package assert decides what that means for the verdict.

// Account describes the footprint, and the places on a message's path that were not compared.
func (c *Comparer) Account() (s history.State) {
	if c.coverage == nil {
		return history.State{Gaps: slices.Clone(c.gaps)}
	}
	s.Footprint, s.Compared, s.Encrypted = c.usual.Describe(), c.coverage.Compared(), c.encrypted
	for _, gap := range c.usual.Uneven {
		gap.Counts = c.Counts
		s.Gaps = append(s.Gaps, gap)
	}
	s.Gaps = slices.Concat(s.Gaps, c.unreadGaps(), c.coverage.Gaps(c.now), c.gaps)
	for i, gap := range s.Gaps {
		if c.probeFills(gap) {
			s.Gaps[i].Probed = true
		}
	}
	for p := range c.now {
		if c.inQueue(p) {
			s.Exempt = append(s.Exempt, store.Namespace(p.Name))
		}
	}
	s.Exempt = slices.Compact(slices.Sorted(slices.Values(s.Exempt)))
	return s
}

// AddGaps takes gaps that have shown outside the stores. It must follow Learn.
func (c *Comparer) AddGaps(gaps ...history.Gap) { c.gaps = append(c.gaps, gaps...) }

func (c *Comparer) probeFills(gap history.Gap) bool {
	if gap.Differs || gap.Counts {
		return false
	}
	return probes.Name(c.Test.Probes(), gap.Place) || c.Ledger.Probed(gap.Place)
}

// unreadGaps returns the places on a message's path that could not be read.
func (c *Comparer) unreadGaps() (gaps []history.Gap) {
	for _, u := range c.unread {
		changes := func(m moment.Moment) bool { return u.Store == "" || m.Database() == u.Store }
		if slices.ContainsFunc(c.work(), changes) && !c.Exempt(footprint.TableID{Store: u.Store, Name: u.Name}, "") {
			why := strings.Join(strings.Fields(u.Err.Error()), " ")
			gaps = append(gaps, history.Gap{Place: u.Name, Why: why, Unread: true, Counts: c.Counts && !u.Unnamed})
		}
	}
	return gaps
}

// work returns the changes for a single message, without the bookkeeping of a job queue.
func (c *Comparer) work() moment.Line {
	return slices.DeleteFunc(slices.Clone(c.Profile.One), func(m moment.Moment) bool { return !m.Changes() || c.Profile.Bookkeeping(m) })
}

// checkPath holds the writes of a message against the changes that the looks have shown. mqlab may be reading
// another database than the program writes, or a policy may hide the rows.
func (c *Comparer) checkPath() {
	for _, m := range c.work() {
		if m.Unchanged || !regular(m, c.Profile.Many) {
			continue
		}
		if gap := c.gapAt(m); gap.Place != "" && !c.excuses(m.Target, gap) {
			c.gaps = append(c.gaps, gap)
		}
	}
}

func (c *Comparer) gapAt(m moment.Moment) history.Gap {
	if m.Verb != moment.Send {
		return c.unreadableFile(m)
	}
	for _, database := range c.Reader.databases() {
		if database.Reads(m.Target) {
			c.noteEncrypted(m, database.Kind)
			return unseenOnServer(m, c.Profile.One, c.coverage.Observed())
		}
	}
	return history.Gap{}
}

// regular reports whether a write belongs to a message, unlike that of a timer. Encrypted requests cannot be counted
// by their kind, because their sizes change when a driver begins to prepare its statements.
func regular(m moment.Moment, batch moment.Line) bool {
	if m.Encrypted > 0 {
		return slices.ContainsFunc(batch, func(o moment.Moment) bool { return o.Target == m.Target })
	}
	return m.About != nil || units.Count(batch)[units.Kind(m)] >= timing.Several
}

// excuses reports whether a gap in a store is exempt, or is known already.
func (c *Comparer) excuses(target string, gap history.Gap) bool {
	unread := slices.ContainsFunc(c.unread, func(u store.Unread) bool { return u.Name == gap.Place })
	if unread || slices.Contains(c.gaps, gap) {
		return true
	}
	return c.Test.Exempts(target) || c.Exempt(footprint.TableID{Store: target, Name: gap.Place}, "")
}

func (c *Comparer) noteEncrypted(m moment.Moment, kind labs.ProbeKind) {
	if m.Encrypted == 0 || slices.Contains(c.encrypted, m.Target) {
		return
	}
	switch kind {
	case labs.ProbePostgres, labs.ProbeMySQL:
		c.encrypted = append(c.encrypted, m.Target)
	}
}

// unseenOnServer returns a gap if no look has shown what a request changes.
func unseenOnServer(m moment.Moment, path moment.Line, observed []footprint.TableID) history.Gap {
	verb, table := units.Table(m)
	shows := func(p footprint.TableID) bool {
		return p.Store == m.Target && (table == "" || strings.HasSuffix("."+strings.ToLower(p.Name), "."+table))
	}
	// An outbox that is read from the database's log loses each row in the transaction that adds it.
	undone := slices.ContainsFunc(units.Pairs(path, "INSERT", "DELETE"), func(p units.Pair) bool { return p.Table == table })
	switch {
	case slices.ContainsFunc(observed, shows), undone, m.Commits():
		return history.Gap{}
	case table == "" || verb == "SELECT":
		return unseenServer(m.Target, observed)
	}
	return history.Gap{Place: table, Why: fmt.Sprintf("each message runs %s on it, but mqlab cannot see what that changes", verb)}
}

func unseenServer(server string, observed []footprint.TableID) history.Gap {
	if slices.ContainsFunc(observed, func(p footprint.TableID) bool { return p.Store == server }) {
		return history.Gap{}
	}
	return history.Gap{Place: server, Why: "it gets requests for each message, but mqlab sees no change in the database that it reads there"}
}

// unreadableFile returns a gap for a binary file that all messages share, which the stores pass over.
func (c *Comparer) unreadableFile(m moment.Moment) history.Gap {
	shared := m.Numbers == nil && !m.Provisional && !m.Commits()
	if !shared || !c.Reader.stores.IsBinaryFile(m.Target) {
		return history.Gap{}
	}
	return history.Gap{Place: m.Target, Why: "mqlab does not know its binary format"}
}
