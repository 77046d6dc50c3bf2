package records

import (
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/servicetest/history"
)

// SQLite writes its rollback journal as soon as a statement changes a page. With a write-ahead log it writes nothing before
// the commit, so only the write lock shows a transaction. A closed connection looks like a rollback in both cases.

// endings knows how the transactions of SQLite have ended.
type endings struct {
	storing map[session]bool           // the transaction has begun to write its pages
	empty   map[string]map[string]bool // by database: the messages for which a transaction has stored nothing
}

// followSQLite takes each change to a file.
func (r Recorder) followSQLite(m moment.Moment) {
	switch s := r.sessionOf(m); {
	case m.Commits():
		if !r.endings.storing[s] {
			r.noteEmpty(s, false)
		}
		delete(r.endings.storing, s)
		r.Concluded(s)
	case !m.Provisional:
	case strings.HasSuffix(m.Target, "-journal"):
		r.stage(s, m, history.Uncommitted{Step: "write " + s.target, Place: s.target})
	case m.Target == s.target:
		r.endings.storing[s] = true
	}
}

// Locking takes a change of the write lock of a database with a write-ahead log.
func (r Recorder) Locking(database string, l tracer.Lock) {
	m := moment.Moment{Target: database}
	s := r.sessionOf(m)
	if l == tracer.Unlocked {
		r.noteEmpty(s, true)
	}
	if r.Concluded(s); l != tracer.LockedForWriting {
		return
	}
	step := history.Uncommitted{Step: "write " + database, Place: database, Locked: true}
	if r.stage(s, m, step); r.open[s] == nil && len(r.Current.Messages) > 0 {
		latest := r.Current.Messages[len(r.Current.Messages)-1]
		r.open[s] = staged{{Uncommitted: step, number: latest.Number, guessed: true}: true}
	}
}

// noteEmpty notes that a transaction ends without storing the steps that its lock, or else its journal, has shown.
func (r Recorder) noteEmpty(s session, locked bool) {
	for step := range r.open[s] {
		if step.guessed || step.Locked != locked {
			continue
		}
		if r.endings.empty[s.target] == nil {
			r.endings.empty[s.target] = map[string]bool{}
		}
		r.endings.empty[s.target][step.number] = true
	}
}

// RolledBack returns the SQLite databases in which each message has had a transaction that began to write, and stored nothing.
func (r *Records) RolledBack(exempt func(place string) bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.endings.empty)), func(database string) bool {
		return exempt(database) || len(r.endings.empty[database]) < len(r.messages)
	})
}
