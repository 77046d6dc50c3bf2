package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/plan/internal/choose"
	"github.com/mqlab/mqlab/labs/history"
)

// Points returns the number of crashes with which the search begins.
//
// Deprecated: use Crashes.
func Points(p *history.Profile, c history.Choice) int {
	ends, _ := choose.UnitEnds(p.One.Steps(), func(int) bool { return c.All })
	return len(choose.TurningPoints(ends))
}

// HasInbox reports whether the program writes both before and after its ack or its answer.
//
// Deprecated: every program now gets the time to settle.
func HasInbox(one moment.Line) bool {
	ack := one.Settlement()
	if ack <= 0 {
		return false
	}
	aboutMessage := func(m moment.Moment) bool { return m.Works() && m.Numbers != nil }
	return one[:ack].Works() && slices.ContainsFunc(one[ack:], aboutMessage)
}

// MentionsOutbox reports whether a write has the word outbox.
//
// Deprecated: every program now gets the time to settle.
func MentionsOutbox(one moment.Line) bool {
	return slices.ContainsFunc(one, func(m moment.Moment) bool {
		return strings.Contains(strings.ToLower(m.Name()), "outbox")
	})
}

// HalfDone reports whether a kill has left a message's work unfinished: the program had begun,
// and has left out a statement or a commit that every message of the baseline run got. struck is
// the line up to the moment before which the kill came.
//
// Deprecated: every program now gets the time to settle.
func HalfDone(one, struck, recovery moment.Line) bool {
	name := func(m moment.Moment) string {
		if m.SQL && m.Title != "" { // the text of a prepared statement is noise
			return m.Aim()
		}
		return m.Name()
	}
	owed := map[string]int{}
	for _, m := range one.Steps() {
		if statementOrCommit(m) {
			owed[name(m)]++
		}
	}
	done := struck[:len(struck)-1]
	if !done.Steps().Works() {
		return false
	}
	for _, m := range slices.Concat(done, recovery) {
		owed[name(m)]--
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(owed)), func(n int) bool { return n > 0 })
}

func statementOrCommit(m moment.Moment) bool {
	switch m.Verb {
	case moment.Send:
		return m.Numbers != nil && !m.Background
	case "write":
		return m.Text == "COMMIT"
	}
	return false
}
