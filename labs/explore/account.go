package explore

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/footprint"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// This file lists what a test has compared and what it has not. Package assert decides what that means for the verdict.

var afterNamespace = regexp.MustCompile(`([:.]).*`)

// state describes the footprint, and the places on a message's path that were not compared.
func (a *auditor) state() (s history.State) {
	if a.usual == nil {
		return s
	}
	s.Footprint, s.Compared, s.Encrypted = a.usual.Describe(), a.coverage.Compared(), a.encrypted
	for _, gap := range a.usual.Uneven {
		gap.Counts = a.counts
		s.Gaps = append(s.Gaps, gap)
	}
	s.Gaps = slices.Concat(s.Gaps, a.unreadGaps(), a.coverage.Gaps(a.now), a.gaps)
	for i, gap := range s.Gaps {
		probed := names(a.test.Probes(), footprint.Place{Name: gap.Place}) || a.ledger.Probed(gap.Place)
		s.Gaps[i].Probed = gap.Probed || probed && !gap.Differs && !gap.Counts
	}
	for p := range a.now {
		if a.inQueue(p) {
			s.Exempt = append(s.Exempt, afterNamespace.ReplaceAllString(p.Name, "$1*"))
		}
	}
	s.Exempt = slices.Compact(slices.Sorted(slices.Values(s.Exempt)))
	return s
}

// unreadGaps returns the places on a message's path that could not be read.
func (a *auditor) unreadGaps() (gaps []history.Gap) {
	for _, u := range a.unread {
		changes := func(m moment.Moment) bool { return a.isWork(m) && (u.Store == "" || m.Database() == u.Store) }
		if slices.ContainsFunc(a.profile.One, changes) && !a.exempt(footprint.Place{Store: u.Store, Name: u.Name}, "") {
			why := strings.Join(strings.Fields(u.Err.Error()), " ")
			gaps = append(gaps, history.Gap{Place: u.Name, Why: why, Unread: true, Counts: a.counts && !u.Unnamed})
		}
	}
	return gaps
}

func (a *auditor) isWork(m moment.Moment) bool { return m.Changes() && !a.profile.Bookkeeping(m) }

// checkPath holds the writes of a message against the changes that the looks have shown. mqlab may be reading
// another database than the program writes, or a policy may hide the rows.
func (a *auditor) checkPath() {
	observed, databases := a.coverage.Observed(), a.reader.stores.Databases()
	for _, m := range a.profile.One {
		if !a.isWork(m) || m.Unchanged || !regular(m, a.profile.Many) {
			continue
		}
		var gap history.Gap
		if i := slices.IndexFunc(databases, func(p labs.Probe) bool { return p.Reads(m.Target) }); i >= 0 && m.Verb == moment.Send {
			a.noteEncrypted(m, databases[i].Kind)
			gap = unseenOnServer(m, a.profile.One, observed)
		} else if m.Verb != moment.Send {
			gap = unreadableFile(m)
		}
		if gap.Place != "" && !a.excuses(m.Target, gap) {
			a.gaps = append(a.gaps, gap)
		}
	}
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
func (a *auditor) excuses(target string, gap history.Gap) bool {
	unread := slices.ContainsFunc(a.unread, func(u store.Unread) bool { return u.Name == gap.Place })
	return unread || slices.Contains(a.gaps, gap) || a.test.Exempts(target) || a.exempt(footprint.Place{Store: target, Name: gap.Place}, "")
}

func (a *auditor) noteEncrypted(m moment.Moment, kind labs.ProbeKind) {
	isSQL := kind == labs.ProbePostgres || kind == labs.ProbeMySQL
	if isSQL && m.Encrypted > 0 && !slices.Contains(a.encrypted, m.Target) {
		a.encrypted = append(a.encrypted, m.Target)
	}
}

// unseenOnServer returns a gap if no look has shown what a request changes.
func unseenOnServer(m moment.Moment, path moment.Line, observed []footprint.Place) history.Gap {
	verb, table := units.Table(m)
	shows := func(p footprint.Place) bool {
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

func unseenServer(server string, observed []footprint.Place) history.Gap {
	if slices.ContainsFunc(observed, func(p footprint.Place) bool { return p.Store == server }) {
		return history.Gap{}
	}
	return history.Gap{Place: server, Why: "it gets requests for each message, but mqlab sees no change in the database that it reads there"}
}

// unreadableFile returns a gap for a binary file that all messages share, which the stores pass over.
func unreadableFile(m moment.Moment) history.Gap {
	shared := m.Numbers == nil && !m.Provisional && !m.Commits()
	if !shared || !store.IsBinaryFile(m.Target) {
		return history.Gap{}
	}
	return history.Gap{Place: m.Target, Why: "mqlab does not know its binary format"}
}
