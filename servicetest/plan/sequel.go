package plan

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
)

// SequelOf says what the program has done about a step that has failed. later holds the moments after the error, and
// number is that of the struck message, or "" if there are several. In doubt, the program has asked for more.
func SequelOf(p *history.Profile, failed moment.Moment, later moment.Line, number string) history.Sequel {
	sequel, habitual := history.NothingMore, units.Habitual(p.Habits)
	for _, m := range later {
		isPoll := m.Reads && m.About == nil && habitual(m) && units.Kind(m) != units.Kind(failed)
		switch {
		case m.Instance != failed.Instance, !failed.Late && endsAttempt(m, number):
			return sequel
		case !asksSameStore(failed, m), isPoll:
		case units.InSQLite(m), units.Kind(m) == units.Kind(failed):
			return history.TriedAgain
		default:
			sequel = history.AskedOn
		}
	}
	return sequel
}

// endsAttempt reports whether a message is settled or comes again. A caller sends no request before the last has ended.
func endsAttempt(m moment.Moment, number string) bool {
	return m.Verb == moment.Call || !m.Works() && slices.Contains(m.Numbers, number)
}

// asksSameStore reports whether an outage that begins at a failed step would fail a later moment too. A rollback does not
// count, because a broken connection has the same effect.
func asksSameStore(failed, m moment.Moment) bool {
	switch {
	case failed.Verb == moment.Publish:
		return m.Verb == moment.Publish
	case !m.Works(), m.Database() != failed.Database():
		return false
	case units.InSQLite(m): // only a new transaction writes to the journal
		return m.Verb == "write" && m.Target != m.Database()
	}
	return !strings.EqualFold(m.Operation, "ROLLBACK")
}
